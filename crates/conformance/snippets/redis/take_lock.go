// Takes a lock in Redis and prints its fencing token. Argument: Redis's address.
package main

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"log"
	"os"

	"github.com/gomodule/redigo/redis"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	client, err := redis.Dial("tcp", os.Args[1])
	must(err)
	// shown, with golang-github-gomodule-redigo-dev
	take := redis.NewScript(2, `
		if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
			return redis.call('INCR', KEYS[2]) end -- Redis itself has no token`)
	me := make([]byte, 16) // unique among all clients
	_, err = rand.Read(me)
	must(err)
	token, err := redis.Int64(take.Do(client, "lock:report", "token:report", hex.EncodeToString(me), 30000))
	if err == redis.ErrNil {
		log.Fatal("another client holds the lock")
	}
	must(err)
	// end
	fmt.Println(token)
	_, err = client.Do("DEL", "lock:report")
	must(err)
}
