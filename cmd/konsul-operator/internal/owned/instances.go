package owned

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	konsul "konsul.io/sdk/go"
)

const (
	instanceKind = "service"
	externalMeta = "external-node"
	readyCheck   = "kubernetes-ready:"
)

// createdMeta marks the nodes that the operator or konsulctl apply created.
var createdMeta = map[string]string{externalMeta: "true", "managed-by": "konsul"}

// Instance is a service instance on a node without an agent.
type Instance struct {
	Node, ID, Name, Address string
	Port                    int32
	Tags                    []string
	Meta                    map[string]string
	// The address of the node if it has to be created. Default: that of its first instance by ID.
	NodeAddress string
	// The status of a readiness check, or empty for none.
	Health string
}

type catalogService struct {
	ID, Service, Address string
	Port                 int32
	Tags                 []string
	Meta                 map[string]string
	ModifyIndex          uint64

	stored map[string]json.RawMessage // all fields
}

func (s catalogService) matches(want Instance) bool {
	return s.Service == want.Name && s.Address == want.Address && s.Port == want.Port &&
		slices.Equal(s.Tags, want.Tags) && maps.Equal(s.Meta, want.Meta)
}

// update returns the row for want. Like konsulctl apply, it keeps other fields, such as weights.
func (s catalogService) update(want Instance) map[string]any {
	row := map[string]any{}
	for field, value := range s.stored {
		row[field] = value
	}
	maps.Copy(row, map[string]any{"ID": want.ID, "Service": want.Name, "Address": want.Address,
		"Port": want.Port, "Tags": want.Tags, "Meta": want.Meta})
	return row
}

// node is a catalog node with the services and checks of one namespace.
type node struct {
	Node *struct {
		Meta        map[string]string
		ModifyIndex uint64
	}
	Services []json.RawMessage

	name     string
	services map[string]catalogService // by ID in lower case
	checks   map[string]string         // statuses by ID in lower case
	created  bool                      // by this plan
	releases []op                      // wait until the node is removed or known to be in use
}

func readNode(b *batch, name string) (*node, error) {
	n := &node{name: name, services: map[string]catalogService{}, checks: map[string]string{}}
	request := konsul.Request{Method: "GET", Path: "/v1/catalog/node-services/" + konsul.Escape(name)}
	if _, err := b.call(request, nil, n); err != nil || n.Node == nil {
		return n, err
	}
	for _, row := range n.Services {
		var service catalogService
		if err := errors.Join(json.Unmarshal(row, &service), json.Unmarshal(row, &service.stored)); err != nil {
			return nil, err
		}
		n.services[Lower(service.ID)] = service
	}
	var checks []struct{ CheckID, Status string }
	request.Path = "/v1/health/node/" + konsul.Escape(name)
	_, err := b.call(request, nil, &checks)
	for _, check := range checks {
		n.checks[Lower(check.CheckID)] = check.Status
	}
	return n, err
}

// Instances declares service instances.
func Instances(instances []Instance) (Set, error) {
	byName := map[string]Instance{}
	set := Set{kind: instanceKind, noun: "service instance", probe: probe{path: "/v1/browse/summary"}}
	set.inspect = func(b *batch, names []string) (map[string]object, error) {
		nodes, objects := map[string]*node{}, map[string]object{}
		for _, name := range names {
			nodeName, id, _ := strings.Cut(name, "/")
			if nodes[nodeName] == nil {
				n, err := readNode(b, nodeName)
				if err != nil {
					return nil, err
				}
				nodes[nodeName] = n
			}
			objects[name] = nodes[nodeName].inspect(b, id, byName[name])
		}
		return objects, nil
	}
	for _, each := range instances {
		name := Lower(each.Node + "/" + each.ID)
		switch _, duplicate := byName[name]; {
		case Lower(each.Name) == "consul":
			return set, Fail(Invalid, "the service name %q is reserved for the servers", each.Name)
		case strings.Contains(each.Node, "/"):
			return set, Fail(Invalid, "node name %q must not contain a slash", each.Node)
		case duplicate:
			return set, Fail(Invalid, "two endpoints on node %q have the ID %q", each.Node, each.ID)
		}
		byName[name] = each
	}
	set.names = slices.Sorted(maps.Keys(byName))
	return set, nil
}

