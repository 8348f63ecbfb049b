package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

const (
	// Lets a service find its upstreams in other namespaces.
	discoveryPolicy = "konsul-operator-discovery"
	// A token outside the default namespace cannot have a node identity, so a service identity names
	// its pod. No ServiceAccount has an underscore.
	podIdentity = "pod_"
)

// mirrorNamespaces maintains the auth method that issues service tokens in each pod's namespace.
// The method has the same configuration as the agents'. Existing namespaces are left as they are.
func (p *pass) mirrorNamespaces(ctx context.Context, config object) error {
	if !p.cluster.Spec.Injection.MirrorNamespaces {
		const path = "/v1/acl/auth-method/" + agentpod.ServiceAuthMethod
		found, err := p.call(ctx, "GET", path, nil, nil)
		if found {
			_, err = p.call(ctx, "DELETE", path, nil, nil) // with its rules and tokens
		}
		return err
	}
	var stored []object
	if _, err := p.call(ctx, "GET", "/v1/namespaces", nil, &stored); err != nil {
		return err
	}
	failures := []error{p.putPolicy(ctx, discoveryPolicy, `namespace_prefix "" {
  service_prefix "" { policy = "read" }
  node_prefix "" { policy = "read" }
}`)}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(p.namespaces()))) {
		if !slices.ContainsFunc(stored, func(each object) bool { return each["Name"] == name }) {
			_, err := p.call(ctx, "PUT", "/v1/namespace", object{"Name": name,
				"ACLs": object{"PolicyDefaults": []object{{"Name": discoveryPolicy}}}}, nil)
			failures = append(failures, err)
		}
	}
	_, _, service := p.selectors()
	return errors.Join(errors.Join(failures...),
		p.put(ctx, "/v1/acl/auth-method", agentpod.ServiceAuthMethod, "Name", object{
			"Name": agentpod.ServiceAuthMethod, "Type": "jwt", "Description": managed, "Config": config,
			"NamespaceRules": []any{object{"BindNamespace": "${value.namespace}"}},
		}),
		p.putRules(ctx, agentpod.ServiceAuthMethod,
			rule("service", podIdentity+"${value.pod}", service),
			rule("service", "${value.serviceaccount}", service),
			rule("policy", discoveryPolicy, service)), // for the namespace "default"
	)
}

type loginToken struct {
	AccessorID, Namespace, AuthMethod string
	NodeIdentities                    []struct{ NodeName string }
	ServiceIdentities                 []struct{ ServiceName string }
}

// nodes returns the node name of the token's pod, among any that users' binding rules have added.
func (t loginToken) nodes() (names []string) {
	for _, each := range t.NodeIdentities {
		names = append(names, each.NodeName)
	}
	for _, each := range t.ServiceIdentities {
		if uid, found := strings.CutPrefix(each.ServiceName, podIdentity); found {
			names = append(names, agentpod.NodePrefix+uid)
		}
	}
	return names
}

// loginTokens lists the tokens of both auth methods.
func (p *pass) loginTokens(ctx context.Context) ([]loginToken, error) {
	var agents, services []loginToken
	_, err := p.call(ctx, "GET", "/v1/acl/tokens?authmethod="+agentpod.AuthMethod, nil, &agents)
	if err == nil && p.cluster.Spec.Injection.MirrorNamespaces {
		_, err = p.call(ctx, "GET", "/v1/acl/tokens?ns=*&authmethod="+agentpod.ServiceAuthMethod, nil, &services)
	}
	return append(agents, services...), err
}
