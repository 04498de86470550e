// Takes a lock in Redis and prints its fencing token. Argument: Redis's address.
package main

import (
	"crypto/rand"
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
			return redis.call('INCR', KEYS[2]) end -- a crash or failover can undo this`)
	release := redis.NewScript(1, ` -- a plain DEL could delete the next holder's lock
		if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end`)
	me := make([]byte, 16) // new for every acquisition
	_, err = rand.Read(me)
	must(err)
	token, err := redis.Int64(take.Do(client, "lock:report", "token:report", me, 30000))
	if err == redis.ErrNil {
		log.Fatal("another client holds the lock")
	}
	must(err)
	defer release.Do(client, "lock:report", me)
	// end
	fmt.Println(token)
	_, err = release.Do(client, "lock:report", "a former holder")
	must(err)
	_, err = redis.Bytes(client.Do("GET", "lock:report"))
	must(err)
}
