package cluster

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// world models Kubernetes and Raft. Its events happen in random order between the operator's steps.
type world struct {
	*testing.T
	random            *rand.Rand
	desired, replicas int
	revision          int // odd revisions do not start
	nodes             [7]node
	leader            int
}

type node struct {
	server
	revision               int
	member, voter, removed bool // the ID on its volume
}

func (n node) up() bool { return n.started && !n.terminating }

func (w *world) quorum() bool {
	votes := 0
	for _, n := range w.nodes {
		if n.voter && n.up() {
			votes++
		} else if n.voter {
			votes--
		}
	}
	return votes > 0
}

func (w *world) observe() state {
	s := state{desired: w.desired, replicas: w.replicas}
	for i, n := range w.nodes {
		n.outdated = n.exists && n.revision != w.revision
		s.servers = append(s.servers, n.server)
		if n.member && w.quorum() {
			s.peers = append(s.peers, peer{id: fmt.Sprint(i), name: n.name, voter: n.voter, leader: i == w.leader, healthy: n.up()})
		}
	}
	return s
}

// event advances one server by one stage.
func (w *world) event() {
	i := w.random.IntN(len(w.nodes))
	switch n := &w.nodes[i]; {
	case n.terminating:
		n.exists, n.terminating, n.started, n.ready, n.failure = false, false, false, false, ""
	case n.exists && i >= w.replicas:
		n.terminating = true
	case !n.exists && n.claimDeleted:
		*n = node{server: server{name: n.name}, member: n.member, voter: n.voter}
	case !n.exists && i < w.replicas:
		n.exists, n.serving, n.claimed, n.revision = true, true, true, w.revision
	case !n.exists:
	case n.revision%2 == 1:
		n.failure = "CrashLoopBackOff"
	case !n.started:
		n.started = true
	case n.removed:
	case !n.member:
		n.member = true
	case !n.ready:
		n.ready = true
	default:
		n.voter = true
	}
}

func (w *world) reconcile() action {
	w.replicas = w.observe().size()
	step := w.observe().next()
	n := &w.nodes[step.ordinal]
	if step.ordinal == w.leader && (step.action == restart || step.action == removePeer) {
		w.Fatalf("%q: it is the leader", step.message)
	}
	switch step.action {
	case grow:
		w.replicas = step.ordinal + 1
	case retire:
		n.retiring = true
	case drain:
		n.serving = false
	case transfer:
		if fmt.Sscan(step.peer, &w.leader); w.leader == step.ordinal {
			w.Fatalf("%q: no target", step.message)
		}
	case removePeer:
		n.member, n.voter, n.removed = false, false, n.claimed
	case release:
		w.replicas = step.ordinal
		n.claimDeleted = w.random.IntN(4) > 0 // Otherwise the operator was killed in between.
	case restart:
		n.terminating = true
	}
	return step.action
}

func TestRandomChangesKeepQuorumAndConverge(t *testing.T) {
	for seed := range uint64(500) {
		w := &world{T: t, random: rand.New(rand.NewPCG(seed, 0)), desired: 3, replicas: 3}
		for i := range w.nodes {
			in := i < 3
			w.nodes[i] = node{server: server{name: fmt.Sprint("s", i), exists: in, started: in, ready: in, claimed: in}, member: in, voter: in}
		}
		last := wait
		for round := 0; round < 300 || last != none; round++ {
			switch change := w.random.IntN(60); {
			case round > 5000:
				t.Fatalf("seed %d does not converge: %+v\n%+v", seed, w.observe().next(), w)
			case round > 250:
				w.revision += w.revision % 2
			case change == 0:
				w.desired = 3 + 2*w.random.IntN(3)
			case change == 1:
				w.revision += 1 + w.random.IntN(2)
			}
			for range w.random.IntN(8) {
				w.event()
			}
			last = w.reconcile()
			down := slices.DeleteFunc(slices.Clone(w.nodes[:]), func(n node) bool { return !n.voter || n.up() })
			if !w.quorum() || len(down) > 1 {
				t.Fatalf("seed %d, round %d: %d voters are down\n%+v", seed, round, len(down), w)
			}
		}
		for i, n := range w.nodes[:w.desired] {
			if !n.voter || n.revision != w.revision || w.replicas != w.desired {
				t.Fatalf("seed %d: ready, but server %d is %+v", seed, i, n)
			}
		}
	}
}

// healthyCluster has outdated pods, and its first server leads.
func healthyCluster(count, desired int) state {
	s := state{desired: desired, replicas: count}
	for i := range count {
		name := fmt.Sprint("s", i)
		s.servers = append(s.servers, server{name: name, exists: true, started: true, ready: true, claimed: true, outdated: true})
		s.peers = append(s.peers, peer{id: name, name: name, voter: true, healthy: true, leader: i == 0})
	}
	return s
}

func TestStepsInDegradedClusters(t *testing.T) {
	for _, test := range []struct {
		name           string
		count, desired int
		damage         func(*state)
		action         action
		ordinal        int
	}{
		{"the lagging server goes first", 3, 3, func(s *state) { s.peers[1].healthy = false }, restart, 1},
		{"two of five lag", 5, 5, func(s *state) { s.peers[1].healthy, s.peers[2].healthy = false, false }, wait, 1},
		{"Raft has an updated pod's old address", 3, 3, func(s *state) { s.servers[2].outdated, s.servers[2].ip = false, "new" }, wait, 2},
		{"no leader", 3, 3, func(s *state) { s.peers = nil }, wait, 0},
		{"a dead voter that is not ours", 3, 3, func(s *state) { s.peers = append(s.peers, peer{name: "x", voter: true}) }, wait, 0},
		{"a dead server is scaled away", 5, 3, func(s *state) { s.peers[3].healthy = false }, retire, 4},
		{"a survivor is dead", 5, 3, func(s *state) { s.peers[1].healthy, s.servers[1].outdated = false, false }, wait, 1},
		{"the only server", 1, 1, func(*state) {}, restart, 0},
	} {
		s := healthyCluster(test.count, test.desired)
		test.damage(&s)
		if step := s.next(); step.action != test.action || step.ordinal != test.ordinal {
			t.Errorf("%s: got %+v", test.name, step)
		}
	}
}
