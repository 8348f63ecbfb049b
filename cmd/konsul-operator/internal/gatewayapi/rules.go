package gatewayapi

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	gw "sigs.k8s.io/gateway-api/apis/v1"
)

// After this time, the backend's own proxy ends a request by default.
const sidecarTimeout = 15 * time.Second

func (r *route) warn(found *problem) { r.unresolved = cmp.Or(r.unresolved, found) }

// tcpBody returns nil if the route has no service.
func (p *pass) tcpBody(ctx context.Context, r *route) (object, error) {
	if len(r.Spec.Rules) != 1 || len(r.Spec.Rules[0].BackendRefs) != 1 {
		r.refused = newProblem(unsupportedValue, "a TCPRoute needs one rule with one backend")
		return nil, nil
	}
	reference := r.Spec.Rules[0].BackendRefs[0]
	target, err := p.resolve(ctx, r, reference.BackendObjectReference)
	if r.warn(cmp.Or(target.problem, target.warning)); err != nil || !target.isUsable() || valueOr(reference.Weight, 1) == 0 {
		return nil, err
	}
	return object{"Services": []object{{"Name": target.name, "Namespace": target.namespace}}}, nil
}

func (p *pass) httpBody(ctx context.Context, r *route) (object, error) {
	var rules []object
	for _, rule := range r.Spec.Rules {
		body := r.filters(rule.Filters)
		filters := body["Filters"].(object)
		if rule.Retry != nil || rule.SessionPersistence != nil {
			r.warn(newProblem(unsupportedValue, "retry and sessionPersistence are not supported, and have no effect"))
		}
		if rule.Timeouts != nil {
			limit := min(timeout(rule.Timeouts.Request), timeout(rule.Timeouts.BackendRequest))
			filters["TimeoutFilter"] = object{"RequestTimeout": limit}
			if limit > sidecarTimeout {
				r.advice = "For requests of more than 15 s, also set localRequestTimeoutMs in the backend's ServiceDefaults"
			}
		}
		var matches []object
		for _, match := range rule.Matches {
			matches = append(matches, matchOf(match))
		}
		body["Matches"] = matches
		if filters["Respond"] == nil {
			if err := p.addServices(ctx, r, rule.BackendRefs, body); err != nil {
				return nil, err
			}
		}
		rules = append(rules, body)
	}
	return object{"Hostnames": r.Spec.Hostnames, "Rules": rules}, nil
}

// timeout returns a year for one that is absent or disabled. The API server has checked the syntax.
func timeout(text *gw.Duration) time.Duration {
	value, _ := time.ParseDuration(string(valueOr(text, "0s")))
	return cmp.Or(value, 365*24*time.Hour)
}

// addServices gives each backend its share of a rule's requests. The gateway itself responds to the share of one that it cannot reach.
func (p *pass) addServices(ctx context.Context, r *route, references []gw.HTTPBackendRef, rule object) error {
	var services []object
	var usable backend
	status := http.StatusInternalServerError
	for _, reference := range references {
		target, err := p.resolve(ctx, r, reference.BackendObjectReference)
		if err != nil {
			return err
		}
		if r.warn(cmp.Or(target.problem, target.warning)); valueOr(reference.Weight, 1) == 0 {
			continue
		}
		service := r.filters(reference.Filters)
		service["Weight"] = valueOr(reference.Weight, 1)
		if target.isUsable() {
			usable = target
			service["Name"], service["Namespace"] = target.name, target.namespace
		} else {
			status = target.status()
			respond(service, status)
		}
		services = append(services, service)
	}
	if !usable.isUsable() {
		respond(rule, status)
		return nil
	}
	for _, service := range services {
		if service["Name"] == nil { // Konsul needs a name even for a share that reaches no service.
			service["Name"], service["Namespace"] = usable.name, usable.namespace
		}
	}
	rule["Services"] = services
	return nil
}

// respond keeps the header changes of a rule or service, so that Konsul checks them before the backend has pods.
func respond(owner object, status int) {
	owner["Filters"] = object{"Respond": object{"Status": status}, "Headers": owner["Filters"].(object)["Headers"]}
}

