// Command govet runs the analyzers of `go vet`, and type-checks dependencies from source. `go vet`
// compiles them instead, which takes minutes for Kubernetes' libraries with an empty build cache.
package main

import (
	"golang.org/x/tools/go/analysis/multichecker"
	"golang.org/x/tools/go/analysis/suite/vet"
)

func main() { multichecker.Main(vet.Suite...) }
