import type { Anomaly, Verdict } from '../../../src/checkers/core/verdict.ts';
import type { History } from '../../../src/history/history.ts';
import { type Cited, findCited } from './cited.ts';

type Step = readonly unknown[];

/** Every sentence of a verdict as a user reads it, with the anomaly that it belongs to. */
export function textsOf(verdict: Verdict): readonly { readonly text: string; readonly anomaly?: Anomaly }[] {
  if (verdict.verdict !== 'holds' && verdict.verdict !== 'violated') return [];
  const anomalies = verdict.verdict === 'violated' ? verdict.anomalies : [];
  return [
    ...(verdict.warnings ?? []).map(({ message }) => ({ text: message })),
    ...anomalies.flatMap((anomaly) =>
      [anomaly, anomaly.headline ?? '', ...(anomaly.steps ?? [])].map((one) => ({
        text: typeof one === 'string' ? one : one.message,
        anomaly,
      })),
    ),
  ];
}

const T = String.raw`T(\d+)(?: \(client [^)]*\))?`;
const VALUE = String.raw`(\[[^\]]*\]|-?\w+)`;
const WRITE = String.raw`T(\d+)'s (?:(?:append|write) of ${VALUE} to|(?:deletion|increment) of) key (\w+)`;

/**
 * Compares the text of an isolation anomaly with the history, without looking at its parts. Returns the first claim that
 * is false, or a number that no known claim accounts for.
 */
export function findFalseClaim(history: History, text: string, anomaly?: Anomaly): string | undefined {
  const cited = (index: string | undefined): Cited => findCited(history, Number(index));
  const steps = (index: string | undefined): readonly Step[] => cited(index).operation.value as readonly Step[];
  const named = [...text.matchAll(/T(\d+)/g)].map(([, index]) => index);
  /** A verb without a name right before it belongs to one of the transactions in the sentence. */
  const did = (index: string | undefined, test: (step: Step) => boolean): boolean =>
    (index === undefined ? named : [index]).some((one) => steps(one).some(test));
  const precedes = (a: string | undefined, b: string | undefined): boolean => cited(a).completedAt < cited(b).invokedAt;
  const all = history.invocations.flatMap(({ invoke }) => invoke.value as readonly Step[]);
  const claims: readonly (readonly [string, (...groups: (string | undefined)[]) => boolean])[] = [
    [String.raw`T(\d+)`, (t) => history.operations.some(({ index }) => index === Number(t))],
    [
      String.raw`T(\d+) \(client (\d+)(, failed|, outcome unknown)?\)`,
      (t, client, outcome) => {
        const { process, type } = cited(t).operation;
        return (
          process === Number(client) &&
          type === (outcome === undefined ? 'ok' : outcome === ', failed' ? 'fail' : 'invoke')
        );
      },
    ],
    [
      String.raw`(?:${T} (?:both )?)?read key (\w+) as ${VALUE}`,
      (t, key, value) => did(t, (step) => resultsOf(step, key).some((one) => isShownAs(one, value))),
    ],
    [
      String.raw`(?:${T} )?(?<!no transaction )(?:appended|wrote|added) ${VALUE} to key (\w+)(?: and then (\d+))?`,
      (t, value, key, next = value) => [value, next].every((one) => did(t, writes(key, one))),
    ],
    [String.raw`(?:${T} )?deleted key (\w+)`, (t, key) => did(t, ([f, k]) => f === 'delete' && k === key)],
    [
      String.raw`(?:${T} )?found that key (\w+) was not ${VALUE}`,
      (t, key, value) => did(t, ([f, k, v]) => f === 'not' && k === key && isShownAs(v, value)),
    ],
    [
      String.raw`(?:${T} )?did not find key (\w+) in a (?:range query|query for \{">=": (\d+)\})`,
      (t, key, bound) =>
        did(
          t,
          (step) =>
            resultsOf(step, key).length === 0 &&
            (bound === undefined ? step[0] === 'range' : JSON.stringify(step[1]) === `{">=":${bound}}`),
        ),
    ],
    [WRITE, (t, value, key) => did(t, writes(key, value))],
    [
      String.raw`${T} missed T\d+'s append of ${VALUE} to key (\w+)`,
      (t, value, key) => did(t, (step) => resultsOf(step, key).some((list) => !elementsOf(list).includes(value!))),
    ],
    [
      String.raw`${T} saw T\d+'s append of ${VALUE} to key (\w+)`,
      (t, value, key) => did(t, (step) => resultsOf(step, key).some((list) => elementsOf(list).includes(value!))),
    ],
    [String.raw`(\d+) from T(\d+)`, (value, t) => did(t, writes(undefined, value))],
    [
      String.raw`as (\d+)(?:, which T(\d+) wrote| \(from T(\d+)\))`,
      (value, a, b) => did(a ?? b, (step) => step[0] === 'inc' || writes(undefined, value)(step)),
    ],
    [
      String.raw`key (\w+) as (?:\[[^\]]*\]|[^,]*), but no transaction (?:appended|wrote) (\d+) to that key`,
      (key, value) => !all.some(writes(key, value)),
    ],
    [
      String.raw`(\[[^\]]*\]), which contains (\d+) more than once`,
      (list, value) => list!.split(/[, [\]]/).filter((one) => one === value).length > 1 || list!.includes('…'),
    ],
    [
      String.raw`as \[([^\]]*)\], but .* as \[([^\]]*)\]: they first differ in (\d+) and (\d+)`,
      (a, b, x, y) => {
        const [first, second] = [a!.split(', '), b!.split(', ')];
        const at = first.findIndex((one, i) => one !== second[i]);
        return first[at] === x && second[at] === y;
      },
    ],
    [
      String.raw`client (\d+) ran T(\d+) before T(\d+)`,
      (client, a, b) => precedes(a, b) && [a, b].every((t) => cited(t).operation.process === Number(client)),
    ],
    [
      String.raw`T(\d+) completed(?: (\d+) (µs|ms))? before T(\d+) began`,
      (a, gap, unit, b) => {
        const [completion, invoke] = [cited(a).operation, history.operations[cited(b).invokedAt]!];
        const nanos = gap === undefined ? undefined : Number(gap) * (unit === 'ms' ? 1e6 : 1e3);
        const isGapRight = nanos === (history.hasTimes ? invoke.time - completion.time : undefined);
        return precedes(a, b) && isGapRight;
      },
    ],
    [String.raw`T(\d+) began only after T(\d+) had completed`, (b, a) => precedes(a, b)],
    [String.raw`T(\d+)'s [^,]*, which was acknowledged before T(\d+) began`, precedes],
    [
      String.raw`T(\d+)'s append of (\d+) to key (\w+) was acknowledged and then lost: T\d+ read key \w+ as \[([^\]]*)\], which omits that element but includes the later append of (\d+)`,
      (t, value, key, list, later) => {
        const writer = history.invocations.find(({ invoke }) =>
          (invoke.value as readonly Step[]).some(writes(key, later)),
        )!;
        const shown = list!.split(', ');
        return !shown.includes(value!) && shown.includes(later!) && precedes(t, String(writer.invoke.index));
      },
    ],
    [
      String.raw`T(\d+)'s append of (\d+) to key (\w+) was lost, which leaves a cycle`,
      (t, value, key) =>
        anomaly?.headline?.message.includes(
          `T${t}'s append of ${value} to key ${key} was acknowledged and then lost`,
        ) === true,
    ],
    [
      String.raw`In total, (\d+) acknowledged appends`,
      (count) => Number(count) <= all.filter(([f]) => f === 'append').length,
    ],
    [
      String.raw`one of (\d+) ([\w-]+) cycles found`,
      (count, kind) =>
        Number(count) === anomaly?.count
          ? kind === anomaly.kind || anomaly.kind.startsWith('G2')
          : text.startsWith('if '),
    ],
    [String.raw`(?:T\d+, ){3}T\d+ and (\d+) more`, (count) => Number(count) + 4 === new Set(anomaly?.operations).size],
    [String.raw`each of the (\d+) versions`, (count) => Number(count) >= 2 && Number(count) <= all.length + 1],
  ];
  const rest = text.split('');
  for (const [pattern, isTrue] of claims)
    for (const match of text.matchAll(new RegExp(pattern, 'g'))) {
      if (!isTrue(...match.slice(1))) return match[0];
      rest.fill(' ', match.index, match.index + match[0].length);
    }
  return /\d+/.exec(rest.join(''))?.[0];
}

