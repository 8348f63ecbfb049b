package resources

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/access"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
	"konsul.io/cmd/konsul-operator/internal/objects"
	"konsul.io/cmd/konsul-operator/internal/owned"
	"konsul.io/cmd/konsul-operator/internal/status"
	konsul "konsul.io/sdk/go"
)

const (
	acceptorKind = "PeeringAcceptor"
	// A new value asks for a new token, or for another attempt to use one.
	versionKey = "consul.hashicorp.com/peering-version"
	// Keys of a peering's Meta: its resource, and a checksum of what that last asked for.
	ownerMeta, requestMeta = "k8s-owner", "k8s-request"
	peeringInterval        = 5 * time.Second
)

// peerings reconciles PeeringAcceptors or PeeringDialers. The resource's name is that of the peer.
type peerings struct {
	consulSetup
	*reconciler
	specOf func(resource) map[string]any
}

// peering is one reconciliation.
type peering struct {
	*peerings
	obj     resource
	owner   string
	secret  struct{ Name, Key, Backend string }
	cluster *v1alpha1.KonsulCluster
	konsul  *konsul.Client
	stored  struct {
		State, Error        string
		Meta                map[string]string
		TokenExpirationTime time.Time
	}
}

func addPeering[K any](s consulSetup, kind string) error {
	r := newConsulReconciler[K](s, kind)
	r.kind, r.kube = kind, s.mgr.GetClient()
	specOf := func(o resource) map[string]any { return o.(*consulResource[K]).Spec }
	edited := predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	return ctrl.NewControllerManagedBy(s.mgr).Named(owned.Lower(kind)).For(r.empty, builder.WithPredicates(edited)).
		WithOptions(owned.Options[ctrl.Request]()).Complete(&peerings{s, r, specOf})
}

func (r *peerings) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	p := &peering{peerings: r, obj: r.empty.DeepCopyObject().(resource), owner: r.kind + "/" + request.String()}
	if err := r.kube.Get(ctx, request.NamespacedName, p.obj); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	err := p.load(ctx)
	if p.obj.GetDeletionTimestamp() != nil {
		return outcome(0, p.release(ctx, err))
	}
	if err == nil {
		err = p.apply(ctx)
	}
	_, state := p.obj.Parts()
	before, retry := state.DeepCopy(), peeringInterval
	switch reason := owned.Reason(err); {
	case errors.Is(err, errNotSaved):
		return outcome(0, err)
	case reason != "":
		setCondition(p.obj, status.Stalled, reason, err.Error())
		retry = time.Minute
	case err != nil:
		setCondition(p.obj, status.Reconciling, unavailable, err.Error())
	case p.stored.State == "ACTIVE" && p.stored.Error == "":
		setCondition(p.obj, status.Ready, "Active", "The peering is connected")
	default:
		setCondition(p.obj, status.Reconciling, "NotConnected", strings.TrimSpace("The peering is "+p.stored.State+". "+p.stored.Error))
	}
	if equality.Semantic.DeepEqual(before, state) {
		return outcome(retry, nil)
	}
	return outcome(retry, r.saveStatus(ctx, p.obj))
}

// load finds the cluster and the peering in it.
func (p *peering) load(ctx context.Context) (err error) {
	if p.cluster, err = p.consulSetup.clients.Find(ctx, p.obj.GetNamespace(), p.obj.GetAnnotations()["konsul.io/cluster"]); err != nil {
		return err
	}
	if p.konsul, err = p.consulSetup.clients.For(ctx, p.cluster); err != nil {
		return err
	}
	return p.read(ctx)
}

func (p *peering) read(ctx context.Context) error {
	_, err := p.konsul.JSON(ctx, p.request("GET"), nil, &p.stored)
	return err
}

func (p *peering) request(method string) konsul.Request {
	return konsul.Request{Method: method, Path: "/v1/peering/" + konsul.Escape(p.obj.GetName()), Accept: []int{http.StatusNotFound}}
}

// release deletes the peering, given the result of load.
func (p *peering) release(ctx context.Context, err error) error {
	if err == nil && p.stored.Meta[ownerMeta] == p.owner {
		_, err = p.konsul.JSON(ctx, p.request("DELETE"), nil, nil)
	}
	if err != nil && !errors.Is(err, access.ErrNoCluster) {
		return err
	}
	return p.editFinalizer(ctx, p.obj, controllerutil.RemoveFinalizer)
}

