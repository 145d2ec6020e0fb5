// The entry `capcheck`: the stable API. docs/reference/api.md lists it. It loads no runner, no search and no system.

// Tests and their nodes
export { runTest, type TestOptions, type TestResult } from '../report/run/run-test.ts';
export { Refused } from '../definition/clients/client-errors.ts';
export { type DefinedTest, defineTest } from '../definition/tests/define-test.ts';
export { del, get, HttpError, post, put, type RequestOptions } from '../definition/clients/http.ts';
export type { HostContext, LiveHost, Requirement, RoleContext, StartContext } from '../definition/nodes/live-role.ts';
export type { NodeDefinition } from '../definition/nodes/node-definition.ts';
export { command, type CommandOptions } from '../definition/nodes/command.ts';
export { library } from '../definition/nodes/library.ts';
export { node, type NodeOptions } from '../definition/nodes/node.ts';
export { paymentProvider, type PaymentProviderOptions } from '../definition/nodes/payment-provider.ts';
export { maelstromNode, type MaelstromNodeOptions } from '../definition/nodes/maelstrom-node.ts';
export type { ClientContext, OperationMessages, TestDefinition } from '../definition/tests/test-definition.ts';

// Stores
export { etcd } from '../stores/etcd/etcd.ts';
export { galera } from '../stores/galera/galera.ts';
export { kafkaCluster } from '../stores/kafka/kafka.ts';
export type { StoreOptions } from '../stores/command-store.ts';
export { mariadb } from '../stores/mariadb/mariadb.ts';
export { mongodb } from '../stores/mongodb/mongodb.ts';
export { nats } from '../stores/nats/nats.ts';
export { postgres, type PostgresOptions } from '../stores/postgres/postgres.ts';
export { redisCluster } from '../stores/redis-cluster/redis-cluster.ts';
export { redis, type RedisOptions, redisReplica } from '../stores/redis/redis.ts';
export { zookeeper } from '../stores/zookeeper/zookeeper.ts';

// Models and runners
export type { Fault, FaultKind } from '../nemesis/faults/catalogue.ts';
export type { CustomFaultDefinition } from '../nemesis/faults/custom.ts';
export type { Host } from '../simulation/host.ts';
export type { Message, Request } from '../simulation/request.ts';
export type { Task } from '../simulation/task.ts';
export { buildTopology, serverRow } from '../simulation/topology.ts';
export { defineSystem } from '../definition/systems/define-system.ts';
export type { DefinedSystem, PresetDefinition, SystemDefinition } from '../definition/systems/definition.ts';
export type { Plan } from '../definition/plan.ts';
export type { Run, RunOutput } from '../definition/run.ts';
export type { RunContext, Runner, System } from '../definition/systems/system.ts';
export { phasesOf } from '../workloads/client-program.ts';

// Workloads
export { bank } from '../workloads/catalogue/anomalies.ts';
export { workloadNamed, type WorkloadOptions } from '../workloads/catalogue/catalogue.ts';
export { convergent } from '../workloads/catalogue/convergent.ts';
export { healthCheck } from '../workloads/catalogue/health-check.ts';
export { limit, type LimitOptions, type Take } from '../workloads/catalogue/limit.ts';
export { kafka, queue, stream } from '../workloads/catalogue/messaging.ts';
export { counter, lock, set, uniqueIds } from '../workloads/catalogue/objects.ts';
export { type Charge, payments } from '../workloads/catalogue/payments.ts';
export { casRegister, register, sessions, staleness } from '../workloads/catalogue/registers.ts';
export { type Hold, semaphore, type SemaphoreOptions } from '../workloads/catalogue/semaphore.ts';
export { keyValue, listAppend, rwRegister } from '../workloads/catalogue/transactions.ts';
export { defineWorkload, type InputContext, type OperationDefinition } from '../workloads/define-workload.ts';
export type { Completion, PlannedOperation } from '../workloads/planned-operation.ts';
export type { OperationGenerator, Workload } from '../workloads/workload.ts';

// Guarantees, and what a guarantee of your own needs
export { entry, ignoringMisses } from '../checkers/core/operations/accesses.ts';
export { convergence } from '../checkers/convergence/convergence.ts';
export { exactlyOnce } from '../checkers/exactly-once/exactly-once.ts';
export { idempotentReplies } from '../checkers/exactly-once/idempotent-replies.ts';
export type { Guarantee } from '../checkers/core/guarantee.ts';
export { strictSerializability } from '../checkers/isolation/strict-serializability.ts';
export { linearizable } from '../checkers/linearizability/linearizable.ts';
export { linearizableRegisters } from '../checkers/linearizability/linearizable-registers.ts';
export type { Spec } from '../checkers/linearizability/spec.ts';
export { operationsSucceed } from '../checkers/progress/check-progress.ts';
export { timelyRecovery } from '../checkers/recovery/timely-recovery.ts';
export { boundedStaleness } from '../checkers/staleness/check-staleness.ts';
export { visibility } from '../checkers/staleness/stale-reads.ts';
export { externalConsistency } from '../checkers/timestamps/external-consistency.ts';
export { type Anomaly, type Verdict, type VerdictKind, verdictOf } from '../checkers/core/verdict.ts';
export { invariant, type InvariantOptions } from '../definition/invariants/invariant.ts';
export type {
  InvariantContext,
  PerformedOperation,
  RecordedEffect,
} from '../definition/invariants/invariant-context.ts';
export { linearizableModel, type ModelDefinition } from '../definition/model/linearizable-model.ts';
export { cite, sentence } from '../history/text/sentence.ts';

// Histories, and checks of them
export { checkConvergence } from '../checkers/convergence/convergence.ts';
export { checkIsolation, type IsolationOptions } from '../checkers/isolation/check-isolation.ts';
export {
  checkLinearizability,
  type LinearizabilityOptions,
} from '../checkers/linearizability/check-linearizability.ts';
export { createMonitor } from '../checkers/core/online/create-monitor.ts';
export type { Monitor } from '../checkers/core/online/monitor.ts';
export { checkStaleness } from '../checkers/staleness/check-staleness.ts';
export { assertHolds, ViolationError } from '../checkers/core/claims/assert-holds.ts';
export { HistoryError } from '../history/history-error.ts';
export type { History, Invocation } from '../history/history.ts';
export type { Operation } from '../history/operation.generated.ts';
export { historyFrom, type OperationRecord, readHistory } from '../history/read.ts';
export { writeHistory } from '../history/write.ts';
export {
  type Recorded,
  type RecordedCall,
  type RecordedClient,
  type Recorder,
  recorder,
} from '../definition/clients/recorder.ts';
