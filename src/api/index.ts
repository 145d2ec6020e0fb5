// The `capcheck` entry point, documented in docs/reference/api.md. It is stable, except where a docstring says
// `@experimental`. It doesn't load any runner, search or system.

// Tests and their nodes
export { runTest, type TestOptions, type TestResult } from '../actions/run/run-test.ts';
export { Refused } from '../services/definition/clients/client-errors.ts';
export { type Timestamped, type Timestamps, withTimestamps } from '../services/definition/clients/timestamps.ts';
export { defineFault } from '../services/definition/tests/define-fault.ts';
export { type DefinedTest, defineTest } from '../services/definition/tests/define-test.ts';
export {
  http,
  type Http,
  type HttpClient,
  type HttpClientOptions,
  type HttpMethods,
} from '../services/definition/clients/http/http.ts';
export { HttpError } from '../services/definition/clients/http/send.ts';
export type { FormFields, HttpHeaders, RequestOptions } from '../services/definition/clients/http/send.ts';
export type {
  Argv,
  DefinedFault,
  FaultContext,
  FaultOptions,
  HostContext,
  LiveHost,
  Requirement,
  RoleContext,
  RoleHooks,
  StartContext,
} from '../services/definition/nodes/live-role.ts';
export type { LibraryNode, NodeDefinition } from '../services/definition/nodes/node-definition.ts';
export { command, type CommandOptions } from '../services/definition/nodes/command.ts';
export { library } from '../services/definition/nodes/library.ts';
export type { MigrationOptions } from '../services/definition/nodes/migrations.ts';
export { node, type NodeOptions } from '../services/definition/nodes/node.ts';
export { paymentProvider, type PaymentProviderOptions } from '../services/definition/nodes/payment-provider.ts';
export { maelstromNode, type MaelstromNodeOptions } from '../services/definition/nodes/maelstrom-node.ts';
export type { Secrets } from '../definition/secrets/secrets.ts';
export type {
  CapRoles,
  ClientContext,
  OpenReplica,
  ReplicaContext,
  ReplicaFunctions,
  ClientFunctions,
  GuaranteeFactories,
  LiveSettings,
  MachineSettings,
  MaelstromSettings,
  OperationMessages,
  SetupContext,
  TestDefinition,
} from '../services/definition/tests/test-definition.ts';

// Stores
export { etcd } from '../services/stores/etcd/etcd.ts';
export { galera } from '../services/stores/galera/galera.ts';
export { kafkaCluster } from '../services/stores/kafka/kafka.ts';
export type { ServerSettings, StoreOptions } from '../services/stores/command-store.ts';
export { mariadb, type MariadbOptions } from '../services/stores/mariadb/mariadb.ts';
export { mongodb } from '../services/stores/mongodb/mongodb.ts';
export { nats } from '../services/stores/nats/nats.ts';
export { postgres, type PostgresOptions } from '../services/stores/postgres/postgres.ts';
export { redisCluster } from '../services/stores/redis-cluster/redis-cluster.ts';
export { redis, type RedisOptions, redisReplica } from '../services/stores/redis/redis.ts';
export { zookeeper } from '../services/stores/zookeeper/zookeeper.ts';

// Database clients
export * as clients from './clients.ts';
export type { ConnectionOptions, DatabaseClient } from '../services/stores/clients/database-client.ts';
export type { ListClient, ListOptions, ListSession } from '../services/stores/clients/lists.ts';
export type { RegisterClient, RegisterReplica, RegisterSession } from '../services/stores/clients/registers.ts';
export type { SqlListOptions, SqlOptions } from '../services/stores/clients/sql.ts';
export type { EtcdClientOptions } from '../services/stores/etcd/client.ts';
export type { ZookeeperClientOptions } from '../services/stores/zookeeper/client.ts';

