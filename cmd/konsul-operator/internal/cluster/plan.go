package cluster

import (
	"cmp"
	"fmt"
	"slices"
)

// server is the observed state of one StatefulSet ordinal.
type server struct {
	name string

	// The pod.
	exists, terminating, started, ready, outdated bool
	serving                                       bool // selected by the client Service
	unavailable                                   bool // the pod is not Ready; its container may be, before voterGate is set
	unproven                                      bool // updated, but not Ready for long enough
	ip                                            string
	failure                                       string // why its container cannot run

	// The volume claim. The retiring mark commits the operator to finish removing this server.
	claimed, retiring, claimDeleted bool
}

// peer is a Raft member as Autopilot reports it.
type peer struct {
	id, name, ip           string
	voter, leader, healthy bool
}

// state is everything that the next step depends on. The operator remembers nothing else.
type state struct {
	desired   int      // spec.servers.replicas
	replicas  int      // of the StatefulSet; desired if that is missing
	servers   []server // by ordinal; covers desired, replicas, and every pod and claim
	peers     []peer   // empty if no leader responded
	hadLeader bool
}

type action int

const (
	none       action = iota // the servers match the spec and are healthy
	wait                     // nothing is safe or necessary now
	stall                    // as wait, but it will not pass by itself
	grow                     // add a replica
	retire                   // mark the server's claim as retiring
	drain                    // take the server out of the client Service
	transfer                 // move leadership away from the server
	removePeer               // remove a member from Raft
	release                  // drop the server's replica and delete its claim
	restart                  // delete the server's pod
)

type step struct {
	action          action
	ordinal         int
	peer            string
	reason, message string
}

// size is the number of replicas that the StatefulSet must have now. The claims, not the
// StatefulSet, record which servers exist, so scaling or deleting it by hand loses no member.
func (s state) size() int {
	size := min(s.replicas, s.desired)
	for i, server := range s.servers {
		switch {
		case server.retiring && server.claimDeleted:
			return i // A new pod must not start with the removed server's ID.
		case server.retiring:
			return i + 1
		case server.claimed:
			size = max(size, i+1)
		}
	}
	return size
}

func (s state) findPeer(match func(peer) bool) (peer, bool) {
	if i := slices.IndexFunc(s.peers, match); i >= 0 {
		return s.peers[i], true
	}
	return peer{}, false
}

// healthy reports whether Kubernetes and Autopilot agree that the server's current pod votes.
func (s state) healthy(ordinal int) bool {
	server := s.servers[ordinal]
	_, found := s.findPeer(func(p peer) bool {
		return p.name == server.name && p.ip == server.ip && p.voter && p.healthy
	})
	return found && server.ready && !server.terminating
}

// established reports whether the server is healthy, and no former ID of it counts toward quorum.
func (s state) established(ordinal int) bool {
	_, stale := s.findPeer(func(p peer) bool { return p.name == s.servers[ordinal].name && !p.healthy })
	return s.healthy(ordinal) && !stale
}

func (s state) leads(ordinal int) bool {
	_, found := s.findPeer(func(p peer) bool { return p.name == s.servers[ordinal].name && p.leader })
	return found
}

// healthyBelow reports whether the first count servers are healthy, apart from one.
func (s state) healthyBelow(count, except int) bool {
	for i := range count {
		if i != except && !s.healthy(i) {
			return false
		}
	}
	return true
}

// keepsQuorum reports whether a majority is healthy while the server is down or, if removed is
// set, no longer a member. It also counts voters that the operator does not manage.
func (s state) keepsQuorum(ordinal int, removed bool) bool {
	voters, healthy := 0, 0
	for _, p := range s.peers {
		self := p.name == s.servers[ordinal].name
		if !p.voter || self && removed {
			continue
		}
		voters++
		if p.healthy && !self {
			healthy++
		}
	}
	return 2*healthy > voters
}

func (s state) step(action action, ordinal int, reason, format string) step {
	return step{action: action, ordinal: ordinal, reason: reason, message: fmt.Sprintf(format, s.servers[ordinal].name)}
}

