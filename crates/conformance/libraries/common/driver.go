// Package common implements the driver protocol, and writes to PostgreSQL.
package common

import (
	"bufio"
	"database/sql"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	_ "github.com/lib/pq"
)

// Client wraps a lock library. Methods that return a string return the line to print.
type Client interface {
	Acquire(waits bool) string
	IsHeld() bool
	// Token returns the fencing token that the program captured with its grant.
	Token() int64
	// WriteGuarded writes to the lock service's own store.
	WriteGuarded(value string) string
	Release()
	Inject(fault string)
}

// Settings holds the KEY=VALUE arguments.
var Settings = func() map[string]string {
	settings := map[string]string{}
	for _, argument := range os.Args[1:] {
		key, value, _ := strings.Cut(argument, "=")
		settings[key] = value
	}
	return settings
}()

// Duration returns a duration setting.
func Duration(key string, fallback time.Duration) time.Duration {
	if value, ok := Settings[key]; ok {
		return milliseconds(value)
	}
	return fallback
}

func milliseconds(text string) time.Duration {
	return time.Duration(Must(strconv.Atoi(text))) * time.Millisecond
}

// Must exits on an error that the scenario does not expect.
func Must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// Serve executes commands until the input ends.
func Serve(client Client) {
	db := Must(sql.Open("postgres", "postgres://postgres@"+Settings["storage"]+"/postgres?sslmode=disable"))
	Must(db.Exec("INSERT INTO report (id) VALUES ($1) ON CONFLICT DO NOTHING", Settings["lock"]))
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		fmt.Println(execute(client, db, strings.Fields(lines.Text())))
	}
}

func execute(client Client, db *sql.DB, command []string) string {
	switch command[0] {
	case "acquire", "try_acquire":
		return client.Acquire(command[0] == "acquire")
	case "check":
		if client.IsHeld() {
			return "held"
		}
		return "not-held"
	case "write":
		return write(client, db, command[1], command[3])
	case "release":
		client.Release()
	case "fault":
		client.Inject(command[1])
	case "work":
		// Short sleeps keep the time spent in a pause from counting as work.
		for left := milliseconds(command[1]); left > 0; {
			start := time.Now()
			time.Sleep(min(left, 100*time.Millisecond))
			left -= min(time.Since(start), 200*time.Millisecond)
		}
	default:
		log.Fatalf("unknown command %s", command[0])
	}
	return "done"
}

func write(client Client, db *sql.DB, value, key string) string {
	id, overwrite := Settings["lock"], func(string) string { return value }
	var isAccepted bool
	switch Settings["check"] {
	case "lock-key":
		return client.WriteGuarded(value)
	case "idempotency-key":
		isAccepted = Must(charge(db, id+"/"+key, value))
	case "token":
		isAccepted = Must(update(db, id, client.Token(), overwrite))
	default:
		isAccepted = Must(update(db, id, 0, overwrite))
	}
	if isAccepted {
		return "accepted"
	}
	return "rejected"
}

// snippet: Check it in a database
func update(db *sql.DB, id string, token int64, change func(string) string) (bool, error) {
	// The read raises the fence, so no earlier holder can write after it.
	const read = `UPDATE report SET fence = GREATEST(fence, $1) WHERE id = $2 RETURNING body`
	var body string
	if err := db.QueryRow(read, token, id).Scan(&body); err != nil {
		return false, err
	}
	result, err := db.Exec(`UPDATE report SET body = $1 WHERE id = $2 AND fence = $3`, change(body), id, token)
	if err != nil {
		return false, err // the write may have been applied
	}
	rows, err := result.RowsAffected()
	return rows == 1, err // false: a later holder took over
}

// end

// snippet: Without tokens: an idempotency key
func charge(db *sql.DB, invoice, note string) (bool, error) {
	// The key identifies the effect, not the attempt.
	result, err := db.Exec(`INSERT INTO charge (key, note) VALUES ($1, $2)
		ON CONFLICT (key) DO NOTHING`, invoice, note)
	if err != nil {
		return false, err // retry with the same key
	}
	rows, err := result.RowsAffected()
	return rows == 1, err // false: already charged
}

// end
