//go:build harness

package main

import (
	"crypto/rand"
	"fmt"
	"os"
	"time"

	"github.com/hashicorp/consul/api"

	"leaseline/libraries/common"
)

// Only some checks make the template use this import.
var _ = rand.Text

func main() {
	common.Must(0, run())
}

func run() error {
	client := common.Must(api.NewClient(&api.Config{Address: os.Args[1]}))
	// template: Create the lock
	key, _, err := client.KV().Get("report", nil)
	session, _, err := client.Session().Info(common.Must(key, err).Session, nil)
	fmt.Println("TTL", common.Must(time.ParseDuration(common.Must(session, err).TTL)))
	fmt.Println("LockDelay", session.LockDelay)
	fmt.Println("Behavior", session.Behavior)
	// with: token
	fmt.Println("has token", token > 0)
	// end
	// with: lock-key
	fmt.Println("holder writes", write([]byte("new")) == nil)
	common.Must(client.Session().Destroy(session.ID, nil))
	fmt.Println("former holder writes", write([]byte("old")) == nil)
	// end
	return nil
}
