//go:build harness

package main

import (
	"context"
	"log"
	"time"

	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"leaseline/libraries/kubernetes/templates/cluster"
)

func main() {
	// By default, the manager serves its metrics on all interfaces.
	metrics.DefaultBindAddress = "0"
	config, namespace := cluster.Config(), cluster.Namespace
	// template: Create the manager
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		<-mgr.Elected()
		cluster.PrintTiming()
		cancel()
	}()
	if err := mgr.Start(ctx); err != nil {
		log.Fatal(err)
	}
	cluster.PrintRelease()
}