// Models and runners
export type { FaultName } from '../nemesis/fault-names.ts';
export type { Fault, FaultKind } from '../nemesis/faults/catalogue.ts';
export type { CustomFaultDefinition } from '../nemesis/faults/custom.ts';
export type { Host } from '../simulation/host.ts';
export type { HostTimer } from '../simulation/host-timer.ts';
export type { Program } from '../simulation/node.ts';
export type { Handlers, Message, Request } from '../simulation/request.ts';
export type { Task } from '../simulation/task.ts';
export type { Client } from '../workloads/client-program.ts';
export { buildTopology, type ClientPlacement, serverRow } from '../simulation/topology.ts';
export { defineSystem } from '../definition/systems/define-system.ts';
export type {
  ClaimDefinition,
  DefinedSystem,
  NodeContext,
  SystemDefinition,
  VariantDefinition,
} from '../definition/systems/definition.ts';
export type { Plan, RecordedOptions, Settings } from '../definition/plan.ts';
export type { Run, RunOptions, RunOutput, SimulateOptions } from '../definition/run.ts';
export type { RunContext, Runner, System } from '../definition/systems/system.ts';
export type { PresetDefinition } from '../nemesis/preset.ts';
export { type PhaseLengths, phasesOf } from '../simulation/phases.ts';

// Workloads
export * as workloads from './workloads.ts';
export type { BankWorkloadOptions, LevelOptions, Transfer } from '../workloads/catalogue/anomalies.ts';
export type { AtomicOptions } from '../services/atomicity/workload.ts';
export type { JobQueue, JobTable } from '../services/atomicity/queues/job-queue.ts';
export type {
  Accepted,
  AcceptedDifference,
  Baseline,
  DifferenceKind,
  KnownDifference,
} from '../services/atomicity/checker/accept.ts';
export type { PaddingOptions, StoredValue } from '../workloads/padding.ts';
export type { WorkloadOptions } from '../workloads/catalogue/catalogue.ts';
export type { ConvergentCalls, ConvergentOptions } from '../workloads/catalogue/convergent.ts';
export type { LimitOptions, Take } from '../workloads/catalogue/limit.ts';
export type {
  KafkaCalls,
  KafkaOptions,
  KafkaRecord,
  QueueCalls,
  QueueOptions,
  StreamCalls,
} from '../workloads/catalogue/messaging.ts';
export type { CounterOptions, SetCalls, SetOptions } from '../workloads/catalogue/objects.ts';
export type { Charge, PaymentCalls, PaymentsOptions } from '../workloads/catalogue/payments.ts';
export type {
  CasRegisterCalls,
  Keyed,
  RegisterCalls,
  RegisterOptions,
  ReplicaReadOptions,
  SessionsOptions,
  StalenessWorkloadOptions,
} from '../workloads/catalogue/registers.ts';
export type { Reentry } from '../checkers/leases/lease-spec.ts';
export type { MonotonicOptions } from '../workloads/catalogue/monotonic.ts';
export type { FinalReadOptions } from '../checkers/core/operations/final-reads.ts';
export type { LeasedLockOptions } from '../workloads/catalogue/leased-lock.ts';
export type { Hold, SemaphoreOptions } from '../workloads/catalogue/semaphore.ts';
export type {
  ListAppendCalls,
  ReadStep,
  TransactionCalls,
  TransactionOptions,
  WriteStep,
} from '../workloads/catalogue/transactions.ts';
export type { Attempt, InputContext, OperationDefinition, UntilContext } from '../workloads/computed-inputs.ts';
export { defineWorkload } from '../workloads/define-workload.ts';
export type { Completion, PlannedOperation } from '../workloads/planned-operation.ts';
export type { FinalShare, OperationGenerator, Workload } from '../workloads/workload.ts';
export type { AtomicContext } from '../services/atomicity/workload.ts';

