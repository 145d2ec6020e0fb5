// The entry for tests of unmodified services. See docs/tutorials/services.md.
export { Refused } from '../live/client-errors.ts';
export type { HostContext, LiveHost, Requirement, RoleContext, StartContext } from '../live/live-role.ts';
export { convergent } from '../workloads/catalogue/convergent.ts';
export { queue } from '../workloads/catalogue/messaging.ts';
export { counter, lock, set, uniqueIds } from '../workloads/catalogue/objects.ts';
export { payments } from '../workloads/catalogue/payments.ts';
export { casRegister, register } from '../workloads/catalogue/registers.ts';
export type { Workload } from '../workloads/workload.ts';
export { command, type CommandOptions } from './command.ts';
export { defineTest, type ServiceTest } from './harness/define-test.ts';
export { healthCheck } from './harness/health-check.ts';
export { del, get, HttpError, post, put, type RequestOptions } from './harness/http.ts';
export { type ClientContext, DEFAULT_FAULTS, type TestDefinition } from './harness/test-definition.ts';
export type { NodeDefinition } from './node-definition.ts';
export { node } from './node.ts';
export { postgres, type PostgresOptions } from './stores/postgres.ts';
export { redis, type RedisOptions, redisReplica } from './stores/redis.ts';
