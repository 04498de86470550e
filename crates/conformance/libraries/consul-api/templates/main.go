//go:build harness

package main

import (
	"fmt"
	"os"
	"time"

	"github.com/hashicorp/consul/api"

	"leaseline/libraries/common"
)

func main() {
	client := common.Must(api.NewClient(&api.Config{Address: os.Args[1]}))
	// template: Create the lock
	common.Must(common.Must(lock, err).Lock(nil))
	key, _, err := client.KV().Get("report", nil)
	session, _, err := client.Session().Info(common.Must(key, err).Session, nil)
	fmt.Println("TTL", common.Must(time.ParseDuration(common.Must(session, err).TTL)))
	fmt.Println("LockDelay", session.LockDelay)
	fmt.Println("Behavior", session.Behavior)
}
