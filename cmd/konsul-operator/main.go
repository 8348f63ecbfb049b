// Command konsul-operator runs Konsul on Kubernetes. See docs/guides/kubernetes.md.
package main

import (
	"crypto/tls"
	"errors"
	"flag"
	"log/slog"
	"os"
	"strings"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/access"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
	"konsul.io/cmd/konsul-operator/internal/catalogsync"
	"konsul.io/cmd/konsul-operator/internal/cluster"
	"konsul.io/cmd/konsul-operator/internal/gatewayapi"
	"konsul.io/cmd/konsul-operator/internal/inject"
	"konsul.io/cmd/konsul-operator/internal/resources"
)

var (
	name      = flag.String("name", "konsul-operator", "Name of the operator's Lease, Service and webhook objects.")
	namespace = flag.String("namespace", "", "Namespace of the operator. Required.")
	managed   = flag.String("cluster-namespaces", "konsul", "Comma-separated namespaces whose KonsulClusters may inject pods.")
	allPods   = flag.Bool("list-all-pods", true, "List pods across all namespaces; if false, in each admitted namespace.")
	port      = flag.Int("webhook-port", webhook.DefaultPort, "Port of the injection webhook.")
	redirect  = flag.Bool("transparent-proxy", false, "Make injected proxies transparent by default.")
	consul    = flag.Bool("consul-resources", false, "Reconcile the custom resources of consul-k8s, and inject the pods annotated for it.")
	gateways  = flag.String("gateway-namespaces", "", "Comma-separated namespaces whose Gateways to run.")
)

func main() {
	flag.Parse()
	logger := logr.FromSlogHandler(slog.NewJSONHandler(os.Stderr, nil))
	ctrl.SetLogger(logger)
	klog.SetLogger(logger)
	if err := run(); err != nil {
		logger.Error(err, "operator failed")
		os.Exit(1)
	}
}

// injectedPods selects the pods to cache. A variable names their namespaces, because the chart also has to
// start an older image, which would refuse a flag.
func injectedPods() cache.ByObject {
	pods := cache.ByObject{Label: labels.Set{agentpod.WatchedLabel: "true"}.AsSelector(), Transform: cache.TransformStripManagedFields()}
	if namespaces := strings.Fields(os.Getenv("POD_NAMESPACES")); len(namespaces) > 0 {
		pods.Namespaces = map[string]cache.Config{}
		for _, each := range namespaces {
			pods.Namespaces[each] = cache.Config{}
		}
	}
	return pods
}

func run() error {
	if *namespace == "" {
		return errors.New("-namespace is required")
	}
	if err := v1alpha1.AddToScheme(scheme.Scheme); err != nil {
		return err
	}
	config, err := ctrl.GetConfig()
	if err != nil {
		return err
	}
	live, err := client.New(config, client.Options{})
	if err != nil {
		return err
	}
	certificate := &inject.Certificate{Kube: live, Namespace: *namespace, Name: *name}
	mgr, err := ctrl.NewManager(config, ctrl.Options{
		Cache: cache.Options{ByObject: map[client.Object]cache.ByObject{&corev1.Pod{}: injectedPods()}},
		WebhookServer: webhook.NewServer(webhook.Options{
			Port:    *port,
			TLSOpts: []func(*tls.Config){func(c *tls.Config) { c.GetCertificate = certificate.Get }},
		}),
		HealthProbeBindAddress:        ":8081",
		LeaderElection:                true,
		LeaderElectionID:              *name,
		LeaderElectionNamespace:       *namespace,
		LeaderElectionReleaseOnCancel: true,
	})
	if err != nil {
		return err
	}
	ctx := ctrl.SetupSignalHandler()
	clients := access.New(mgr.GetClient(), mgr.GetAPIReader())
	pods := inject.Handler{Cached: mgr.GetClient(), Live: live, Namespaces: strings.Split(*managed, ","), Transparent: *redirect, Consul: *consul}
	mgr.GetWebhookServer().Register("/inject", &webhook.Admission{Handler: pods})
	if *consul {
		if err := resources.SetupConsul(mgr, live, clients, pods); err != nil {
			return err
		}
	}
	if *gateways != "" {
		options := gatewayapi.Options{Namespaces: strings.Split(*gateways, ","), Pods: pods}
		if err := gatewayapi.Setup(ctx, mgr, live, clients, options); err != nil {
			return err
		}
	}
	if err := cluster.Setup(mgr, live, clients, *allPods); err != nil {
		return err
	}

	if err := errors.Join(resources.Setup(mgr, clients), catalogsync.Setup(ctx, mgr, clients)); err != nil {
		return err
	}

	if err := errors.Join(
		mgr.Add(certificate),
		mgr.AddHealthzCheck("ping", healthz.Ping),
		mgr.AddReadyzCheck("certificate", certificate.Ready),
	); err != nil {
		return err
	}
	return mgr.Start(ctx)
}
