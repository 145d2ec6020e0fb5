// Workload broadcast. Each node gossips a message to each peer until that peer acknowledges it, so messages survive
// partitions and loss. Nothing is stored on disk.
//
//	capcheck maelstrom -w broadcast --bin broadcast --nemesis network
package main

import (
	"context"
	"sync"
	"time"

	"nodes/node"
)

var (
	mutex    sync.Mutex
	seen     = map[int]bool{}
	messages = []int{} // In the order in which this node has learned them.
)

func learn(values ...int) {
	mutex.Lock()
	defer mutex.Unlock()
	for _, value := range values {
		if !seen[value] {
			seen[value] = true
			messages = append(messages, value)
		}
	}
}

func messagesFrom(index int) []int {
	mutex.Lock()
	defer mutex.Unlock()
	return messages[index:]
}

func gossip(peer string) {
	acknowledged := 0
	for range time.Tick(200 * time.Millisecond) {
		batch := messagesFrom(acknowledged)
		if len(batch) == 0 {
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		if _, err := node.Call[struct{}](ctx, peer, node.Body{"type": "gossip", "messages": batch}); err == nil {
			acknowledged += len(batch)
		}
		cancel()
	}
}

func main() {
	node.Handle("init", func(struct{}) (node.Body, error) {
		for _, peer := range node.IDs {
			if peer != node.ID {
				go gossip(peer)
			}
		}
		return nil, nil
	})
	node.Handle("broadcast", func(request struct{ Message int }) (node.Body, error) {
		learn(request.Message)
		return nil, nil
	})
	node.Handle("gossip", func(request struct{ Messages []int }) (node.Body, error) {
		learn(request.Messages...)
		return nil, nil
	})
	node.Handle("read", func(struct{}) (node.Body, error) {
		return node.Body{"messages": messagesFrom(0)}, nil
	})
	node.Run()
}
