package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
	konsul "konsul.io/sdk/go"
)

const (
	managed        = "Managed by konsul-operator"
	serverPolicy   = "konsul-operator-server"
	agentPolicy    = "konsul-operator-agent"
	serverAccessor = "6b6f6e73-756c-4000-8000-6f7065720001"
)

// call sends a request to Konsul, and reports whether the object exists.
func (p *pass) call(ctx context.Context, method, target string, in, out any) (bool, error) {
	path, query, _ := strings.Cut(target, "?")
	values, err := url.ParseQuery(query)
	if err != nil {
		return false, err
	}
	_, err = p.konsul.JSON(ctx, konsul.Request{Method: method, Path: path, Query: values}, in, out)
	if api, ok := errors.AsType[*konsul.APIError](err); ok && method == "GET" &&
		(api.Status == 404 || strings.HasPrefix(path, "/v1/acl/token/") && strings.Contains(api.Message, "ACL not found")) {
		return false, nil
	}
	return err == nil, err
}

// covers reports whether stored has every field of desired. Konsul adds IDs and indexes.
func covers(stored, desired any) bool {
	switch desired := desired.(type) {
	case object:
		fields, _ := stored.(object)
		for name, value := range desired {
			if !covers(fields[name], value) {
				return false
			}
		}
		return true
	case []any:
		items, _ := stored.([]any)
		return slices.EqualFunc(items, desired, covers)
	}
	return agentpod.JSON(stored) == agentpod.JSON(desired)
}

// put creates or updates an object, unless the one at collection+lookup is current.
func (p *pass) put(ctx context.Context, collection, lookup, idField string, desired object) error {
	var stored object
	found, err := p.call(ctx, "GET", collection+"/"+lookup, nil, &stored)
	if err != nil || found && covers(stored, desired) {
		return err
	}
	if found {
		collection += "/" + konsul.Escape(fmt.Sprint(stored[idField]))
	}
	_, err = p.call(ctx, "PUT", collection, desired, nil)
	return err
}

// namespaces lists the Kubernetes namespaces whose pods may log in.
func (p *pass) namespaces() []string {
	return append([]string{p.cluster.Namespace}, p.cluster.Spec.Injection.Namespaces...)
}

// configureACLs creates the servers' agent token and everything that a pod needs to log in.
func (p *pass) configureACLs(ctx context.Context) error {
	keys, err := p.signingKeys(ctx)
	if err != nil {
		return err
	}
	config := object{
		"JWTValidationPubKeys": keys,
		"JWTSupportedAlgs":     []string{"RS256", "ES256", "ES384", "ES512"},
		"BoundAudiences":       []string{agentpod.Audience(p.cluster)},
		"ClaimMappings": object{
			"/kubernetes.io/namespace":           "namespace",
			"/kubernetes.io/serviceaccount/name": "serviceaccount",
			"/kubernetes.io/pod/uid":             "pod",
		},
	}
	return errors.Join(
		p.put(ctx, "/v1/namespace", agentpod.KeyNamespace, "Name", object{"Name": agentpod.KeyNamespace, "Description": managed}),
		p.putPolicy(ctx, serverPolicy, fmt.Sprintf(`node_prefix %q { policy = "write" }`, p.cluster.ServerName()+"-")),
		p.putPolicy(ctx, agentPolicy, fmt.Sprintf(`namespace %q {
  key %q { policy = "read" }
  key_prefix %q { policy = "read" }
}`, agentpod.KeyNamespace, agentpod.GossipKey, agentpod.ReadinessPrefix)),
		p.putServerToken(ctx),
		p.put(ctx, "/v1/acl/auth-method", agentpod.AuthMethod, "Name", object{
			"Name": agentpod.AuthMethod, "Type": "jwt", "Description": managed, "Config": config,
		}),
		p.publishGossipKey(ctx),
		p.bindIdentities(ctx),
		p.mirrorNamespaces(ctx, config),
	)
}

