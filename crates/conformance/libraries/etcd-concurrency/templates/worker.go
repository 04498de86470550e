//go:build harness

// Adds 1 to a counter. See "Real pauses" in the libraries' README.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	_ "github.com/lib/pq"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"leaseline/libraries/common"
)

var stopAt = os.Getenv("STOP_AT")

func reach(point string) {
	if point != stopAt {
		return
	}
	stopAt = ""
	// Another thread may take the signal, so this one must not run ahead.
	resumed := make(chan os.Signal, 1)
	signal.Notify(resumed, syscall.SIGCONT)
	fmt.Println(os.Getpid())
	syscall.Kill(os.Getpid(), syscall.SIGSTOP)
	<-resumed
}

func runJob(_ *concurrency.Session, token ...any) error {
	db := common.Must(sql.Open("postgres", os.Getenv("DATABASE")))
	defer db.Close()
	reach("before-read")
	var count int
	if err := db.QueryRow(os.Getenv("READ"), append([]any{"example"}, token...)...).Scan(&count); err != nil {
		return err
	}
	reach("before-write")
	result := common.Must(db.Exec(os.Getenv("WRITE"), append([]any{"example", count + 1}, token...)...))
	if common.Must(result.RowsAffected()) == 0 {
		return sql.ErrNoRows
	}
	reach("after-write")
	return nil
}

func run(ctx context.Context, client *clientv3.Client) error {
	// template: Take the lock
}

func main() {
	client := common.Must(clientv3.NewFromURL(os.Args[1]))
	err := run(context.Background(), client)
	for errors.Is(err, sql.ErrNoRows) {
		err = run(context.Background(), client)
	}
	common.Must(0, err)
}
