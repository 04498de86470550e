// Updates a row in PostgreSQL with fencing tokens and prints whether each update was applied.
// Arguments: PostgreSQL's address, the newer token, then the older token.
package main

import (
	"database/sql"
	"fmt"
	"log"
	"os"
	"strconv"

	_ "github.com/lib/pq"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// shown, with golang-github-lib-pq-dev
// Returns false if a later holder took over.
func update(db *sql.DB, id, token int64, change func(string) string) bool {
	// The read raises the fence, so no earlier holder can write after it.
	var body string
	must(db.QueryRow(`UPDATE report SET fence = GREATEST(fence, $1)
		WHERE id = $2 RETURNING body`, token, id).Scan(&body))
	result, err := db.Exec(`UPDATE report SET body = $1
		WHERE id = $2 AND fence = $3`, change(body), id, token)
	must(err) // the write may have been applied
	written, err := result.RowsAffected()
	must(err)
	return written == 1
}

// end

// Runs an update until it has read the row. The returned function resumes the update.
func pauseAfterRead(db *sql.DB, argument string) func() bool {
	token, err := strconv.ParseInt(argument, 10, 64)
	must(err)
	paused, resumed, done := make(chan bool), make(chan bool), make(chan bool)
	go func() {
		done <- update(db, 1, token, func(body string) string {
			close(paused)
			<-resumed
			return body + argument
		})
	}()
	<-paused
	return func() bool {
		close(resumed)
		return <-done
	}
}

func main() {
	db, err := sql.Open("postgres", "postgres://postgres@"+os.Args[1]+"/postgres?sslmode=disable")
	must(err)
	for _, statement := range []string{
		"DROP TABLE IF EXISTS report",
		"CREATE TABLE report (id int PRIMARY KEY, body text, fence bigint NOT NULL)",
		"INSERT INTO report VALUES (1, '', 0)",
	} {
		_, err = db.Exec(statement)
		must(err)
	}
	newer, older := os.Args[2], os.Args[3]
	resumeOld, resumeNew := pauseAfterRead(db, older), pauseAfterRead(db, newer)
	if resumeOld() {
		log.Fatal("the former holder wrote between its successor's read and write")
	}
	written := map[bool]int{true: 1}
	fmt.Println(written[resumeNew()], written[pauseAfterRead(db, older)()])
}
