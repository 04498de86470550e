// The driver for the mutex in etcd's concurrency package.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"

	"leaseline/libraries/common"
)

var ctx = context.Background()

type client struct {
	etcd    *clientv3.Client
	session *concurrency.Session
	mutex   *concurrency.Mutex
	token   int64
}

func (c *client) openSession() {
	ttl := common.Duration("WithTTL", time.Minute)
	options := []concurrency.SessionOption{concurrency.WithTTL(int(ttl.Seconds()))}
	// With `WithLease`, clients with the same identity share the first client's lease.
	isShared, key := common.Settings["WithLease"] == "true", "leases/"+common.Settings["lock"]+"/"+common.Settings["identity"]
	if isShared {
		for _, stored := range common.Must(c.etcd.Get(ctx, key)).Kvs {
			options = append(options, concurrency.WithLease(clientv3.LeaseID(stored.Lease)))
		}
	}
	c.session = common.Must(concurrency.NewSession(c.etcd, options...))
	if isShared {
		common.Must(c.etcd.Put(ctx, key, "", clientv3.WithLease(c.session.Lease())))
	}
	c.mutex = concurrency.NewMutex(c.session, common.Settings["lock"])
}

func (c *client) Acquire(waits bool) string {
	isFirst := c.session == nil
	if isFirst {
		c.openSession()
	}
	lock := c.mutex.TryLock
	if waits {
		lock = c.mutex.Lock
	}
	if err := lock(ctx); err != nil {
		return "denied # " + err.Error()
	}
	c.token = common.Must(c.etcd.Get(ctx, c.mutex.Key())).Kvs[0].CreateRevision
	if isFirst {
		go func() {
			<-c.session.Done()
			fmt.Println("event lost # Done()")
			if common.Settings["on_loss"] != "ignore" {
				os.Exit(0)
			}
		}()
	}
	return fmt.Sprint("granted ", c.token)
}

func (c *client) IsHeld() bool {
	select {
	case <-c.session.Done():
		return false
	default:
		return true
	}
}

func (c *client) Token() int64 { return c.token }

func (c *client) WriteGuarded(value string) string {
	put := clientv3.OpPut("data/"+common.Settings["lock"], value)
	if common.Must(c.etcd.Txn(ctx).If(c.mutex.IsOwner()).Then(put).Commit()).Succeeded {
		return "accepted"
	}
	return "rejected"
}

func (c *client) Release() { common.Must(0, c.mutex.Unlock(ctx)) }

func (c *client) Inject(fault string) {
	if fault != "evict" {
		log.Fatalf("unknown fault %s", fault)
	}
	holder := common.Must(c.etcd.Get(ctx, common.Settings["lock"]+"/", clientv3.WithFirstCreate()...))
	common.Must(c.etcd.Delete(ctx, string(holder.Kvs[0].Key)))
}

func main() {
	config := clientv3.Config{Endpoints: []string{common.Settings["address"]}, Logger: zap.NewNop()}
	common.Serve(&client{etcd: common.Must(clientv3.New(config))})
}
