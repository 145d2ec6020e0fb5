// The entry for test files of programs that speak Maelstrom's protocol. See docs/reference/maelstrom-command.md.
export { queue } from '../workloads/catalogue/messaging.ts';
export { counter, lock, set, uniqueIds } from '../workloads/catalogue/objects.ts';
export { payments } from '../workloads/catalogue/payments.ts';
export { casRegister, register } from '../workloads/catalogue/registers.ts';
export type { Workload } from '../workloads/workload.ts';
export {
  type DefinedProgramTest,
  defineTest,
  program,
  type ProgramNodes,
  type ProgramTestDefinition,
} from './define-test.ts';
export type { OperationMessages } from './workloads/program-workload.ts';