func (p *pass) putPolicy(ctx context.Context, name, rules string) error {
	return p.put(ctx, "/v1/acl/policy", "name/"+name, "ID", object{"Name": name, "Description": managed, "Rules": rules})
}

// putServerToken replaces a token with another secret, as after a rotation, or a restore of another
// cluster's snapshot. Konsul cannot change a token's secret.
func (p *pass) putServerToken(ctx context.Context) error {
	secret := string(p.root.Data[serverTokenKey])
	var stored struct{ SecretID string }
	found, err := p.call(ctx, "GET", "/v1/acl/token/"+serverAccessor, nil, &stored)
	if found && stored.SecretID != secret {
		_, err = p.call(ctx, "DELETE", "/v1/acl/token/"+serverAccessor, nil, nil)
	}
	if err != nil {
		return err
	}
	return p.put(ctx, "/v1/acl/token", serverAccessor, "AccessorID", object{
		"AccessorID": serverAccessor, "SecretID": secret, "Description": managed, "Policies": []any{object{"Name": serverPolicy}},
	})
}

// publishGossipKey gives new agents the Secret's key. A changed key first becomes the primary key of
// all members, whose stored keyrings override their configuration. It does not poll the keyring,
// because each request for it contacts every member.
func (p *pass) publishGossipKey(ctx context.Context) error {
	key, kv := p.root.Data[gossipKey], p.konsul.WithNamespace(agentpod.KeyNamespace).KV
	entry, err := kv.Get(ctx, agentpod.GossipKey)
	if err != nil || entry != nil && slices.Equal(entry.Value, key) {
		return err
	}
	if entry != nil {
		for _, method := range []string{"POST", "PUT"} { // Install, then use.
			if _, err := p.call(ctx, method, "/v1/operator/keyring", object{"Key": string(key)}, nil); err != nil {
				return fmt.Errorf("rotating the gossip key: %w", err)
			}
		}
	}
	return kv.Put(ctx, konsul.KVEntry{Key: agentpod.GossipKey, Value: key})
}

// selectors match the logins of all admitted pods, of the DaemonSet, and of pods that are services.
func (p *pass) selectors() (admitted, daemon, service string) {
	var terms []string
	for _, namespace := range p.namespaces() {
		terms = append(terms, fmt.Sprintf("value.namespace == %q", namespace))
	}
	admitted = `value.pod != "" and (` + strings.Join(terms, " or ") + ")"
	daemon = fmt.Sprintf("value.namespace == %q and value.serviceaccount == %q", p.cluster.Namespace, p.cluster.AgentName())
	return admitted, daemon, fmt.Sprintf("%s and not (%s) and value.serviceaccount not matches `%s`", admitted, daemon, agentpod.NoIdentity)
}

func rule(kind, name, selector string) object {
	return object{"Description": managed, "BindType": kind, "BindName": name, "Selector": selector}
}

func (p *pass) bindIdentities(ctx context.Context) error {
	admitted, daemon, service := p.selectors()
	rules := []object{
		rule("node", agentpod.NodePrefix+"${value.pod}", admitted),
		rule("policy", agentPolicy, admitted),
		rule("templated-policy", "builtin/dns", daemon),
	}
	if !p.cluster.Spec.Injection.MirrorNamespaces {
		rules = append(rules, rule("service", "${value.serviceaccount}", service))
	}
	if p.cluster.Spec.MeshGateway != nil {
		if err := p.putPolicy(ctx, meshGatewayPolicy, meshGatewayRules); err != nil {
			return err
		}
		gateway := fmt.Sprintf("value.namespace == %q and value.serviceaccount == %q", p.cluster.Namespace, p.meshGatewayName())
		rules = append(rules, rule("policy", meshGatewayPolicy, gateway))
	}
	return p.putRules(ctx, agentpod.AuthMethod, rules...)
}

