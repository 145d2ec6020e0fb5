// A module of its own, so that the other nodes need no download.
module raft-kv

go 1.27

require (
	go.etcd.io/raft/v3 v3.7.0
	google.golang.org/protobuf v1.36.12
	nodes v0.0.0
)

replace nodes => ../
