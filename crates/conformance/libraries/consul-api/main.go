// The driver for the Lock in Consul's Go client.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/consul/api"

	"leaseline/libraries/common"
)

// snippet: Get the token
func acquire(kv *api.KV, lock *api.Lock, key, owner string) (*api.KVPair, <-chan struct{}, error) {
	lost, err := lock.Lock(nil)
	if err != nil {
		return nil, nil, err
	}
	// After a pause, the key may be a successor's. Set LockOptions.Value to a unique owner.
	grant, _, err := kv.Get(key, &api.QueryOptions{RequireConsistent: true})
	if err != nil || grant == nil || grant.Session == "" || string(grant.Value) != owner {
		return nil, nil, errors.Join(errors.New("no token"), err, lock.Unlock())
	}
	return grant, lost, nil // the token is grant.ModifyIndex: a delete resets LockIndex
}

// end

// snippet: Check it in Consul itself
func put(consul *api.Client, grant *api.KVPair, key string, value []byte) (bool, error) {
	ok, _, _, err := consul.Txn().Txn(api.TxnOps{
		{KV: &api.KVTxnOp{Verb: api.KVCheckSession, Key: grant.Key, Session: grant.Session}},
		{KV: &api.KVTxnOp{Verb: api.KVSet, Key: key, Value: value}},
	}, nil)
	return ok, err // false: the session no longer holds the lock
}

// end

var key, identity = common.Settings["lock"], common.Settings["identity"]

type client struct {
	consul     *api.Client
	lock       *api.Lock
	grant      *api.KVPair
	lost       <-chan struct{}
	isReleased atomic.Bool
}

// sharedSession returns the session named after the lock. The client that creates it renews it.
func (c *client) sharedSession() string {
	sessions, _, err := c.consul.Session().List(nil)
	for _, session := range common.Must(sessions, err) {
		if session.Name == key {
			return session.ID
		}
	}
	id, _, err := c.consul.Session().Create(&api.SessionEntry{Name: key, TTL: api.DefaultLockSessionTTL}, nil)
	go c.consul.Session().RenewPeriodic(api.DefaultLockSessionTTL, common.Must(id, err), nil, nil)
	return id
}

// Acquire always waits, because even LockTryOnce blocks for 15 s.
func (c *client) Acquire(bool) string {
	if c.lock == nil {
		options := &api.LockOptions{Key: key, Value: []byte(identity)}
		if ttl := common.Settings["SessionTTL"]; ttl != "" {
			options.SessionTTL = ttl + "ms"
		}
		if common.Settings["shares_session"] == "true" {
			options.Session = c.sharedSession()
		}
		c.lock = common.Must(c.consul.LockOpts(options))
	}
	grant, lost, err := acquire(c.consul.KV(), c.lock, key, identity)
	if err != nil {
		return "denied # " + describe(err)
	}
	c.grant, c.lost = grant, lost
	go func() {
		<-lost
		// Unlock closes the channel too.
		if c.isReleased.Load() {
			return
		}
		fmt.Println("event lost # channel closed")
		if common.Settings["on_loss"] != "ignore" {
			os.Exit(0)
		}
	}()
	return fmt.Sprint("granted ", grant.LockIndex)
}

// describe returns an error's message without its addresses and session ids.
func describe(err error) string {
	summary, _, _ := strings.Cut(err.Error(), ":")
	if strings.Contains(err.Error(), "invalid session") {
		return summary + ": invalid session"
	}
	return summary
}

func (c *client) IsHeld() bool {
	select {
	case <-c.lost:
		return false
	default:
		return true
	}
}

func (c *client) Token() int64 { return int64(c.grant.ModifyIndex) }

func (c *client) WriteGuarded(value string) string {
	if common.Must(put(c.consul, c.grant, "data/"+key, []byte(value))) {
		return "accepted"
	}
	return "rejected"
}

func (c *client) Release() {
	c.isReleased.Store(true)
	common.Must(0, c.lock.Unlock())
}

func (c *client) Inject(fault string) {
	switch fault {
	case "admin-release":
		holder, _, err := c.consul.KV().Get(key, nil)
		common.Must(c.consul.Session().Destroy(common.Must(holder, err).Session, nil))
	case "delete-record":
		common.Must(c.consul.KV().Delete(key, nil))
	default:
		log.Fatalf("unknown fault %s", fault)
	}
}

func main() {
	config := api.DefaultConfig()
	config.Address = common.Settings["address"]
	common.Serve(&client{consul: common.Must(api.NewClient(config))})
}
