// Changes or adds one field or element of an operation in a valid history. Every check must use it or refuse it,
// unless docs/reference/history-format.md lists it as an annotation.
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { checkGuarantees } from '../../src/checkers/core/claims/check-claim.ts';
import { OperationMonitor } from '../../src/checkers/core/online/monitor.ts';
import { specNames } from '../../src/checkers/linearizability/specs/catalogue.ts';
import type { CheckOptions } from '../../src/cli/check/check-options.ts';
import { chooseCheck } from '../../src/cli/check/choose-check.ts';
import type { History } from '../../src/history/history.ts';
import { HistoryError } from '../../src/history/history-error.ts';
import { type OperationRecord, readHistory } from '../../src/history/read.ts';
import type { Check } from '../../src/actions/check/check.ts';
import { CATALOGUE } from '../../src/workloads/catalogue/catalogue.ts';
import { jsonLinesOf } from '../helpers/calls.ts';
import { type Sample, SPEC_SAMPLES, WORKLOAD_SAMPLES } from '../helpers/catalogue-samples.ts';
import { checkContent } from '../helpers/check-content.ts';
import { streamText } from '../helpers/text-stream.ts';

type Path = readonly (string | number)[];

/** A part of an operation's value, or one that could be added to it. */
interface Place {
  /** `--workload NAME` or `--spec NAME`. */
  readonly check: string;
  readonly operation: OperationRecord;
  readonly invoke: OperationRecord;
  readonly path: Path;
  readonly isAdded: boolean;
}

const isStepResult = ({ operation, path }: Place): boolean => {
  const step = [valueAt(operation.value, path.slice(0, 1))].flat();
  return path[1] === ({ r: 2, range: 3, predicate: 2 } as Record<string, number>)[String(step[0])];
};

/** By the first column of the table in the documentation. */
const ANNOTATIONS: Readonly<Record<string, (place: Place) => boolean>> = {
  'the value of a `fail` or `info` completion': ({ operation }) =>
    operation.type === 'fail' || operation.type === 'info',
  'the result in an invocation': (place) =>
    place.operation.type === 'invoke' && place.operation.f === 'txn' && isStepResult(place),
  'reads before the final ones': ({ check, operation, invoke }) =>
    /g-counter|pn-counter|convergence/.test(check) &&
    operation.type === 'ok' &&
    invoke.f === 'read' &&
    invoke['final?'] !== true,
  'the arguments and results of updates in `convergence`': ({ check, invoke }) =>
    check.endsWith('convergence') && invoke.f === 'insert',
  'further fields of a transfer': ({ invoke, isAdded }) => invoke.f === 'transfer' && isAdded,
  'fields of a listed payment that no request has': ({ invoke, path }) =>
    invoke.f === 'list-charges' && path[1] === 'extra',
  'assignments of partitions': ({ invoke }) => invoke.f === 'assign',
  'the ids of an insertion': ({ check, path }) => check.endsWith('g2') && path[0] === 1,
};

const checks: readonly (readonly [check: string, sample: Sample, options: CheckOptions])[] = [
  ...specNames.map((spec) => [`--spec ${spec}`, SPEC_SAMPLES[spec], { spec }] as const),
  // A health check has no values, and the check of a semaphore reads only effects.
  ...CATALOGUE.filter(({ name }) => name !== 'health-check' && name !== 'semaphore').map(
    ({ name }) => [`--workload ${name}`, WORKLOAD_SAMPLES[name]!, { workload: name }] as const,
  ),
];

function valueAt(value: unknown, path: Path): unknown {
  return path.reduce((outer, step) => (Object(outer) as Record<string, unknown>)[step], value);
}

function withValueAt(value: unknown, [step, ...rest]: Path, replacement: unknown): unknown {
  if (step === undefined) return replacement;
  const inner = withValueAt(valueAt(value, [step]), rest, replacement);
  return Object.assign(structuredClone(value) as object, { [step]: inner });
}

/** The paths of all scalars, and of one further element or field of each list and object. */
function pathsIn(value: unknown, path: Path = []): readonly Pick<Place, 'path' | 'isAdded'>[] {
  if (typeof value !== 'object' || value === null) return [{ path, isAdded: false }];
  const steps = Array.isArray(value) ? [...value.keys()] : Object.keys(value);
  return [
    ...steps.flatMap((step) => pathsIn(valueAt(value, [step]), [...path, step])),
    { path: [...path, Array.isArray(value) ? value.length : 'extra'], isAdded: true },
  ];
}

/**
 * Values of the same type, since a check may validate the type and still ignore the value. One of them must change the
 * result. Nothing has the type of null or of a missing value, so there each of them must.
 */
function replacementsOf(value: unknown): readonly unknown[] {
  if (typeof value === 'number') return [value - 1, value + 1, value + 2, 97];
  if (typeof value === 'boolean') return [!value];
  return typeof value === 'string' ? ['other'] : [97, 'other', [97], { other: 97 }];
}

const REFUSED = 'refused';

function refusedOr(run: () => unknown): unknown {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    return REFUSED;
  }
}

