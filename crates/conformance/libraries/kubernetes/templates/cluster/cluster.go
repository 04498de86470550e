// Package cluster connects the harnesses to the API server, and prints what an elector does there.
package cluster

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"

	"leaseline/libraries/common"
)

// Namespace holds the Lease.
const Namespace = "default"

// updateTimeout is the timeout that the last update of the Lease asked for.
var updateTimeout atomic.Value

type timeoutRecorder struct{ next http.RoundTripper }

func (r timeoutRecorder) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.Method == http.MethodPut {
		updateTimeout.Store(request.URL.Query().Get("timeout"))
	}
	return r.next.RoundTrip(request)
}

// Config returns the configuration of a client.
func Config() *rest.Config {
	return &rest.Config{
		Host:            "https://" + os.Args[1],
		BearerTokenFile: os.Getenv("TOKEN_FILE"),
		TLSClientConfig: rest.TLSClientConfig{Insecure: true},
		WrapTransport:   func(next http.RoundTripper) http.RoundTripper { return timeoutRecorder{next} },
	}
}

func lease() coordinationv1.LeaseSpec {
	leases := coordination.NewForConfigOrDie(Config()).Leases(Namespace)
	return common.Must(leases.Get(context.Background(), "report", metav1.GetOptions{})).Spec
}

func nextRenewal() time.Time {
	for last := lease().RenewTime; ; time.Sleep(100 * time.Millisecond) {
		if next := lease().RenewTime; !next.Equal(last) {
			return next.Time
		}
	}
}

// PrintTiming prints the timing of the current leader.
func PrintTiming() {
	first := nextRenewal()
	fmt.Println("renewed every", nextRenewal().Sub(first).Round(time.Second))
	fmt.Println("leaseDurationSeconds", *lease().LeaseDurationSeconds)
	fmt.Println("request timeout", updateTimeout.Load())
}

// PrintRelease prints whether the Lease is free.
func PrintRelease() { fmt.Println("released", *lease().HolderIdentity == "") }