// Guarantees, and what a guarantee of your own needs
export { entry, ignoringMisses, type KeyOperations } from '../checkers/core/operations/accesses.ts';
export {
  type ConflictRule,
  convergedValues,
  type ConvergedValuesOptions,
} from '../checkers/convergence/converged-values.ts';
export { convergence, type ConvergenceOptions, type ReplicaOptions } from '../checkers/convergence/convergence.ts';
export { exactlyOnce } from '../checkers/exactly-once/exactly-once.ts';
export { type IdempotencyOptions, idempotentReplies } from '../checkers/exactly-once/idempotent-replies.ts';
export type { Guarantee } from '../checkers/core/guarantee.ts';
export { strictSerializability } from '../checkers/isolation/strict-serializability.ts';
export { linearizable, type LinearizableOptions } from '../checkers/linearizability/linearizable.ts';
export { linearizableRegisters, type RegisterNames } from '../checkers/linearizability/linearizable-registers.ts';
export type { Spec } from '../checkers/linearizability/spec.ts';
export { operationsSucceed, type SuccessOptions } from '../checkers/progress/check-progress.ts';
export { liveness } from '../checkers/recovery/liveness.ts';
export { type RecoveryOptions, timelyRecovery } from '../checkers/recovery/timely-recovery.ts';
export { boundedStaleness, type StalenessOptions } from '../checkers/staleness/check-staleness.ts';
export { type StalenessBound, type VersionOptions, visibility } from '../checkers/staleness/stale-reads.ts';
export { externalConsistency, type TimestampedNames } from '../checkers/timestamps/external-consistency.ts';
export { withAssumptions } from '../checkers/core/assumptions.ts';
export { publicAssume as assume } from '../checkers/core/public-assume.ts';
export { type Anomaly, type Assumption, type Verdict, type VerdictKind, verdictOf } from '../checkers/core/verdict.ts';
export { invariant } from '../services/definition/invariants/invariant.ts';
export type {
  InvariantContext,
  InvariantOptions,
  PerformedOperation,
  RecordedEffect,
} from '../services/definition/invariants/invariant-context.ts';
export { linearizableModel, type ModelDefinition } from '../services/definition/model/linearizable-model.ts';
export { noLogLine, type NoLogLineOptions } from '../services/definition/servers/no-log-line.ts';
export type { ExpectedExit, ServerOptions } from '../services/definition/servers/server-options.ts';
export { cite, sentence } from '../history/text/sentence.ts';

// Histories and their checkers
export { checkConvergence } from '../checkers/convergence/convergence.ts';
export { checkIsolation, type IsolationOptions } from '../checkers/isolation/check-isolation.ts';
export {
  checkLinearizability,
  type LinearizabilityOptions,
} from '../checkers/linearizability/check-linearizability.ts';
export { createMonitor, type Monitor } from '../checkers/core/online/monitor.ts';
export { checkStaleness } from '../checkers/staleness/check-staleness.ts';
export { assertHolds, ViolationError } from '../checkers/core/claims/assert-holds.ts';
export { HistoryError } from '../history/history-error.ts';
export type { History, Invocation, PairingOptions } from '../history/history.ts';
export type { Operation } from '../history/operation.generated.ts';
export { historyFrom, type OperationRecord, readHistory } from '../history/read.ts';
export { writeHistory } from '../history/write.ts';
export {
  type Recorded,
  type RecordedCall,
  type RecordedClient,
  type Recorder,
  recorder,
} from '../services/definition/clients/recorder.ts';

// Other option types
export type { ExpectedVerdict } from '../checkers/core/verdict.ts';
export type { ExactlyOnceOptions } from '../checkers/exactly-once/options.ts';
export type { IsolationLevel } from '../checkers/isolation/level.ts';
export type { TransactionCheckOptions } from '../checkers/isolation/transaction-guarantee.ts';
export type { BudgetOptions } from '../checkers/linearizability/budgets.ts';
export type { RejectionOptions } from '../checkers/linearizability/rejections.ts';
export type { SpecName } from '../checkers/linearizability/specs/catalogue.ts';
export type { ProgressOptions } from '../checkers/progress/fault-windows.ts';
export type { SessionGuarantee } from '../checkers/sessions/check-session-guarantees.ts';
export type { Capabilities } from '../definition/systems/capabilities.ts';
export type { TestGuarantee } from '../services/definition/tests/call-types.ts';
export type { TimeUnit } from '../history/mapping/clock.ts';
export type { Format } from '../history/formats/format.ts';
export type { ReadOptions } from '../history/input.ts';
export type { FaultModel, OutsideFault, TestFaultLimits } from '../nemesis/fault-model.ts';
export type { PartitionShape } from '../nemesis/partition-shapes.ts';
export type { PresetName } from '../nemesis/preset.ts';
export type { RunDocument } from '../report/reporters/json.ts';
export type { NoOptions } from '../support/options.ts';
export type { KeyOptions } from '../workloads/rotating-keys.ts';
