// The calls of a trial, as pages and the console show them.
import type { Finding } from '../../../checkers/atomicity/analysis.ts';
import type { TrialCall } from '../../../checkers/atomicity/experiment.ts';

/** One call that matters for a finding, or consecutive calls of a request that do not. */
export interface Step {
  readonly request: number;
  readonly calls: readonly TrialCall[];
  readonly isRelevant: boolean;
}

export const FATES: Readonly<Record<NonNullable<TrialCall['fate']>, string>> = {
  held: 'held until here',
  blocked: 'blocked until here',
  lost: 'connection lost before this call',
  'reply-lost': 'connection lost before this reply',
};

const MAX_UNFOLDED_CALLS = 14;
const MAX_COLUMNS_LENGTH = 40;

/** `A` for the first request of a trial. */
export function letterOf(request: number): string {
  return String.fromCodePoint(0x41 + request);
}

/** The calls in the order of execution. Among many, a read matters only if the trial writes to one of its tables. */
export function stepsOf({ trial: { calls = [], writes }, differences, diagnosis }: Finding): readonly Step[] {
  const tables = new Set([...writes, ...differences.map(({ table }) => table.toLowerCase())]);
  const matters = (call: TrialCall): boolean =>
    calls.length <= MAX_UNFOLDED_CALLS ||
    (call.kind !== 'read' && call.kind !== 'other') ||
    (call.fate ?? call.locks ?? call.reply?.isError) !== undefined ||
    diagnosis.calls.includes(call) ||
    call.reads.some((table) => tables.has(table.toLowerCase()));
  const steps: (Step & { readonly calls: TrialCall[] })[] = [];
  for (const call of calls) {
    const [last, isRelevant] = [steps.at(-1), matters(call)];
    if (!isRelevant && last?.isRelevant === false && last.request === call.request) last.calls.push(call);
    else steps.push({ request: call.request, calls: [call], isRelevant });
  }
  return steps;
}

/** Without the long list of columns that an ORM selects. */
export function shortText({ text }: TrialCall): string {
  return text.replace(/(?<=^select ).*?(?= from )/i, (columns) =>
    columns.length > MAX_COLUMNS_LENGTH ? '…' : columns,
  );
}
