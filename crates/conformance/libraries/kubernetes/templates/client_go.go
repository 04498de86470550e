//go:build harness

package main

import (
	"context"
	"log"
	"time"

	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	// with: token
	"errors"
	"fmt"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	// end

	"leaseline/libraries/kubernetes/templates/cluster"
)

func run() error {
	config, namespace, id := cluster.Config(), cluster.Namespace, "A"
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	callbacks := leaderelection.LeaderCallbacks{
		OnStartedLeading: func(context.Context) {
			// with: token
			token, err := getToken(ctx, config, namespace, id)
			fmt.Println("has token", err == nil && token > 0)
			// end
			cluster.PrintTiming()
			cancel()
		},
		OnStoppedLeading: cluster.PrintRelease,
	}
	// template: Run the election
	return nil
}

// template: Get the token

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}
