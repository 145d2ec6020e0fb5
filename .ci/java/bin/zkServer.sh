#!/bin/sh
# Stands in for the program of that name in ZooKeeper's own distribution: zkServer.sh start-foreground CONFIG
exec java $SERVER_JVMFLAGS -cp "$(dirname "$(readlink -f "$0")")/../libs/*" org.apache.zookeeper.server.quorum.QuorumPeerMain "$2"
