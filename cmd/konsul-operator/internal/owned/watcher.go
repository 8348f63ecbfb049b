package owned

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/access"
	konsul "konsul.io/sdk/go"
)

const (
	// A query that keeps returning causes at most one check a second of each owner, and at most
	// 50 checks a second in total.
	minPause      = time.Second
	pausePerOwner = 20 * time.Millisecond
	// Between polls by a query that may not block.
	pollInterval = 5 * time.Second
)

// A server accepts 200 connections from one address, so only this many queries block at once.
var blocking = make(chan struct{}, 64)

// Place is a Location whose KonsulCluster is in a Kubernetes namespace, unless it is NAMESPACE/NAME.
type Place struct {
	KubernetesNamespace string
	v1alpha1.Location
}

// Connect returns a client for the place, or access.ErrNoCluster.
func (p Place) Connect(ctx context.Context, clients *access.Clients) (*konsul.Client, error) {
	if namespace, name, found := strings.Cut(p.Cluster, "/"); found {
		p.KubernetesNamespace, p.Cluster = namespace, name
	}
	cluster, err := clients.Find(ctx, p.KubernetesNamespace, p.Cluster)
	if err != nil {
		return nil, err
	}
	client, err := clients.For(ctx, cluster)
	if err != nil {
		return nil, err
	}
	return client.WithDatacenter(p.Datacenter).WithNamespace(p.Namespace), nil
}

// ClusterChanged passes the events of a KonsulCluster that matter to the owners of objects in it.
var ClusterChanged = predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
	before, after := e.ObjectOld.(*v1alpha1.KonsulCluster), e.ObjectNew.(*v1alpha1.KonsulCluster)
	return before.Generation != after.Generation || before.UID != after.UID ||
		(before.Status.Voters == 0) != (after.Status.Voters == 0) || (before.Status.Image == "") != (after.Status.Image == "")
}}

// Options returns the settings of a controller that applies plans.
func Options[K comparable]() controller.TypedOptions[K] {
	return controller.TypedOptions[K]{
		MaxConcurrentReconciles: 8,
		ReconciliationTimeout:   2 * time.Minute,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[K](200*time.Millisecond, 30*time.Second),
	}
}

type probe struct {
	Place
	path, query string
}

type watch[K comparable] struct {
	keys map[K]bool
	stop context.CancelFunc
}

// Watcher is a controller's source of drift events. Owners share two blocking queries for each
// place: one for their type of object, and one for its ownership records. It is safe for
// concurrent use once the controller has started it.
type Watcher[K comparable] struct {
	Clients *access.Clients

	ctx     context.Context
	queue   priorityqueue.PriorityQueue[K]
	mutex   sync.Mutex
	watches map[probe]*watch[K]
	probes  map[K][]probe
}

// Start implements source.TypedSource.
func (w *Watcher[K]) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[K]) error {
	w.ctx, w.queue = ctx, queue.(priorityqueue.PriorityQueue[K])
	w.watches, w.probes = map[probe]*watch[K]{}, map[K][]probe{}
	return nil
}

// String keeps the controller's log from printing the fields.
func (w *Watcher[K]) String() string { return "Konsul blocking queries" }

// Enqueue queues keys behind the changes that users make in Kubernetes.
func (w *Watcher[K]) Enqueue(keys ...K) {
	w.queue.AddWithOpts(priorityqueue.AddOpts{Priority: new(handler.LowPriority)}, keys...)
}

// Follow enqueues key whenever an object of the set's type may have changed. Call it before
// Prepare, so that no change is missed.
func (w *Watcher[K]) Follow(key K, place Place, set Set) {
	if strings.Contains(place.Cluster, "/") {
		place.KubernetesNamespace = "" // All of them share the queries.
	}
	w.subscribe(key, probe{place, set.probe.path, set.probe.query},
		probe{place, "/v1/browse/kv", "limit=1&prefix=" + recordPrefix + set.kind + "/"})
}

// Unfollow ends Follow.
func (w *Watcher[K]) Unfollow(key K) { w.subscribe(key) }

func (w *Watcher[K]) subscribe(key K, probes ...probe) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for _, p := range w.probes[key] {
		if old := w.watches[p]; !slices.Contains(probes, p) {
			if delete(old.keys, key); len(old.keys) == 0 {
				old.stop()
				delete(w.watches, p)
			}
		}
	}
	for _, p := range probes {
		if w.watches[p] == nil {
			ctx, stop := context.WithCancel(w.ctx)
			w.watches[p] = &watch[K]{keys: map[K]bool{}, stop: stop}
			go w.run(ctx, p, w.watches[p])
		}
		w.watches[p].keys[key] = true
	}
	if w.probes[key] = probes; len(probes) == 0 {
		delete(w.probes, key)
	}
}

func (w *Watcher[K]) run(ctx context.Context, p probe, watch *watch[K]) {
	var index uint64 // 0 after a failure, so that the recovery counts as a change
	for ctx.Err() == nil {
		next, pause, err := w.poll(ctx, p, index)
		var keys []K
		// An outage changes no object, but a refusal may mean that the namespace was deleted.
		if err == nil && next != index || Reason(err) != "" || errors.Is(err, access.ErrNoCluster) {
			w.mutex.Lock()
			keys = slices.Collect(maps.Keys(watch.keys))
			w.mutex.Unlock()
			w.Enqueue(keys...)
		}
		index = next
		select {
		case <-ctx.Done():
		case <-time.After(max(pause, pausePerOwner*time.Duration(len(keys)))):
		}
	}
}

// poll returns the query's current index, and the pause before the next poll.
func (w *Watcher[K]) poll(ctx context.Context, p probe, index uint64) (uint64, time.Duration, error) {
	wait, pause := "1ms", pollInterval
	select {
	case blocking <- struct{}{}:
		defer func() { <-blocking }()
		wait, pause = "10s", minPause // Less than the SDK's timeout.
	default:
	}
	client, err := p.Connect(ctx, w.Clients)
	if err != nil {
		return 0, pause, err
	}
	query, _ := url.ParseQuery(p.query) // A constant.
	query.Set("wait", wait)
	query.Set("index", strconv.FormatUint(index, 10))
	response, err := client.Do(ctx, konsul.Request{Method: "GET", Path: p.path, Query: query})
	if err != nil {
		return 0, pause, classify(err)
	}
	return max(response.Index, 1), pause, nil
}
