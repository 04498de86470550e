//go:build harness

package main

import (
	"context"
	"fmt"
	"math"
	"os"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	goredislib "github.com/redis/go-redis/v9"

	"leaseline/libraries/common"
)

var addresses = os.Args[1:]

// Only some settings make the template use this import.
var _ = math.MaxInt

func newMutex() *redsync.Mutex {
	// template: Create the lock
	return mutex
}

// With WithFailFast, Lock returns once a majority has the key, and the others may never get it.
func serverWithKey(ctx context.Context) *goredislib.Client {
	for _, address := range addresses {
		server := goredislib.NewClient(&goredislib.Options{Addr: address})
		if server.Exists(ctx, "report").Val() == 1 {
			return server
		}
	}
	panic("no server has the key")
}

func main() {
	common.Must(0, run())
}

func run() error {
	ctx, mutex := context.Background(), newMutex()
	// template: Take the lock
	server := serverWithKey(ctx)
	fmt.Println("expires in", server.PTTL(ctx, "report").Val().Round(time.Second))
	time.Sleep(4 * time.Second)
	fmt.Println("held after 4s", server.Exists(ctx, "report").Val() == 1)
	return nil
}
