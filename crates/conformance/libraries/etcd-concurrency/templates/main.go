//go:build harness

package main

import (
	"context"
	"fmt"
	"log"
	"os"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"leaseline/libraries/common"
)

func run(ctx context.Context, client *clientv3.Client) error {
	// template: Take the lock
}

func runJob(session *concurrency.Session, guard ...any) error {
	ctx := context.Background()
	client := session.Client()
	key := common.Must(client.Get(ctx, "report/", clientv3.WithPrefix())).Kvs[0]
	fmt.Println("granted TTL", common.Must(client.TimeToLive(ctx, clientv3.LeaseID(key.Lease))).GrantedTTL)
	// with: token
	fmt.Println("token matches", guard[0] == key.CreateRevision)
	// end
	// with: lock-key
	write := guard[0].(func(string) error)
	fmt.Println("holder writes", write("new") == nil)
	common.Must(client.Revoke(ctx, session.Lease()))
	fmt.Println("former holder writes", write("old") == nil)
	// end
	return nil
}

func main() {
	ctx, client := context.Background(), common.Must(clientv3.NewFromURL(os.Args[1]))
	if err := run(ctx, client); err != nil {
		log.Fatal(err)
	}
	fmt.Println("keys left", common.Must(client.Get(ctx, "report/", clientv3.WithPrefix())).Count)
}