/** The values that a step returned for a key. */
function resultsOf(step: Step, key: string | undefined): readonly unknown[] {
  const [f, k, value] = step;
  if (f === 'r' || f === 'cas') return k === key ? [value] : [];
  const hasRows = (f === 'range' || f === 'predicate') && Array.isArray(step.at(-1));
  const rows = hasRows ? (step.at(-1) as readonly Step[]) : [];
  return rows.filter(([row]) => row === key).map(([, held]) => held);
}

/** Tests for a write to a key (undefined: any) of a value (undefined: a deletion or an increment). */
function writes(key: string | undefined, value: string | undefined): (step: Step) => boolean {
  return (step) =>
    ['append', 'w', 'cas', 'inc', 'delete'].includes(step[0] as string) &&
    (key === undefined || step[1] === key) &&
    (value === undefined ? step[0] === 'inc' || step[0] === 'delete' : isShownAs(step.at(-1), value));
}

function elementsOf(list: unknown): readonly string[] {
  return ((list ?? []) as readonly number[]).map(String);
}

function isShownAs(value: unknown, text: string | undefined): boolean {
  if (text === 'empty') return value === null || (Array.isArray(value) && value.length === 0);
  if (!Array.isArray(value)) return JSON.stringify(value ?? null).replaceAll('"', '') === text;
  const pattern = text!.slice(1, -1).replace(/^…,/, '.+,').replace(/ …$/, ' .+');
  return new RegExp(`^${pattern}$`).test(value.join(', '));
}
