// The driver for redsync, with one go-redis client for each server.
package main

import (
	"context"
	"errors"
	"log"
	"math"
	"strings"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	goredislib "github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"leaseline/libraries/common"
)

type client struct {
	servers []*goredislib.Client
	mutex   *redsync.Mutex
}

func (c *client) Acquire(waits bool) string {
	lock := c.mutex.TryLock
	if waits {
		lock = c.mutex.Lock
	}
	var taken *redsync.ErrTaken
	switch err := lock(); {
	case err == nil:
		return "granted"
	case errors.As(err, &taken):
		return "denied # ErrTaken"
	case errors.Is(err, redsync.ErrFailed):
		return "denied # ErrFailed"
	default:
		return "denied # no quorum"
	}
}

func (c *client) IsHeld() bool { return time.Now().Before(c.mutex.Until()) }

func (c *client) Token() int64 { return 0 }

func (c *client) WriteGuarded(string) string { panic("Redlock has no store of its own") }

// Release ignores the result, which only says that the lock has expired or is unreachable.
func (c *client) Release() { _, _ = c.mutex.Unlock() }

func (c *client) Inject(fault string) {
	if fault != "evict" {
		log.Fatalf("unknown fault %s", fault)
	}
	common.Must(c.servers[0].Del(context.Background(), c.mutex.Name()).Result())
}

func main() {
	logging.Disable()
	var servers []*goredislib.Client
	var pools []redis.Pool
	for address := range strings.SplitSeq(common.Settings["address"], ",") {
		server := goredislib.NewClient(&goredislib.Options{Addr: address})
		// Connect now, because a running program would already have open connections.
		common.Must(server.Ping(context.Background()).Result())
		servers, pools = append(servers, server), append(pools, goredis.NewPool(server))
	}
	options := []redsync.Option{redsync.WithFailFast(common.Settings["WithFailFast"] == "true")}
	if common.Settings["acquire_attempts"] == "0" {
		options = append(options, redsync.WithTries(math.MaxInt))
	}
	common.Serve(&client{servers, redsync.New(pools...).NewMutex(common.Settings["lock"], options...)})
}
