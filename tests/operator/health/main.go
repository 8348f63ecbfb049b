// Command health reads a JSON array of Kubernetes objects and prints, for each, the status that
// Flux computes with kstatus and the health that Argo CD computes with the script in the
// ConfigMap named by its argument. It is a module of its own, so the operator links neither.
package main

import (
	"encoding/json"
	"log"
	"os"

	lua "github.com/yuin/gopher-lua"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/yaml"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func toLua(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch value := value.(type) {
	case string:
		return lua.LString(value)
	case bool:
		return lua.LBool(value)
	case int64:
		return lua.LNumber(value)
	case []any:
		for _, item := range value {
			table.Append(toLua(state, item))
		}
	case map[string]any:
		for key, item := range value {
			table.RawSetString(key, toLua(state, item))
		}
	default:
		return lua.LNil
	}
	return table
}

// argoHealth runs script without the string and other libraries, as Argo CD does by default.
func argoHealth(script string, object map[string]any) (health, message string) {
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	for name, open := range map[string]lua.LGFunction{lua.BaseLibName: lua.OpenBase, lua.TabLibName: lua.OpenTable} {
		check(state.CallByParam(lua.P{Fn: state.NewFunction(open), Protect: true}, lua.LString(name)))
	}
	state.SetGlobal("obj", toLua(state, object))
	check(state.DoString(script))
	result := state.Get(-1).(*lua.LTable)
	return result.RawGetString("status").String(), result.RawGetString("message").String()
}

func main() {
	text, err := os.ReadFile(os.Args[1])
	check(err)
	var configMap struct{ Data map[string]string }
	check(yaml.Unmarshal(text, &configMap))
	var customizations map[string]map[string]string
	check(yaml.Unmarshal([]byte(configMap.Data["resource.customizations"]), &customizations))

	var objects []*unstructured.Unstructured
	check(json.NewDecoder(os.Stdin).Decode(&objects))
	var results [][3]string
	for _, object := range objects {
		flux, err := status.Compute(object)
		check(err)
		health, message := argoHealth(customizations[object.GroupVersionKind().Group+"/*"]["health.lua"], object.Object)
		results = append(results, [3]string{flux.Status.String(), health, message})
	}
	check(json.NewEncoder(os.Stdout).Encode(results))
}
