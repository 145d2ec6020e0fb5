// The entry `capcheck/unstable/checkers`: the general checkers and guarantees, and the toolkit for writing others.
export { partitionPoint } from '../../support/binary-search.ts';
export { assertHolds, ViolationError } from '../../checkers/core/claims/assert-holds.ts';
export { checkClaim } from '../../checkers/core/claims/check-claim.ts';
export type {
  GuaranteeResult,
  ClaimResult,
  AvailabilityCost,
  TradeoffMeasure,
} from '../../checkers/core/claims/claim-result.ts';
export type { Claim } from '../../definition/systems/claim.ts';
export type { FaultModel } from '../../nemesis/fault-model.ts';
export type { CapChoice } from '../../checkers/core/claims/history-claim.ts';
export type { StatedCap } from '../../checkers/core/claims/normalize-claim.ts';
export { canonicalText, identityOf, sameValue } from '../../history/canonical.ts';
export { HistoryError } from '../../history/history-error.ts';
export { type EffectName, hasEffect, hasOnlyEffects } from '../../history/fault-effects.ts';
export { History, type Invocation } from '../../history/history.ts';
export type { Operation } from '../../history/operation.generated.ts';
export { countOf, durationText, listText, stampText } from '../../history/text/plain-text.ts';
export type { Part } from '../../history/text/part.ts';
export { cite, type Sentence, sentence, sentenceOf } from '../../history/text/sentence.ts';
export { type Fields, found, isFields, phrase, plainValue, shown, type Units } from '../../history/text/values.ts';
export type {
  IsCited,
  ObservationDeclaration,
  OperationDeclaration,
  RequestContext,
  Vocabulary,
} from '../../history/text/vocabulary.ts';
export type { Needs } from '../../history/needs.ts';
export {
  type Access,
  type Entry,
  entry,
  type EntryAccessor,
  ignoringMisses,
  type KeyOperations,
  readAccesses,
} from '../../checkers/core/operations/accesses.ts';
export {
  dependenciesSuffice,
  type Limitation,
  majorityServes,
  type Situation,
} from '../../checkers/availability/majority-serves.ts';
export { areLinked } from '../../checkers/availability/stable-periods.ts';
export { minorityRefuses } from '../../checkers/availability/minority-refuses.ts';
export { regionalAvailability } from '../../checkers/availability/regional-availability.ts';
export { timelyEvacuation } from '../../checkers/availability/timely-evacuation.ts';
export {
  AVAILABLE_READS,
  TOTAL_AVAILABILITY,
  totalAvailabilityWhere,
} from '../../checkers/availability/total-availability.ts';
export { checkBank, type BankOptions } from '../../checkers/bank/check-bank.ts';
export { checkCausalReverse } from '../../checkers/causal-reverse/check-causal-reverse.ts';
export { Cluster, serversInReach } from '../../checkers/core/cluster/cluster.ts';
export { readCore } from '../../checkers/core/cluster/core.ts';
export {
  affects,
  disruptionsBetween,
  disruptionsDuring,
  faultsWith,
  isUndisturbed,
} from '../../checkers/core/cluster/fault-spans.ts';
export {
  CLIENT_TOLERANCE,
  type FaultState,
  type Impairment,
  isTolerable,
  statesDuring,
} from '../../checkers/core/cluster/fault-states.ts';
export { finalInvocations, finalPhaseStart, firstDisruption } from '../../checkers/core/cluster/phases.ts';
export { reachesCore } from '../../checkers/core/cluster/in-core.ts';
export { clientOf, plannedSetting, readTopology, serversNear } from '../../checkers/core/cluster/topology.ts';
export { type CommitNames, noLostCommit } from '../../checkers/commits/no-lost-commit.ts';
export { counterBounds } from '../../checkers/counter/check-counter.ts';
export { Findings, isInvocation, withEvidence } from '../../checkers/core/findings.ts';
export { convergedValues, type ConvergedValuesOptions } from '../../checkers/convergence/converged-values.ts';
export { checkConvergence, convergence, type ConvergenceOptions } from '../../checkers/convergence/convergence.ts';
export { compareCopies, type Copy, finalObservations, sourceOf, unordered } from '../../checkers/convergence/copies.ts';
export { compareEffects, type EffectCounts } from '../../checkers/exactly-once/compare-effects.ts';
export type { Attempt, Effects } from '../../checkers/exactly-once/effects.ts';
export { exactlyOnce } from '../../checkers/exactly-once/exactly-once.ts';
export { type IdempotencyOptions, idempotentReplies } from '../../checkers/exactly-once/idempotent-replies.ts';
export type { ExactlyOnceOptions } from '../../checkers/exactly-once/options.ts';
export { paymentGuarantees } from '../../checkers/payments/payment-guarantees.ts';
export {
  arrayOf,
  fieldsOf,
  invalidValue,
  microsOf,
  oneOf,
  pairOf,
  readFields,
  resultOf,
  type Shaped,
  siblingsOf,
} from '../../checkers/core/operations/values.ts';
export type { Guarantee, Measure, Tradeoff } from '../../checkers/core/guarantee.ts';
export { add, type Integer } from '../../checkers/core/operations/integer.ts';
export { checkIsolation, type IsolationOptions } from '../../checkers/isolation/check-isolation.ts';
export { strictSerializability } from '../../checkers/isolation/strict-serializability.ts';
export { LEASE_DISJOINTNESS } from '../../checkers/leases/lease-disjointness.ts';
export {
  checkLinearizability,
  type LinearizabilityOptions,
} from '../../checkers/linearizability/check-linearizability.ts';
export { linearizable } from '../../checkers/linearizability/linearizable.ts';
export {
  linearizableRegions,
  linearizableRegisters,
  type RegisterNames,
} from '../../checkers/linearizability/linearizable-registers.ts';
export {
  checkWithPorcupine,
  type PorcupineOptions,
  type SecondOpinion,
} from '../../checkers/linearizability/second-opinion.ts';
export type {
  Call,
  RejectionCondition,
  InitialStates,
  Monotone,
  Quantity,
  SeparateValues,
  Spec,
} from '../../checkers/linearizability/spec.ts';
export { logGuarantees } from '../../checkers/log/guarantees.ts';
export { Log, type LogDialect } from '../../checkers/log/log.ts';
export { PartitionHistory, type ReportedOffset } from '../../checkers/log/partition-history.ts';
export { stepsOf } from '../../checkers/log/steps.ts';
export { checkLongFork } from '../../checkers/long-fork/check-long-fork.ts';
export { createMonitor, type Monitor } from '../../checkers/core/online/monitor.ts';
export { noPhantomValues } from '../../checkers/phantoms/no-phantom-values.ts';
export {
  acknowledgedAt,
  countPreceding,
  endOf,
  isAcknowledgedBefore,
  mayPrecede,
} from '../../checkers/core/operations/precedence.ts';
export { checkPredicateG2 } from '../../checkers/predicate-g2/check-predicate-g2.ts';
export { operationsSucceed, type SuccessOptions } from '../../checkers/progress/check-progress.ts';
export type { ProgressOptions } from '../../checkers/progress/fault-windows.ts';
export { measureProgress, type Progress } from '../../checkers/progress/measure-progress.ts';
export { drainedQueues } from '../../checkers/recovery/drained-queues.ts';
export { DEGRADED_ANSWERS, goodputRecovery } from '../../checkers/recovery/goodput-recovery.ts';
export { LIVENESS } from '../../checkers/recovery/liveness.ts';
export { type RecoveryOptions, timelyRecovery } from '../../checkers/recovery/timely-recovery.ts';
export { checkSessionGuarantees, sessionAnomalies } from '../../checkers/sessions/check-session-guarantees.ts';
export type { CallShape, Shape, Signatures } from '../../checkers/core/operations/signatures.ts';
export { SET_FULL } from '../../checkers/set-full/check-set-full.ts';
export {
  boundedStaleness,
  checkStaleness,
  type StalenessOptions,
  staleReads,
} from '../../checkers/staleness/check-staleness.ts';
export { findStaleReads, type VersionOptions, visibility } from '../../checkers/staleness/stale-reads.ts';
export {
  checkExternalConsistency,
  checkTimestamps,
  type ExternalConsistencyOptions,
  type TimestampOptions,
} from '../../checkers/timestamps/check-timestamps.ts';
export { externalConsistency, type TimestampedNames } from '../../checkers/timestamps/external-consistency.ts';
export { TimestampMonitor } from '../../checkers/timestamps/timestamp-monitor.ts';
export {
  type RateLimit,
  replayTokenBucket,
  type TokenBounds,
  type TokenRequest,
} from '../../checkers/rate-limits/token-bucket.ts';
export { totalQueue } from '../../checkers/total-queue/check-total-queue.ts';
export { UNIQUE_IDS } from '../../checkers/unique-ids/check-unique-ids.ts';
export {
  type Anomaly,
  type Exercised,
  type Holds,
  type Unknown,
  type Vacuous,
  type Verdict,
  type VerdictKind,
  verdictOf,
  type Violated,
} from '../../checkers/core/verdict.ts';