/** Everything that the check says about a history. If it can run online, that must give the same verdicts. */
async function resultOf(check: Check, records: readonly OperationRecord[]): Promise<string> {
  let history: History;
  try {
    history = await readHistory(streamText(jsonLinesOf(records), 4096), check.read);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    return REFUSED;
  }
  const result = refusedOr(() =>
    checkGuarantees(history, check.claim).map(({ verdict }) => ({ ...verdict, certificate: null })),
  );
  if (check.claim.guarantees.every(({ online }) => online !== undefined)) {
    const online = refusedOr(() =>
      check.claim.guarantees.map((guarantee) => {
        const monitor = new OperationMonitor(guarantee.online!.start());
        for (const operation of history.operations) monitor.add(operation);
        return monitor.end();
      }),
    );
    const passes = (verdicts: unknown): boolean =>
      verdicts !== REFUSED && !JSON.stringify(verdicts).includes('"violated"');
    expect(passes(online), `online: ${jsonLinesOf(records)}`).toBe(passes(result));
  }
  return result === REFUSED ? REFUSED : JSON.stringify(result);
}

test('the documentation lists every annotation', () => {
  const page = readFileSync('docs/reference/history-format.md', 'utf8');
  for (const annotation of Object.keys(ANNOTATIONS)) expect(page).toContain(`| ${annotation} `);
});

describe.each(checks)('%s', (name, { history, options: own }, selection) => {
  const options = { ...selection, ...own };
  const choose = (): Promise<Check> => chooseCheck(options, () => Promise.reject(new Error('no system is needed')));
  const flags = Object.entries(options).flatMap(([flag, value]) => [
    `--${flag.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`,
    ...(value === true ? [] : [String(value)]),
  ]);

  test('every part of a value is used, refused, or an annotation', async () => {
    const check = await choose();
    const before = await resultOf(check, history);
    const ignored: string[] = [];
    for (const [at, operation] of history.entries())
      for (const { path, isAdded } of pathsIn(operation.value)) {
        // Calls run one after another, so an invocation is followed by its completion.
        const invoke = history[at - (at % 2)]!;
        const old = valueAt(operation.value, path);
        const isNoticed = async (replacement: unknown, lines: readonly number[]): Promise<boolean> => {
          const changed = history.map((one, line) =>
            lines.includes(line) ? { ...one, value: withValueAt(one.value, path, replacement) } : one,
          );
          return (await resultOf(check, changed)) !== before;
        };
        // A completion that repeats its invocation changes with it, since the difference alone would be noticed.
        const isRepeated =
          at % 2 === 0 &&
          !['read', 'get', 'echo'].includes(operation.f) &&
          JSON.stringify(history[at + 1]!.value) === JSON.stringify(operation.value) &&
          operation.value !== null;
        const noticed = await Promise.all(
          replacementsOf(old).map((one) => isNoticed(one, isRepeated ? [at, at + 1] : [at])),
        );
        const isUsed = old === null || isAdded ? !noticed.includes(false) : noticed.includes(true);
        const place = { check: name, operation, invoke, path, isAdded };
        if (!isUsed && !Object.values(ANNOTATIONS).some((covers) => covers(place)))
          ignored.push(`${operation.type} ${operation.f} ${JSON.stringify(operation.value)} at ${path.join('.')}`);
      }
    expect(ignored).toEqual([]);
  });

  test('f and key are used or refused', async () => {
    const check = await choose();
    const before = await resultOf(check, history);
    const keyed = history.map((operation) => ({ ...operation, key: 'a' }));
    const keyedBefore = await resultOf(check, keyed);
    for (const [at, operation] of history.entries()) {
      if (operation.type === 'fail' || history[at + 1]?.type === 'fail') continue;
      // The key of an `info` completion is that of its invocation. Under a name that is never invoked, it would be a note.
      for (const fields of operation.type === 'info' ? [{ f: 'crash' }] : [{ f: 'other' }, { key: 'b' }])
        expect(await resultOf(check, history.with(at, { ...operation, ...fields })), `line ${at + 1}`).not.toBe(before);
      const isLagging = ANNOTATIONS['reads before the final ones']!({
        check: name,
        operation: history[at + 1] ?? operation,
        invoke: operation,
        path: [],
        isAdded: false,
      });
      if (keyedBefore === REFUSED || at % 2 === 1 || isLagging) continue;
      const moved = keyed.map((one, line) => (line === at || line === at + 1 ? { ...one, key: 'b' } : one));
      expect(await resultOf(check, moved), `line ${at + 1}`).not.toBe(keyedBefore);
    }
  });

  test('the same history on two keys holds, or is refused', async () => {
    const later = history.map((one) => (one.time === undefined ? one : { ...one, time: one.time + 1e12 }));
    const twice = [history, later].flatMap((copy, i) =>
      copy.map((one) => (one.type === 'invoke' ? { ...one, key: 'ab'[i] } : one)),
    );
    expect([0, 254]).toContain((await checkContent('h.jsonl', jsonLinesOf(twice), ...flags)).code);
  });

  test('the history holds, and a field that the check does not read is named', async () => {
    const annotated = history.with(0, { ...history[0]!, final: true });
    const { code, out } = await checkContent('h.jsonl', jsonLinesOf(annotated), ...flags);
    expect(out).toMatch(/annotations, which the check does not read: .*"final"/);
    expect(code).toBe(0);
  });
});
