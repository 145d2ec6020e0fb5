// Workload g-counter on one node, with a bug: add releases the lock between its read and its write, so two goroutines
// can lose an update. Every access holds the lock, so this is not a data race that `go build -race` could report.
//
//	capcheck maelstrom -w g-counter --bin counter-race --node-count 1 --concurrency 4 --rate 100 --time-limit 2
package main

import (
	"sync"

	"nodes/node"
)

var (
	mutex sync.Mutex
	total int
)

func get() int {
	mutex.Lock()
	defer mutex.Unlock()
	return total
}

func set(value int) {
	mutex.Lock()
	defer mutex.Unlock()
	total = value
}

func main() {
	node.Handle("add", func(request struct{ Delta int }) (node.Body, error) {
		set(get() + request.Delta)
		return nil, nil
	})
	node.Handle("read", func(struct{}) (node.Body, error) {
		return node.Body{"value": get()}, nil
	})
	node.Run()
}