// putRules maintains the operator's binding rules, and keeps those that users have added.
func (p *pass) putRules(ctx context.Context, authMethod string, missing ...object) error {
	for _, want := range missing {
		want["AuthMethod"] = authMethod
	}
	var stored []object
	if _, err := p.call(ctx, "GET", "/v1/acl/binding-rules?authmethod="+authMethod, nil, &stored); err != nil {
		return err
	}
	for _, have := range stored {
		if have["Description"] != managed {
			continue
		}
		method, body := "DELETE", any(nil)
		if i := slices.IndexFunc(missing, func(want object) bool { return want["BindName"] == have["BindName"] }); i >= 0 {
			method, body = "PUT", missing[i]
			missing = slices.Delete(missing, i, i+1)
			if covers(have, body) {
				continue
			}
		}
		if _, err := p.call(ctx, method, fmt.Sprint("/v1/acl/binding-rule/", have["ID"]), body, nil); err != nil {
			return err
		}
	}
	for _, want := range missing {
		if _, err := p.call(ctx, "PUT", "/v1/acl/binding-rule", want, nil); err != nil {
			return err
		}
	}
	return nil
}

// agentPods lists at least the admitted pods that run an agent, of any cluster.
func (p *pass) agentPods(ctx context.Context) ([]metav1.PartialObjectMetadata, error) {
	namespaces := p.namespaces()
	if p.allPods {
		namespaces = []string{metav1.NamespaceAll}
	}
	var found []metav1.PartialObjectMetadata
	for _, namespace := range namespaces {
		var pods metav1.PartialObjectMetadataList
		pods.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PodList"))
		if err := p.kube.List(ctx, &pods, client.InNamespace(namespace), client.HasLabels{agentpod.Label}); err != nil {
			return nil, err
		}
		found = append(found, pods.Items...)
	}
	return found, nil
}

// collectGarbage revokes the auth method's tokens that belong to no admitted pod, and removes ended pods
// and removed servers from the member list. It reads Konsul first, so that a new pod is never missed.
// It also reports the members that trust a previous CA.
func (p *pass) collectGarbage(ctx context.Context, o *observed) error {
	var members []struct {
		Name   string
		Status int
	}
	tokens, err := p.loginTokens(ctx)
	if err != nil {
		return err
	}
	if _, err := p.call(ctx, "GET", "/v1/agent/members", nil, &members); err != nil {
		return err
	}
	pods, err := p.agentPods(ctx)
	if err != nil {
		return err
	}
	live, outdated, admitted := map[string]bool{}, map[string]bool{}, p.namespaces()
	for _, pod := range pods {
		node := agentpod.NodePrefix + string(pod.UID)
		live[node], outdated[node] = slices.Contains(admitted, pod.Namespace), p.trustsOldCA(pod)
	}
	ended := func(node string) bool { return strings.HasPrefix(node, agentpod.NodePrefix) && !live[node] }

	for _, token := range tokens {
		if !slices.ContainsFunc(token.nodes(), func(node string) bool { return live[node] }) {
			if _, err := p.call(ctx, "DELETE", "/v1/acl/token/"+token.AccessorID+"?ns="+token.Namespace, nil, nil); err != nil {
				return err
			}
		}
	}
	const left, failed = 3, 4
	outdatedMembers := 0
	for _, member := range members {
		if outdated[member.Name] && member.Status != left {
			outdatedMembers++
		}
		removed := slices.ContainsFunc(o.servers[o.size():], func(s server) bool { return s.name == member.Name && !s.claimed })
		if (member.Status == left || member.Status == failed) && (removed || ended(member.Name)) {
			if _, err := p.call(ctx, "PUT", "/v1/agent/force-leave/"+konsul.Escape(member.Name)+"?prune", nil, nil); err != nil {
				return err
			}
		}
	}
	p.reportCA(outdatedMembers)
	return nil
}
