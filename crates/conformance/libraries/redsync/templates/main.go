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

func main() {
	ctx, mutex := context.Background(), newMutex()
	common.Must(0, mutex.Lock())
	server := goredislib.NewClient(&goredislib.Options{Addr: addresses[0]})
	// With WithFailFast, Lock may return before this server has the key.
	for server.Exists(ctx, "report").Val() == 0 {
	}
	fmt.Println("expires in", server.PTTL(ctx, "report").Val().Round(time.Second))
	// template: Extend it after Lock
	time.Sleep(4 * time.Second)
	fmt.Println("held after 4s", server.Exists(ctx, "report").Val() == 1)
}
