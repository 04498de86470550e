// The driver for client-go's leader election.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/klog/v2"

	"leaseline/libraries/common"
)

const namespace = "default"

var name, identity = common.Settings["lock"], common.Settings["identity"]

type client struct {
	config  *rest.Config
	leases  coordination.LeaseInterface
	elector *leaderelection.LeaderElector
	cancel  context.CancelFunc
	stopped chan struct{}
	token   int64
}

// Acquire runs an elector. The library has no default durations, so these are the control plane's.
func (c *client) Acquire(bool) string {
	if from := common.Duration("drop_from", 0); from > 0 {
		dropper := &responseDropper{}
		time.AfterFunc(from, dropper.arm)
		c.config.Wrap(func(next http.RoundTripper) http.RoundTripper { dropper.next = next; return dropper })
	}
	renewDeadline := common.Duration("RenewDeadline", 10*time.Second)
	lock := common.Must(resourcelock.NewFromKubeconfig(resourcelock.LeasesResourceLock, namespace, name,
		resourcelock.ResourceLockConfig{Identity: identity}, c.config, renewDeadline))
	ctx, cancel := context.WithCancel(context.Background())
	tokens, stopped := make(chan int64), make(chan struct{})
	c.cancel, c.stopped = cancel, stopped
	c.elector = common.Must(leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Lock:            lock,
		LeaseDuration:   common.Duration("LeaseDuration", 15*time.Second),
		RenewDeadline:   renewDeadline,
		RetryPeriod:     common.Duration("RetryPeriod", 2*time.Second),
		ReleaseOnCancel: common.Settings["ReleaseOnCancel"] == "true",
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(ctx context.Context) { tokens <- common.Must(readToken(ctx, c.leases)) },
			OnStoppedLeading: func() {
				if ctx.Err() == nil {
					fmt.Println("event lost # OnStoppedLeading")
					os.Exit(0)
				}
				close(stopped)
			},
		},
	}))
	go c.elector.Run(ctx)
	c.token = <-tokens
	return fmt.Sprint("granted ", c.token)
}

// responseDropper drops one response without affecting the others on its connection.
type responseDropper struct {
	next    http.RoundTripper
	isArmed atomic.Bool
}

func (d *responseDropper) arm() {
	d.isArmed.Store(true)
	time.Sleep(5 * time.Second)
	if d.isArmed.Load() {
		log.Fatal("there was no response to drop")
	}
}

func (d *responseDropper) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := d.next.RoundTrip(request)
	if err != nil || !d.isArmed.Swap(false) {
		return response, err
	}
	response.Body.Close()
	<-request.Context().Done()
	return nil, request.Context().Err()
}

func readToken(ctx context.Context, leases coordination.LeaseInterface) (int64, error) {
	// snippet: Get the token
	// Run this once on becoming the leader, before any work. The elector can
	// silently retake the Lease, so a later read could give old work a new token.
	lease, err := leases.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return 0, err
	}
	// The token is yours only if the same read names you as the holder.
	if holder := lease.Spec.HolderIdentity; holder == nil || *holder != identity {
		return 0, errors.New("no longer the leader")
	}
	// Unlike leaseTransitions, this keeps growing if someone deletes the Lease.
	token, err := strconv.ParseInt(lease.ResourceVersion, 10, 64)
	// end
	if common.Settings["token_field"] != "resource-version" {
		return int64(*lease.Spec.LeaseTransitions), nil
	}
	return token, err
}

func (c *client) IsHeld() bool { return c.elector.IsLeader() }

func (c *client) Token() int64 { return c.token }

func (c *client) WriteGuarded(string) string {
	panic("the API server cannot make a write depend on a Lease")
}

// Release cancels the elector's context, as a program does on SIGTERM.
func (c *client) Release() {
	c.cancel()
	<-c.stopped
}

func (c *client) Inject(fault string) {
	switch ctx := context.Background(); fault {
	case "admin-release":
		patch := []byte(`{"spec": {"holderIdentity": ""}}`)
		common.Must(c.leases.Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}))
	case "delete-record":
		common.Must(0, c.leases.Delete(ctx, name, metav1.DeleteOptions{}))
	default:
		log.Fatalf("unknown fault %s", fault)
	}
}

func main() {
	klog.SetLogger(logr.Discard())
	config := &rest.Config{
		Host:            "https://" + common.Settings["address"],
		BearerTokenFile: common.Settings["token_file"],
		// The server's certificate is self-signed and does not name the relay's address.
		TLSClientConfig: rest.TLSClientConfig{Insecure: true},
	}
	leases := coordination.NewForConfigOrDie(config).Leases(namespace)
	common.Serve(&client{config: config, leases: leases})
}
