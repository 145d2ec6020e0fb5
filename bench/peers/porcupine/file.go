package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"os"

	"github.com/anishathalye/porcupine"
)

// entry is a line of a history in capcheck's format, whose values are integers, pairs of them, or null.
type entry struct {
	Process int
	Type    string
	F       string
	Key     json.Number
	Value   any
}

// mapModel is one map of integers. put sets the key From to the value To, and move copies the value of the key To there.
var mapModel = porcupine.Model{
	Init: func() interface{} { return map[int]int{} },
	Step: func(state, in, out interface{}) (bool, interface{}) {
		current, i, o := state.(map[int]int), in.(*input), out.(*output)
		if i.Kind == "get" {
			return o.Kind == "unknown" || *o.value == current[i.value], current
		}
		next := maps.Clone(current)
		next[i.From] = i.To
		if i.Kind == "move" {
			next[i.From] = current[i.To]
		}
		return true, next
	},
	Equal: func(one, other interface{}) bool { return maps.Equal(one.(map[int]int), other.(map[int]int)) },
}

// checkFile prints the verdict on a file that `capcheck check` can read too.
func checkFile(name, path string) error {
	model, known := map[string]porcupine.Model{"registers": registersModel(), "map": mapModel}[name]
	if !known {
		return fmt.Errorf("unknown model %q; expected registers or map", name)
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	operations, err := readOperations(bufio.NewReaderSize(file, 1<<20))
	if err != nil {
		return err
	}
	if porcupine.CheckOperations(model, operations) {
		fmt.Println("holds")
	} else {
		fmt.Println("violated")
	}
	return nil
}

// readOperations leaves out failed operations. Those of unknown outcome return after all others.
func readOperations(from io.Reader) ([]porcupine.Operation, error) {
	decoder := json.NewDecoder(from)
	open := map[int]porcupine.Operation{}
	var operations []porcupine.Operation
	for position := int64(0); decoder.More(); position++ {
		var e entry
		if err := decoder.Decode(&e); err != nil {
			return nil, err
		}
		operation := open[e.Process]
		switch e.Type {
		case "invoke":
			open[e.Process] = porcupine.Operation{ClientId: e.Process, Input: inputOf(e), Call: position}
		case "ok":
			operation.Output, operation.Return = outputOf(e), position
			operations = append(operations, operation)
		case "info":
			operation.Output, operation.Return = &output{Kind: "unknown"}, math.MaxInt64
			operations = append(operations, operation)
		}
	}
	return operations, nil
}

func inputOf(e entry) *input {
	in := &input{Kind: e.F, Key: string(e.Key)}
	switch value := e.Value.(type) {
	case float64:
		in.value = int(value)
	case []any:
		in.From, in.To = int(value[0].(float64)), int(value[1].(float64))
	}
	return in
}

func outputOf(e entry) *output {
	if e.F == "cas" {
		return &output{Kind: "swapped", Swapped: true}
	}
	out := &output{Kind: "value"}
	if number, isNumber := e.Value.(float64); isNumber {
		value := int(number)
		out.value = &value
	}
	return out
}