// next returns the one step that is safe and necessary now.
func (s state) next() step {
	size := s.size()
	for i, server := range s.servers {
		if server.terminating || server.retiring && server.claimDeleted {
			return s.step(wait, i, "Progressing", "Waiting for %s to stop")
		}
	}
	for _, propose := range []func(int) step{s.removeStalePeer, s.scaleDown, s.update} {
		if step := propose(size); step.action != none {
			return step
		}
	}
	for i, server := range s.servers[:size] {
		if server.failure != "" {
			return step{action: stall, ordinal: i, reason: "ServerFailed", message: server.name + ": " + server.failure}
		}
	}
	if i := slices.IndexFunc(s.servers[:size], func(s server) bool { return !s.exists }); i >= 0 {
		return s.step(wait, i, "Progressing", "Waiting for pod %s to be created; see the StatefulSet's events")
	}
	if len(s.peers) == 0 && s.hadLeader {
		return step{action: wait, reason: "QuorumLost", message: "The servers have lost their leader; keep their volumes"}
	}
	if len(s.peers) == 0 {
		return step{action: wait, reason: "NoLeader", message: "Waiting for the servers to elect a leader"}
	}
	for i := range size {
		if !s.healthy(i) || s.servers[i].unavailable {
			return s.step(wait, i, "Progressing", "Waiting for %s to be a healthy voter")
		}
	}
	switch {
	case size < s.desired:
		return s.step(grow, size, "ScalingUp", "Adding %s")
	case size > s.desired || slices.ContainsFunc(s.servers, func(s server) bool { return s.outdated }):
		return step{action: wait, reason: "QuorumAtRisk", message: "Waiting for unhealthy Raft peers that are not servers of this resource"}
	}
	return step{action: none, reason: "Healthy", message: "All servers are healthy"}
}

// removeStalePeer removes the former ID of a server that lost its volume, and a server that joined
// just as it was scaled away.
func (s state) removeStalePeer(size int) step {
	for i, server := range s.servers {
		stale, found := s.findPeer(func(p peer) bool { return p.name == server.name && !p.healthy })
		if found && (s.healthy(i) || i >= size && !server.exists && !server.claimed) {
			step := s.step(removePeer, i, "Progressing", "Removing a stale Raft peer named %s")
			step.peer = stale.id
			return step
		}
	}
	return step{}
}

func (s state) scaleDown(size int) step {
	last := size - 1
	server := s.servers[last]
	if size <= s.desired && !server.retiring || len(s.peers) == 0 {
		return step{}
	}
	member, isMember := s.findPeer(func(p peer) bool { return p.name == server.name })
	switch {
	case isMember && !(s.healthyBelow(min(s.desired, last), -1) && s.keepsQuorum(last, true)):
		return step{}
	case !server.retiring:
		return s.step(retire, last, "ScalingDown", "Removing %s")
	case server.serving && isMember:
		// Requests to a server that has left Raft would wait for a leader until they time out.
		return s.step(drain, last, "ScalingDown", "Draining %s")
	case s.leads(last):
		return s.transfer(last, "ScalingDown")
	case isMember:
		step := s.step(removePeer, last, "ScalingDown", "Removing %s from Raft")
		step.peer = member.id
		return step
	}
	return s.step(release, last, "ScalingDown", "Deleting %s and its volume")
}

// transfer moves leadership to the first other server, which is never the next to be removed.
func (s state) transfer(from int, reason string) step {
	to := 0
	if from == 0 {
		to = 1
	}
	target, _ := s.findPeer(func(p peer) bool { return p.name == s.servers[to].name && p.healthy })
	step := s.step(transfer, from, reason, "Transferring leadership from %s")
	step.peer = target.id
	return step
}

// update replaces outdated pods: failed ones first, then followers, and the leader last.
func (s state) update(size int) step {
	var outdated []int
	updatedRun := true
	for i, server := range s.servers[:size] {
		if server.outdated {
			outdated = append(outdated, i)
		} else if !server.started {
			updatedRun = false
		}
	}
	if len(outdated) == 0 {
		return step{}
	}
	rank := func(i int) int {
		return slices.Index([]bool{!s.servers[i].started, !s.healthy(i), !s.leads(i), true}, true)
	}
	i := slices.MinFunc(outdated, func(a, b int) int { return cmp.Or(rank(a)-rank(b), b-a) })
	unproven := slices.IndexFunc(s.servers[:size], func(s server) bool { return s.unproven })
	switch {
	case !s.servers[i].started && updatedRun, size == 1:
		// It does not run, so no vote is lost; or it is the only server, and downtime is unavoidable.
	case !s.healthyBelow(size, i) || !s.keepsQuorum(i, false):
		return step{}
	case unproven >= 0:
		return s.step(wait, unproven, "Updating", "Waiting for %s to stay ready")
	case s.leads(i):
		return s.transfer(i, "Updating")
	}
	return s.step(restart, i, "Updating", "Restarting %s")
}
