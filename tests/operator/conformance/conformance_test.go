// Package conformance runs the tests of the Kubernetes Gateway API. See ../test_gateway_conformance.py.
package conformance

import (
	"io/fs"
	"os"
	"testing"

	suite "sigs.k8s.io/gateway-api/conformance"
)

// The file base.yaml of the working directory replaces the suite's base manifests.
func TestConformance(t *testing.T) {
	options := suite.DefaultOptions(t)
	options.ManifestFS = append([]fs.FS{os.DirFS(".")}, options.ManifestFS...)
	options.BaseManifests = "base.yaml"
	suite.RunConformanceWithOptions(t, options)
}