func (n *node) inspect(b *batch, id string, want Instance) object {
	have, exists := n.services[id]
	serviceOp := func(verb string, row map[string]any) op {
		row["ModifyIndex"] = have.ModifyIndex
		return newOp("Service", map[string]any{"Verb": verb, "Node": n.name, "Service": row})
	}
	o := object{
		exists: exists,
		equal:  exists && have.matches(want) && (want.Health == "" || n.checks[readyCheck+id] == want.Health),
	}
	if n.Node != nil && (n.Node.Meta[externalMeta] != "true" || n.checks["serfhealth"] != "") {
		o.protected = Fail(Conflict, `node %q belongs to an agent, or lacks the meta %s: "true"`, n.name, externalMeta)
	}
	o.write = func(claim op) error {
		ops := []op{claim, serviceOp("cas", have.update(want))}
		if want.Health != "" {
			ops = append(ops, newOp("Check", map[string]any{"Verb": "set", "Check": map[string]any{
				"Node": n.name, "CheckID": readyCheck + want.ID, "ServiceID": want.ID,
				"Name": "Kubernetes readiness", "Status": want.Health}}))
		}
		if n.Node != nil || n.created {
			return b.add(ops...)
		}
		// Nodes need a transaction in the default namespace. The record comes first, so that an
		// empty node is found after a crash.
		if err := b.commit(claim); err != nil {
			return err
		}
		n.created = true
		create := newOp("Node", map[string]any{"Verb": "cas", "Node": map[string]any{"Node": n.name,
			"Address": cmp.Or(want.NodeAddress, want.Address), "Meta": createdMeta}})
		if err := b.in("default").commit(create); err != nil {
			return err
		}
		return b.add(ops[1:]...)
	}
	o.remove = func(release op) error {
		if n.releases == nil {
			b.later = append(b.later, func() error { return n.release(b) })
		}
		n.releases = append(n.releases, release)
		if !exists {
			return nil
		}
		return b.add(serviceOp("delete-cas", map[string]any{"ID": have.ID, "Service": have.Service}))
	}
	return o
}

// release removes the node if it is now empty, and then the records of its removed instances.
func (n *node) release(b *batch) error {
	if err := removeEmptyNode(b, n.name); err != nil {
		return err
	}
	for _, release := range n.releases {
		if err := b.add(release); err != nil {
			return err
		}
	}
	return nil
}

// removeEmptyNode keeps a node that has an instance, a check or a session in any namespace, or other
// meta than that of a node created here.
func removeEmptyNode(b *batch, name string) error {
	var namespaces []struct{ Name string }
	if _, err := b.call(konsul.Request{Method: "GET", Path: "/v1/namespaces"}, nil, &namespaces); err != nil {
		return err
	}
	var index uint64
	for _, namespace := range namespaces {
		n, err := readNode(b.in(namespace.Name), name)
		if err != nil {
			return fmt.Errorf("node %q: %v", name, err) // Not a Failure of this owner's namespace.
		}
		if n.Node == nil || len(n.Services)+len(n.checks) > 0 || !maps.Equal(n.Node.Meta, createdMeta) {
			return nil
		}
		var sessions []struct{}
		request := konsul.Request{Method: "GET", Path: "/v1/session/node/" + konsul.Escape(name)}
		if _, err := b.in(namespace.Name).call(request, nil, &sessions); err != nil {
			return fmt.Errorf("node %q: %v", name, err)
		}
		if len(sessions) > 0 {
			return nil
		}
		index = n.Node.ModifyIndex
	}
	return b.in("default").commit(newOp("Node", map[string]any{"Verb": "delete-cas",
		"Node": map[string]any{"Node": name, "ModifyIndex": index}}))
}
