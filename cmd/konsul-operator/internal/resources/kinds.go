package resources

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/owned"
)

// Each function here translates a spec. With an error, it still returns a set of the right type.

func declareKeys(r *v1alpha1.KVConfig) (owned.Set, error) {
	values := map[string][]byte{}
	for key, value := range r.Spec.Data {
		values[r.Spec.Prefix+key] = []byte(value)
	}
	var invalid error
	for _, key := range slices.Sorted(maps.Keys(r.Spec.BinaryData)) {
		value, err := base64.StdEncoding.DecodeString(r.Spec.BinaryData[key])
		if _, duplicate := r.Spec.Data[key]; duplicate {
			invalid = owned.Fail(owned.Invalid, "key %q is in both spec.data and spec.binaryData", key)
		} else if err != nil {
			invalid = owned.Fail(owned.Invalid, "spec.binaryData[%q]: %v", key, err)
		}
		values[r.Spec.Prefix+key] = value
	}
	set, err := owned.Keys(konsulNamespace(&r.Spec.Target), values)
	return set, cmp.Or(invalid, err)
}

func declareInstances(r *v1alpha1.ServiceEntry) (owned.Set, error) {
	name := cmp.Or(r.Spec.Name, r.Name)
	var instances []owned.Instance
	var invalid error
	for i, endpoint := range r.Spec.Endpoints {
		instance := owned.Instance{Name: name, Address: endpoint.Address, Port: r.Spec.Port,
			Node: cmp.Or(endpoint.Node, "external-"+name), Tags: slices.Clone(r.Spec.Tags), Meta: map[string]string{}}
		if endpoint.Port != nil {
			instance.Port = *endpoint.Port
		}
		instance.ID = cmp.Or(endpoint.ID, fmt.Sprintf("%s-%s-%d", name, endpoint.Address, instance.Port))
		for _, tag := range endpoint.Tags {
			if !slices.Contains(instance.Tags, tag) {
				instance.Tags = append(instance.Tags, tag)
			}
		}
		maps.Copy(instance.Meta, r.Spec.Meta)
		maps.Copy(instance.Meta, endpoint.Meta)
		if strings.HasPrefix(owned.Lower(instance.Node), "pod-") {
			invalid = owned.Fail(owned.Invalid, "spec.endpoints[%d].node: the prefix pod- is reserved for injected agents", i)
		}
		instances = append(instances, instance)
	}
	set, err := owned.Instances(instances)
	return set, cmp.Or(invalid, err)
}

func declarePolicy(r *v1alpha1.ACLPolicy) (owned.Set, error) {
	return owned.Policies(owned.Policy{Name: cmp.Or(r.Spec.Name, r.Name), Description: r.Spec.Description,
		Rules: r.Spec.Rules, Datacenters: r.Spec.Datacenters}), nil
}

func declareIntentions(r *v1alpha1.ServiceIntentions) (owned.Set, error) {
	return owned.Intentions(r.Spec.Destination.Name, r.Spec.Sources), nil
}

func konsulNamespace(target *v1alpha1.Target) string {
	return owned.Lower(cmp.Or(target.Namespace, "default"))
}
