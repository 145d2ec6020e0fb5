import { declarationsFor } from '../../src/checkers/core/claims/history-claim.ts';
import { withDeclarations } from '../../src/history/declarations.ts';
import { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import type { Workload } from '../../src/workloads/workload.ts';

type Entry = Pick<Operation, 'process' | 'type' | 'f' | 'value'> & Readonly<Record<string, unknown>>;
type Step = (process: number) => readonly Entry[];

function call(type: Operation['type'], f: string, input: unknown, completion: object, flags = {}): Step {
  return (process) => [
    { process, type: 'invoke', f, value: input, ...flags },
    { process, type, f, value: input, ...completion },
  ];
}

export const succeeded = (f: string, input: unknown, output = input): Step => call('ok', f, input, { value: output });
export const refused = (f: string, input: unknown, error: string): Step => call('fail', f, input, { error });
export const timedOut = (f: string, input: unknown): Step => call('info', f, input, { error: 'timeout' });
export const finalRead = (f: string, output: unknown): Step =>
  call('ok', f, null, { value: output }, { 'final?': true });
export const observed =
  (process: string, f: string, value: unknown): Step =>
  () => [{ process, type: 'info', f, value }];

/** The history of a test whose steps happen one after the other, with 100 ms between entries. */
export function serviceHistory(workload: Pick<Workload, 'operations'>, ...steps: readonly Step[]): History {
  const entries = steps.flatMap((step, process) => step(process));
  const operations = entries.map((entry, index): Operation => ({ ...entry, index, time: index * 100_000_000 }));
  return new History(withDeclarations(operations, declarationsFor(workload)));
}
