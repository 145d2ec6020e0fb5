#!/bin/sh
# Stands in for the program of that name in Kafka's own distribution: kafka-server-start.sh CONFIG
exec java $KAFKA_HEAP_OPTS $KAFKA_JVM_PERFORMANCE_OPTS -cp "$(dirname "$(readlink -f "$0")")/../libs/*" kafka.Kafka "$1"
