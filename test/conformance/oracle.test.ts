import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../src/checkers/core/verdict.ts';
import type { VersionAssumption } from '../../src/checkers/isolation/assumptions.ts';
import { checkIsolation } from '../../src/checkers/isolation/check-isolation.ts';
import { impliedLevels, type IsolationLevel } from '../../src/checkers/isolation/level.ts';
import type { TransactionKind } from '../../src/checkers/isolation/transactions.ts';
import { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import { readHistory } from '../../src/history/read.ts';
import { memoized } from '../../src/support/memoized.ts';
import { findCorpus, readLines } from '../helpers/corpora.ts';
import { isG0OfUnknownOutcome } from '../helpers/isolation/elle-differences.ts';
import { replaySerialOrder } from '../helpers/isolation/replay-serial-order.ts';
import { validateListCycle } from '../helpers/isolation/validate-cycle.ts';
import { validateRegisterCycle } from '../helpers/isolation/validate-register-cycle.ts';
import { inFullRun } from '../helpers/scale.ts';

interface ElleVerdict {
  readonly valid: boolean | 'unknown';
  readonly anomalies: readonly string[];
}

interface FuzzCase {
  readonly id: number;
  readonly history: readonly Operation[];
  /** By option set and level. */
  readonly verdicts: Readonly<Record<string, Readonly<Record<IsolationLevel, ElleVerdict>>>>;
}

interface Truth {
  readonly id: number;
  readonly kind: 'la' | 'rw';
  readonly serializable: boolean;
  readonly strict: boolean;
}

interface Simulated {
  readonly history: string;
  readonly verdicts: Readonly<Record<IsolationLevel, ElleVerdict>>;
}

const { path, missing } = findCorpus('oracle');
const reason = missing === undefined ? '' : ` (skipped: ${missing})`;

const corpora: readonly { workload: TransactionKind; kind: Truth['kind'] }[] = [
  { workload: 'list-append', kind: 'la' },
  { workload: 'rw-register', kind: 'rw' },
];

/** Elle's option sets for registers. */
const assumptions: Readonly<Record<string, readonly VersionAssumption[]>> = {
  wfr: ['writes-follow-reads'],
  seq: ['sequential-keys'],
  lin: ['linearizable-keys'],
  'wfr+lin': ['writes-follow-reads', 'linearizable-keys'],
};

/** A run without an acknowledged transaction is vacuous here, and serializable for the search that labelled the corpus. */
function holds({ verdict }: Verdict): boolean | 'unknown' {
  return verdict === 'unknown' ? 'unknown' : verdict !== 'violated';
}

describe.skipIf(missing !== undefined)(`random small histories with decided truth${reason}`, () => {
  for (const { workload, kind } of corpora) {
    const cases = missing === undefined ? (readLines(`${path}/fuzz-${workload}.jsonl.gz`) as FuzzCase[]) : [];
    const truths = missing === undefined ? (readLines(`${path}/fuzz-truth.jsonl`) as Truth[]) : [];
    const truthOf = new Map(truths.filter((truth) => truth.kind === kind).map((truth) => [truth.id, truth]));
    const histories = new Map(cases.map(({ id, history }) => [id, new History(history)]));
    const check = memoized((id: string, level: string) =>
      checkIsolation(histories.get(Number(id))!, { level: level as IsolationLevel, workload, allLevels: true }),
    );

    it(`${workload}: serializable and strict serializable are decided as the truth has them`, () => {
      expect(cases).toHaveLength(1200);
      const wrong = cases.flatMap(({ id }) => {
        const truth = truthOf.get(id)!;
        const serializable = check(`${id}`, 'serializable');
        const strict = check(`${id}`, 'strict-serializable');
        return holds(serializable) === truth.serializable && holds(strict) === truth.strict ? [] : [id];
      });
      expect(wrong).toEqual([]);
    });

    it(`${workload}: every order that is said to explain a history does`, () => {
      const problems = cases.flatMap(({ id }) =>
        (['serializable', 'strict-serializable'] as const).map((level) => {
          const verdict = check(`${id}`, level);
          const order = verdict.verdict === 'holds' ? verdict.certificate : undefined;
          if (order?.kind !== 'serial-order') return verdict.verdict === 'holds' ? `${id}: no order` : undefined;
          return replaySerialOrder(histories.get(id)!, order.operations, level === 'strict-serializable');
        }),
      );
      expect(problems.filter((problem) => problem !== undefined)).toEqual([]);
    });

    it(`${workload}: a serializable history raises no alarm at any level without an order, a strictly serializable one at none`, () => {
      const alarms = cases.flatMap(({ id }) => {
        const truth = truthOf.get(id)!;
        const verdict = check(`${id}`, 'strict-serializable');
        if (verdict.verdict === 'vacuous') return [];
        const { strongest, refuted } = 'levels' in verdict ? verdict.levels : { strongest: [], refuted: [] };
        if (truth.strict) return strongest.join() === 'strict-serializable' ? [] : [`${id}: ${strongest.join()}`];
        const holding = strongest.some((level) => impliedLevels(level as IsolationLevel).has('serializable'));
        const alarming = refuted.filter((level) => impliedLevels('serializable').has(level as IsolationLevel));
        return truth.serializable && (!holding || alarming.length > 0) ? [`${id}: ${alarming.join()}`] : [];
      });
      expect(alarms).toEqual([]);
    });

    it(`${workload}: wherever Elle is right that a level is broken, so it is here`, () => {
      const missed = cases.flatMap(({ id, verdicts }) =>
        Object.entries(verdicts['default']!)
          .filter(
            ([level, { valid }]) =>
              valid === false &&
              !isG0OfUnknownOutcome(id, level) &&
              !truthOf.get(id)![level.startsWith('str') ? 'strict' : 'serializable'],
          )
          .filter(([level]) => holds(check(`${id}`, level)) !== false)
          .map(([level]) => `${id} ${level}`),
      );
      expect(missed).toEqual([]);
    });
  }

  inFullRun(() => {
    it('rw-register: under each of Elle’s assumptions whatever Elle refutes is refuted', () => {
      const cases = readLines(`${path}/fuzz-rw-register.jsonl.gz`) as FuzzCase[];
      const missed = cases.flatMap(({ id, history, verdicts }) =>
        Object.entries(assumptions).flatMap(([name, assume]) =>
          Object.entries(verdicts[name]!)
            .filter(([, { valid }]) => valid === false)
            .filter(([level]) => {
              const options = { level: level as IsolationLevel, workload: 'rw-register', assume } as const;
              return checkIsolation(new History(history), options).verdict !== 'violated';
            })
            .map(([level]) => `${id} ${name} ${level}`),
        ),
      );
      expect(missed).toEqual([]);
    });
  });

  it('list-append: every edge of every cycle follows from the history alone', () => {
    const cases = readLines(`${path}/fuzz-list-append.jsonl.gz`) as FuzzCase[];
    let cycles = 0;
    const problems = cases.flatMap(({ id, history }) => {
      const recorded = new History(history);
      const verdict = checkIsolation(recorded, { level: 'strict-serializable', workload: 'list-append' });
      if (verdict.verdict !== 'violated') return [];
      return verdict.anomalies.flatMap((anomaly) => {
        if (anomaly.cycle === undefined) return [];
        cycles++;
        const problem = validateListCycle(recorded, anomaly);
        return problem === undefined ? [] : [`${id}: ${problem}`];
      });
    });
    expect(problems).toEqual([]);
    expect(cycles).toBeGreaterThan(200);
  });

  it('rw-register: every edge of every cycle, and every forced order, follows from the history alone', () => {
    const cases = readLines(`${path}/fuzz-rw-register.jsonl.gz`) as FuzzCase[];
    const reported = { cycles: 0, forced: 0 };
    const problems = cases.flatMap(({ id, history }) => {
      const recorded = new History(history);
      const verdict = checkIsolation(recorded, { level: 'strict-serializable', workload: 'rw-register' });
      if (verdict.verdict !== 'violated') return [];
      return verdict.anomalies.flatMap((anomaly) => {
        if (anomaly.cycle === undefined) return [];
        reported.cycles++;
        reported.forced += anomaly.forced?.length ?? 0;
        const problem = validateRegisterCycle(recorded, anomaly);
        return problem === undefined ? [] : [`${id}: ${problem}`];
      });
    });
    expect(problems).toEqual([]);
    expect(reported.cycles).toBeGreaterThan(200);
    expect(reported.forced).toBeGreaterThan(10);
  });
});

describe.skipIf(missing !== undefined)(`simulated databases${reason}`, () => {
  const simulated = missing === undefined ? (readLines(`${path}/simulated-verdicts.jsonl`) as Simulated[]) : [];

  it.each(simulated)(
    '$history: valid at the levels at which Elle calls it valid',
    async ({ history: name, verdicts }) => {
      const history = await readHistory(`${path}/${name}.jsonl.gz`, { renumber: true });
      for (const [level, { valid }] of Object.entries(verdicts)) {
        const verdict = checkIsolation(history, { level: level as IsolationLevel, workload: 'list-append' });
        expect({ level, valid: verdict.verdict === 'holds' }).toEqual({ level, valid: valid !== false });
        if (verdict.verdict !== 'violated') continue;
        for (const anomaly of verdict.anomalies)
          if (anomaly.cycle !== undefined) expect(validateListCycle(history, anomaly)).toBeUndefined();
      }
    },
  );
});
