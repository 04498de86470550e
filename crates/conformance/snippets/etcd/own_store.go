// Writes to etcd only while the lock is held. Prints whether each write was applied: the
// holder's, and the previous holder's late one. Argument: etcd's address.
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

// shown, with golang-etcd-server-dev
func write(client *clientv3.Client, mutex *concurrency.Mutex, value string) bool {
	put := clientv3.OpPut("report", value)
	answer, err := client.Txn(context.Background()).If(mutex.IsOwner()).Then(put).Commit()
	must(err)
	return answer.Succeeded
}

// end

func take(client *clientv3.Client) (*concurrency.Session, *concurrency.Mutex) {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(30))
	must(err)
	mutex := concurrency.NewMutex(session, "/locks/report")
	must(mutex.Lock(context.Background()))
	return session, mutex
}

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: os.Args[1:2]})
	must(err)
	lost, old := take(client)
	must(lost.Close())
	session, holder := take(client)
	written := map[bool]int{true: 1}
	fmt.Println(written[write(client, holder, "new")], written[write(client, old, "old")])
	must(session.Close())
}
