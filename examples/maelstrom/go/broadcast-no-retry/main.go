// Workload broadcast, with a bug: a node forwards each message only once, so a partition loses it.
//
//	capcheck maelstrom -w broadcast --bin broadcast-no-retry --nemesis partition
package main

import (
	"slices"
	"sync"

	"nodes/node"
)

func main() {
	var mutex sync.Mutex
	messages := []int{}

	node.Handle("broadcast", func(request struct{ Message int }) (node.Body, error) {
		mutex.Lock()
		defer mutex.Unlock()
		if slices.Contains(messages, request.Message) {
			return nil, nil
		}
		messages = append(messages, request.Message)
		for _, peer := range node.IDs {
			if peer != node.ID {
				node.Send(peer, node.Body{"type": "broadcast", "message": request.Message})
			}
		}
		return nil, nil
	})
	node.Handle("read", func(struct{}) (node.Body, error) {
		mutex.Lock()
		defer mutex.Unlock()
		return node.Body{"messages": messages}, nil
	})
	node.Run()
}