func (p *peering) readSpec() error {
	var spec struct {
		Peer struct {
			Secret *struct{ Name, Key, Backend string }
		}
	}
	spec.Peer.Secret = &p.secret
	strict := json.NewDecoder(strings.NewReader(agentpod.JSON(p.specOf(p.obj))))
	strict.DisallowUnknownFields()
	if err := strict.Decode(&spec); err != nil {
		return owned.Fail(owned.Invalid, "spec: %v", err)
	}
	if p.secret.Name == "" || p.secret.Key == "" || cmp.Or(p.secret.Backend, "kubernetes") != "kubernetes" {
		return owned.Fail(owned.Invalid, "spec.peer.secret needs a name, a key, and the backend kubernetes")
	}
	return nil
}

func (p *peering) apply(ctx context.Context) error {
	if err := p.readSpec(); err != nil {
		return err
	}
	adopts := p.obj.GetAnnotations()[v1alpha1.AdoptAnnotation] == "true"
	switch owner := p.stored.Meta[ownerMeta]; {
	case owner != "" && owner != p.owner:
		return owned.Fail(owned.Conflict, "the peering is managed by %s", owner)
	case owner == "" && p.stored.State != "" && !adopts:
		return owned.Fail(owned.Conflict, `the peering exists and has no owner; to take it over, add the annotation konsul.io/adopt: "true"`)
	}
	if err := p.editFinalizer(ctx, p.obj, controllerutil.AddFinalizer); err != nil {
		return err
	}
	var secret corev1.Secret
	err := p.live.Get(ctx, client.ObjectKey{Namespace: p.obj.GetNamespace(), Name: p.secret.Name}, &secret)
	switch token := string(secret.Data[p.secret.Key]); {
	case client.IgnoreNotFound(err) != nil:
	case p.kind == acceptorKind:
		err = p.accept(ctx, token)
	case token == "":
		err = fmt.Errorf("waiting for the key %s of Secret %s, which holds the peer's token", p.secret.Key, p.secret.Name)
	default:
		err = p.post(ctx, "establish", token, map[string]any{"PeeringToken": token}, nil)
	}
	if apierrors.IsForbidden(err) {
		return owned.Fail(owned.Rejected, "%v; add %s to the chart's peeringSecrets", err, p.secret.Name)
	}
	if conflict, ok := errors.AsType[objects.NameConflict](err); ok {
		return owned.Fail(owned.Conflict, "%s", conflict)
	}
	return err
}

// accept keeps a token in the Secret that is unused and valid, or has been used.
func (p *peering) accept(ctx context.Context, token string) error {
	addresses := []string{p.cluster.Host(p.cluster.ServerName()) + ":8300"}
	if p.cluster.Spec.Peering != nil {
		addresses = []string{p.cluster.Status.PeeringAddress}
	}
	if addresses[0] == "" {
		return errors.New("waiting for status.peeringAddress of the KonsulCluster")
	}
	owner := objects.Owner{Kube: p.live, Label: "konsul.io/peering", Value: p.obj.GetName(), Reference: metav1.OwnerReference{
		APIVersion: consulVersion.String(), Kind: acceptorKind, Name: p.obj.GetName(), UID: p.obj.GetUID(), Controller: new(true),
	}}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{
		Namespace: p.obj.GetNamespace(), Name: p.secret.Name, Labels: map[string]string{owner.Label: owner.Value},
	}}
	isUnusable := token == "" || p.stored.State == "PENDING" && p.stored.TokenExpirationTime.Before(time.Now())
	if !isUnusable && p.stored.Meta[requestMeta] == p.checksum(addresses) {
		return nil
	}
	// Emptying the Secret first shows that it can be written, and makes the next pass repeat an interrupted one.
	secret.Data = map[string][]byte{p.secret.Key: {}}
	if err := owner.Ensure(ctx, secret); err != nil {
		return err
	}
	var response struct{ PeeringToken string }
	p.stored.Meta = nil
	if err := p.post(ctx, "token", addresses, map[string]any{"ServerExternalAddresses": addresses}, &response); err != nil {
		return err
	}
	secret.Data[p.secret.Key] = []byte(response.PeeringToken)
	return owner.Ensure(ctx, secret)
}

func (p *peering) checksum(input any) string {
	return objects.Checksum(input, p.obj.GetAnnotations()[versionKey])
}

// post sends a request, unless the peering records that one with this input has succeeded.
func (p *peering) post(ctx context.Context, action string, input any, body map[string]any, response any) error {
	if p.stored.Meta[requestMeta] == p.checksum(input) {
		return nil
	}
	body["PeerName"], body["Meta"] = p.obj.GetName(), map[string]string{ownerMeta: p.owner, requestMeta: p.checksum(input)}
	_, err := p.konsul.JSON(ctx, konsul.Request{Method: "POST", Path: "/v1/peering/" + action}, body, response)
	if refusal, ok := errors.AsType[*konsul.APIError](err); ok && refusal.Status == http.StatusBadRequest {
		return owned.Fail(owned.Rejected, "%s", refusal.Message)
	}
	if err != nil {
		return err
	}
	return p.read(ctx)
}
