// Reads history.jsonl (docs/reference/chaos-results.md) on standard input and prints Porcupine's
// verdict for each key as a JSON object. The model shares nothing with sim/checkers.
package main

import (
	"encoding/json"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

type operation struct {
	Op, Key, Outcome string
	Value, Expected  *string
	Invoked          int64 `json:"invoked_ns"`
	Returned         int64 `json:"returned_ns"`
}

// The zero value is a missing key.
type register struct {
	exists bool
	value  string
}

func holding(value *string) register {
	if value == nil {
		return register{}
	}
	return register{true, *value}
}

func step(state, input, _ interface{}) (bool, interface{}) {
	op := input.(operation)
	switch op.Op {
	case "read":
		return state == holding(op.Value), state
	case "cas":
		if state != holding(op.Expected) {
			return op.Outcome != "ok", state
		}
		return op.Outcome != "failed", holding(op.Value)
	}
	return true, holding(op.Value)
}

func main() {
	keys := map[string][]porcupine.Operation{}
	for decoder := json.NewDecoder(os.Stdin); decoder.More(); {
		var op operation
		if err := decoder.Decode(&op); err != nil {
			log.Fatal(err)
		}
		if op.Outcome == "not-sent" || (op.Outcome == "unknown" && op.Op == "read") {
			continue
		}
		// A write that takes effect after everything else is the same as one that never does.
		if op.Outcome == "unknown" {
			op.Returned = math.MaxInt64
		}
		keys[op.Key] = append(keys[op.Key], porcupine.Operation{Input: op, Call: op.Invoked, Return: op.Returned})
	}
	model := porcupine.Model{Init: func() interface{} { return register{} }, Step: step}
	names := map[porcupine.CheckResult]string{porcupine.Ok: "yes", porcupine.Illegal: "no", porcupine.Unknown: "undecided"}
	verdicts := map[string]string{}
	for key, operations := range keys {
		verdicts[key] = names[porcupine.CheckOperationsTimeout(model, operations, 2*time.Second)]
	}
	if err := json.NewEncoder(os.Stdout).Encode(verdicts); err != nil {
		log.Fatal(err)
	}
}
