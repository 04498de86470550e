//go:build harness

package main

import (
	"context"
	"log"
	"time"

	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	// with: token
	"errors"
	"fmt"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	// end

	"leaseline/libraries/kubernetes/templates/cluster"
)

// template: Get the token

const id = "A"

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
		// with: token
		token, err := getToken(ctx, config, namespace, id)
		fmt.Println("has token", err == nil && token > 0)
		// end
		cluster.PrintTiming()
		cancel()
	}()
	if err := mgr.Start(ctx); err != nil {
		log.Fatal(err)
	}
	cluster.PrintRelease()
}
