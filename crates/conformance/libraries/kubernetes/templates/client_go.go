//go:build harness

package main

import (
	"context"
	"log"
	"time"

	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"leaseline/libraries/kubernetes/templates/cluster"
)

func run() error {
	config, namespace, id := cluster.Config(), cluster.Namespace, "A"
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	callbacks := leaderelection.LeaderCallbacks{
		OnStartedLeading: func(context.Context) {
			cluster.PrintTiming()
			cancel()
		},
		OnStoppedLeading: cluster.PrintRelease,
	}
	// template: Run the election
	return nil
}

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}
