package gatewayapi

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"
	gw "sigs.k8s.io/gateway-api/apis/v1"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

func TestAFilterThatMayRestrictAccessDeniesItsRule(t *testing.T) {
	r := &route{}
	header := gw.HTTPRouteFilter{RequestHeaderModifier: &gw.HTTPHeaderFilter{}}
	got := agentpod.JSON(r.filters([]gw.HTTPRouteFilter{header, {Type: gw.HTTPRouteFilterExtensionRef}, header}))
	if got != `{"Filters":{"Respond":{"Status":500}}}` || r.unresolved == nil {
		t.Errorf("got %s and %v", got, r.unresolved)
	}
}

func TestHeaderValuesStayText(t *testing.T) {
	got := agentpod.JSON(headerChanges(&gw.HTTPHeaderFilter{Set: []gw.HTTPHeader{{Name: "a", Value: "%ENVIRONMENT(A)%"}}}))
	if !strings.Contains(got, `"%%ENVIRONMENT(A)%%"`) {
		t.Errorf("got %s", got)
	}
}

func TestClientCertificatesCloseOnlyHTTPSListeners(t *testing.T) {
	p := &pass{gateway: &gw.Gateway{Spec: gw.GatewaySpec{TLS: &gw.GatewayTLSConfig{Frontend: &gw.FrontendTLSConfig{}}}}}
	secure := gw.Listener{Protocol: gw.HTTPSProtocolType, Port: 443, TLS: &gw.ListenerTLSConfig{CertificateRefs: make([]gw.SecretObjectReference, 1)}}
	if p.refusalOf(secure) == nil || p.refusalOf(gw.Listener{Protocol: gw.HTTPProtocolType, Port: 80}) != nil {
		t.Error("the wrong listeners are served")
	}
}

func TestEveryGatewayGetsItsOwnValidName(t *testing.T) {
	seen := map[string]bool{}
	for _, gateway := range []string{"edge", "a.b", "a-b", "1", "default", "consul", strings.Repeat("a", 252), strings.Repeat("a", 253)} {
		name := nameOf(gateway)
		if seen[name] || len(validation.IsDNS1035Label(name)) > 0 || name == "default" || name == "consul" {
			t.Errorf("%s is named %s", gateway, name)
		}
		seen[name] = true
	}
}
