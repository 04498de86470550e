// Writes with fencing tokens to PostgreSQL and prints how many rows each write changed.
// Arguments: PostgreSQL's address, then the tokens.
package main

import (
	"database/sql"
	"fmt"
	"log"
	"os"

	_ "github.com/lib/pq"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// shown, with golang-github-lib-pq-dev
func write(db *sql.DB, body, token string) int64 {
	result, err := db.Exec(
		"UPDATE report SET body = $1, fence = $2 WHERE id = $3 AND fence <= $2", body, token, 1)
	must(err)
	changed, err := result.RowsAffected()
	must(err)
	return changed // 0: a later holder has written
}

// end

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
	for _, token := range os.Args[2:] {
		fmt.Print(write(db, "with token "+token, token), " ")
	}
	fmt.Println()
}
