// Takes a lock in etcd and prints its fencing token. Argument: etcd's address.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx := context.Background()
	client, err := clientv3.New(clientv3.Config{Endpoints: os.Args[1:2]})
	must(err)
	// shown, with golang-etcd-server-dev
	session, err := concurrency.NewSession(client, concurrency.WithTTL(30))
	must(err)
	mutex := concurrency.NewMutex(session, "/locks/report")
	must(mutex.Lock(ctx))
	answer, err := client.Get(ctx, mutex.Key())
	must(err)
	if len(answer.Kvs) == 0 {
		log.Fatal("the lock was already lost")
	}
	token := answer.Kvs[0].CreateRevision
	// end
	fmt.Println(token)
	must(session.Close())
}
