// The `workloads` namespace of the `capcheck` entry point.
export { bank, causalReverse, g2, longFork } from '../workloads/catalogue/anomalies.ts';
export { atomic } from '../services/atomicity/workload.ts';
export { workloadNamed as named } from '../workloads/catalogue/catalogue.ts';
export { convergent } from '../workloads/catalogue/convergent.ts';
export { healthCheck } from '../workloads/catalogue/health-check.ts';
export { limit } from '../workloads/catalogue/limit.ts';
export { kafka, queue, stream } from '../workloads/catalogue/messaging.ts';
export { leasedLock } from '../workloads/catalogue/leased-lock.ts';
export { monotonic } from '../workloads/catalogue/monotonic.ts';
export { counter, echo, lock, set, uniqueIds } from '../workloads/catalogue/objects.ts';
export { payments } from '../workloads/catalogue/payments.ts';
export { casRegister, register, sessions, staleness } from '../workloads/catalogue/registers.ts';
export { semaphore } from '../workloads/catalogue/semaphore.ts';
export { sequential } from '../workloads/catalogue/sequential.ts';
export { keyValue, listAppend, rwRegister } from '../workloads/catalogue/transactions.ts';