func matchOf(match gw.HTTPRouteMatch) object {
	how := func(kind string) string {
		return map[string]string{"Exact": "exact", "PathPrefix": "prefix", "RegularExpression": "regex"}[kind]
	}
	path := cmp.Or(match.Path, &gw.HTTPPathMatch{})
	kind, value := valueOr(path.Type, gw.PathMatchPathPrefix), valueOr(path.Value, "/")
	if kind == gw.PathMatchPathPrefix {
		value = withoutFinalSlash(value)
	}
	var headers, query []object
	for _, each := range match.Headers {
		// The first of several names that differ only in case counts.
		if !slices.ContainsFunc(headers, func(earlier object) bool { return earlier["Name"] == strings.ToLower(string(each.Name)) }) {
			headers = append(headers, object{
				"Match": how(string(valueOr(each.Type, gw.HeaderMatchExact))), "Name": strings.ToLower(string(each.Name)), "Value": each.Value,
			})
		}
	}
	for _, each := range match.QueryParams {
		query = append(query, object{"Match": how(string(valueOr(each.Type, gw.QueryParamMatchExact))), "Name": each.Name, "Value": each.Value})
	}
	return object{
		"Path":    object{"Match": how(string(kind)), "Value": value, "Segments": kind == gw.PathMatchPathPrefix},
		"Headers": headers, "Query": query, "Method": valueOr(match.Method, ""),
	}
}

func withoutFinalSlash(path string) string { return cmp.Or(strings.TrimRight(path, "/"), "/") }

// filters returns the members Filters and ResponseFilters of a rule or a service.
func (r *route) filters(list []gw.HTTPRouteFilter) object {
	request, response := object{}, object{}
	for _, filter := range list {
		switch {
		case filter.RequestHeaderModifier != nil:
			request["Headers"] = headerChanges(filter.RequestHeaderModifier)
		case filter.ResponseHeaderModifier != nil:
			response["Headers"] = headerChanges(filter.ResponseHeaderModifier)
		case filter.URLRewrite != nil:
			rewrite := pathRewrite(filter.URLRewrite.Path)
			rewrite["Hostname"] = filter.URLRewrite.Hostname
			request["URLRewrite"] = rewrite
		case filter.RequestRedirect != nil:
			to := filter.RequestRedirect
			request["Respond"] = object{"Status": valueOr(to.StatusCode, http.StatusFound), "Scheme": to.Scheme, "Hostname": to.Hostname, "Port": to.Port}
			request["URLRewrite"] = pathRewrite(to.Path)
		case filter.RequestMirror != nil || filter.CORS != nil:
			r.warn(newProblem(unsupportedValue, "the filter %s is not supported, and has no effect", filter.Type))
		default: // It may restrict access.
			r.warn(newProblem(gw.RouteReasonInvalidKind, "the filter %s is not supported, so its requests get 500", filter.Type))
			return object{"Filters": object{"Respond": object{"Status": http.StatusInternalServerError}}}
		}
	}
	return object{"Filters": request, "ResponseFilters": response}
}

func pathRewrite(path *gw.HTTPPathModifier) object {
	switch {
	case path == nil:
		return object{}
	case path.ReplaceFullPath != nil:
		return object{"Path": cmp.Or(*path.ReplaceFullPath, "/"), "WholePath": true}
	}
	return object{"Path": withoutFinalSlash(valueOr(path.ReplacePrefixMatch, ""))}
}

// headerChanges keeps values as text. Konsul would read %NAME% as a variable of the gateway.
func headerChanges(filter *gw.HTTPHeaderFilter) []object {
	values := func(headers []gw.HTTPHeader) map[gw.HTTPHeaderName]string {
		found := map[gw.HTTPHeaderName]string{}
		for _, header := range headers {
			found[header.Name] = strings.ReplaceAll(header.Value, "%", "%%")
		}
		return found
	}
	return []object{{"Add": values(filter.Add), "Set": values(filter.Set), "Remove": filter.Remove}}
}
