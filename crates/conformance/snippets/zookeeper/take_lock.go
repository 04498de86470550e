// Takes a lock in ZooKeeper and prints its fencing token. Argument: ZooKeeper's address.
package main

import (
	"fmt"
	"log"
	"os"
	"time"

	"github.com/samuel/go-zookeeper/zk"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	zk.DefaultLogger = log.New(os.Stderr, "", 0)
	// shown, with golang-github-samuel-go-zookeeper-dev
	client, _, err := zk.Connect(os.Args[1:2], 10*time.Second)
	must(err)
	// A lock without a queue: the node exists, or this client creates it.
	node, err := client.Create("/report-lock", nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
	must(err)
	exists, stat, err := client.Exists(node)
	must(err)
	if !exists || stat.EphemeralOwner != client.SessionID() {
		log.Fatal("the lock was already lost")
	}
	token := stat.Czxid
	// end
	fmt.Println(token)
	must(client.Delete(node, -1))
	client.Close()
}
