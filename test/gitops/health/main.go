// Judges a Kubernetes object as deployment tools do: `health SCRIPT < object.json`. It prints the result of the kstatus library,
// in the version of Helm 4.2, and that of SCRIPT, a health check for Argo CD, in the interpreter of Argo CD 3.6.
package main

import (
	"encoding/json"
	"io"
	"log"
	"os"

	"github.com/fluxcd/cli-utils/pkg/kstatus/status"
	lua "github.com/yuin/gopher-lua"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

type result struct {
	Status  string `json:"status"`
	Message string `json:"message"`
}

func main() {
	text, err := io.ReadAll(os.Stdin)
	check(err)
	var object unstructured.Unstructured
	check(object.UnmarshalJSON(text))
	computed, err := status.Compute(&object)
	check(err)
	check(json.NewEncoder(os.Stdout).Encode(map[string]result{
		"kstatus": {string(computed.Status), computed.Message},
		"argo":    runScript(os.Args[1], object.Object),
	}))
}

// Argo CD gives a script these two libraries, `package` and a part of `os`. It has no `string`.
func runScript(script string, object map[string]any) result {
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	lua.OpenBase(state)
	lua.OpenTable(state)
	state.SetGlobal("obj", toLua(state, object))
	check(state.DoString(script))
	health := state.Get(-1)
	return result{state.GetField(health, "status").String(), state.GetField(health, "message").String()}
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
	case float64:
		return lua.LNumber(value)
	case []any:
		for _, item := range value {
			table.Append(toLua(state, item))
		}
	case map[string]any:
		for key, field := range value {
			table.RawSetString(key, toLua(state, field))
		}
	default:
		return lua.LNil
	}
	return table
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
