package owned

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	konsul "konsul.io/sdk/go"
)

// Policy is an ACL policy.
type Policy struct {
	Name, Description, Rules string
	Datacenters              []string
}

var reservedPolicy = regexp.MustCompile(`^(global-management$|namespace-management$|builtin/|konsul-operator-)`)

// Policies declares one ACL policy.
func Policies(want Policy) Set {
	set := Set{Global: true, kind: "policy", noun: "ACL policy", names: []string{Lower(want.Name)},
		probe: probe{path: "/v1/browse/policies", query: "limit=1"}}
	set.inspect = inspectEach(func(b *batch, name string) (object, error) {
		var have struct {
			Policy
			ID, Hash string
		}
		request := konsul.Request{Method: "GET", Path: "/v1/acl/policy/name/" + konsul.Escape(name),
			Accept: []int{http.StatusNotFound}}
		_, err := b.call(request, nil, &have)
		o := object{
			exists: have.ID != "",
			equal: have.Name == want.Name && have.Description == want.Description &&
				have.Rules == want.Rules && slices.Equal(have.Datacenters, want.Datacenters),
		}
		// Built-in policies can be renamed, but keep their IDs.
		if reservedPolicy.MatchString(name) || strings.HasPrefix(have.ID, "00000000-0000-") {
			o.protected = Fail(Invalid, "ACL policy %q is built in or reserved for the operator", name)
		}
		o.write = func(claim op) error {
			request := konsul.Request{Method: "PUT", Path: "/v1/acl/policy"}
			if o.exists {
				request.Path += "/" + konsul.Escape(have.ID)
				request.Query = url.Values{"if-hash": {have.Hash}}
			}
			if err := b.commit(claim); err != nil {
				return err
			}
			return b.write(request, want)
		}
		o.remove = func(release op) error {
			if o.exists {
				request := konsul.Request{Method: "DELETE", Path: "/v1/acl/policy/" + konsul.Escape(have.ID)}
				if err := b.write(request, nil); err != nil {
					return err
				}
			}
			return b.add(release)
		}
		return o, err
	})
	return set
}

func inspectEach(inspect func(*batch, string) (object, error)) func(*batch, []string) (map[string]object, error) {
	return func(b *batch, names []string) (map[string]object, error) {
		objects := map[string]object{}
		for _, name := range names {
			found, err := inspect(b, name)
			if err != nil {
				return nil, err
			}
			objects[name] = found
		}
		return objects, nil
	}
}

// As in Consul, these refusals have status 500, like a write with an unknown outcome.
var (
	takenName = regexp.MustCompile(`^Invalid Policy: A Policy with Name .* already exists`)
	invalid   = regexp.MustCompile(`^(Failed to parse ACL rules|Invalid Policy)`)
	refused   = regexp.MustCompile(`^((cannot delete )?config entry |The limit of |Policy ".*" is loaded from)`)
)

// write changes a policy or a config entry, after the pending operations.
func (b *batch) write(request konsul.Request, in any) error {
	if err := b.commit(); err != nil {
		return err
	}
	request.Accept = []int{http.StatusConflict, http.StatusInternalServerError}
	response, err := b.call(request, in, nil)
	if err != nil {
		return err
	}
	switch body := strings.TrimSpace(string(response.Body)); {
	case response.Status == http.StatusConflict || body == "false" || takenName.MatchString(body):
		return ErrStale
	case response.Status == http.StatusOK:
		return nil
	case invalid.MatchString(body):
		return Fail(Invalid, "%s", body)
	case refused.MatchString(body):
		return Fail(Rejected, "%s", body)
	default:
		return serverError(fmt.Sprintf("%s %s: %s", request.Method, request.Path, body))
	}
}

// serverError is a response with status 500 that may be a refusal or a passing fault.
type serverError string

func (e serverError) Error() string { return string(e) }
