// The calls of a trial, as pages and the console show them.
import type { Finding } from '../../../checkers/atomicity/analysis.ts';
import { mainDifferences } from '../../../checkers/atomicity/causes.ts';
import { tablesOf } from '../../../checkers/atomicity/differences.ts';
import type { TrialCall } from '../../../checkers/atomicity/experiment.ts';
import { groupBy } from '../../../support/group-by.ts';

/** One call that matters for a finding, or consecutive calls of a request that do not. */
export interface Step {
  readonly request: number;
  readonly calls: readonly TrialCall[];
  readonly isRelevant: boolean;
}

export const FATES: Readonly<Record<NonNullable<TrialCall['fate']>, string>> = {
  held: 'held until here',
  'reply-held': 'this reply was delayed',
  blocked: 'blocked until here',
  lost: 'connection lost before this call',
  'reply-lost': 'connection lost before this reply',
};

const MAX_UNFOLDED_CALLS = 14;

/** `A` for the first request of a trial. */
export function letterOf(request: number): string {
  return String.fromCodePoint(0x41 + request);
}

/** The calls in the order of execution. */
export function stepsOf(finding: Finding): readonly Step[] {
  const { calls = [] } = finding.trial;
  const relevant = new Set(calls.length <= MAX_UNFOLDED_CALLS ? calls : relevantCalls(finding));
  const steps: (Step & { readonly calls: TrialCall[] })[] = [];
  for (const call of calls) {
    const [last, isRelevant] = [steps.at(-1), relevant.has(call)];
    if (!isRelevant && last?.isRelevant === false && last.request === call.request) last.calls.push(call);
    else steps.push({ request: call.request, calls: [call], isRelevant });
  }
  return steps;
}

/** The proof of the anomaly or, without one, the writes to differing tables and the reads that may have led to them. */
function relevantCalls(finding: Finding): readonly TrialCall[] {
  const {
    trial: { calls = [] },
    diagnosis,
  } = finding;
  const differing = tablesOf(mainDifferences(finding)).map((table) => table.toLowerCase());
  const allWrites = calls.filter(({ kind }) => kind === 'write');
  const writes = [...groupBy(allWrites, ({ request }) => request).values()].flatMap((own) => {
    const direct = own.filter((call) => call.writes.some((table) => differing.includes(table.toLowerCase())));
    return direct.length > 0 ? direct : own;
  });
  const leadsToWrite = ({ kind, request, reads }: TrialCall, at: number): boolean =>
    kind === 'read' &&
    writes.some((write) => write.request === request && calls.indexOf(write) > at) &&
    writes.some((write) => write.writes.some((table) => reads.includes(table)));
  const main = [
    ...(diagnosis.calls.length > 0 ? diagnosis.calls : [...writes, ...calls.filter(leadsToWrite)]),
    ...calls.filter(({ fate, locks, reply }) => (fate ?? locks ?? reply?.isError) !== undefined),
  ];
  const isBoundary = ({ kind, transaction }: TrialCall): boolean =>
    ['begin', 'commit', 'rollback'].includes(kind) && main.some((call) => call.transaction === transaction);
  return [...main, ...calls.filter(isBoundary)];
}

/** Without the quotes that an ORM puts around each name, and without a table's name before its columns if it is the only one. */
export function shortText({ text, reads, writes }: Pick<TrialCall, 'text' | 'reads' | 'writes'>): string {
  if (!/^(select|insert|update|delete|with) /i.test(text)) return text;
  const hasOneTable = new Set([...reads, ...writes]).size === 1 && !/ join |\(select /i.test(text);
  return text.replaceAll(/'[^']*'|["`](\w+)["`](\.?)/g, (literal, name?: string, dot?: string) =>
    name === undefined ? literal : dot && hasOneTable ? '' : name + dot,
  );
}
