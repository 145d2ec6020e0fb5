import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readBaseline, writeBaseline } from '../../../../../src/services/atomicity/baseline-file.ts';
import type { Baseline } from '../../../../../src/services/atomicity/checker/accept.ts';
import { extendBaseline, nextBaseline } from '../../../../../src/services/atomicity/checker/baseline.ts';
import type { Row, Trial } from '../../../../../src/services/atomicity/checker/trial.ts';
import {
  checkTrials,
  inserted,
  race,
  serialRuns,
  times,
  updated,
  withReplies,
} from '../../../../helpers/made-up-trials.ts';
import { temporaryFolder } from '../../../../helpers/temporary-folder.ts';

const EMPTY: Baseline = { file: '', entries: [] };

/** Both requests add 1 to each of these columns, and reply with `body`. */
function orders(columns: readonly string[], body: Row = { owner: 'ada' }, pair = 'a0 b1'): Trial[] {
  const runs = serialRuns(pair, ({ length }) => [
    updated('totals', Object.fromEntries(columns.map((name) => [name, length]))),
  ]);
  return runs.map((run) => withReplies(run, { body }, { body }));
}

function races(values: Row, body: Row = { owner: 'ada' }, pair = 'a0 b1'): Trial[] {
  return times(3, () => withReplies(race(pair, [updated('totals', values)]), { body }, { body }));
}

function update(trials: readonly Trial[], baseline = EMPTY, scope = {}): Baseline {
  return nextBaseline(checkTrials(trials, { baseline, scope }).analysis, baseline);
}

const ORDERS = orders(['views', 'money']);
const LOSES_VIEWS = [...ORDERS, ...races({ views: 1, money: 2 })];
const baseline = update(LOSES_VIEWS);

test('a baseline accepts the findings from which it was made, and an update leaves it unchanged', () => {
  expect(baseline.entries).toMatchObject([{ operations: ['a', 'b'], table: 'totals', column: 'views' }]);
  expect(checkTrials(LOSES_VIEWS, { baseline }).verdict).toBe('holds');
  expect(update(LOSES_VIEWS, baseline)).toEqual(baseline);
});

test.for([
  ['column', 'totals.edits', [...orders(['views', 'money', 'edits']), ...races({ views: 1, money: 2, edits: 1 })]],
  [
    'reply field',
    'body.seen',
    [...orders(['views', 'money'], { seen: 2 }), ...races({ views: 1, money: 2 }, { seen: 1 })],
  ],
] as const)('a known race may reach a new %s, before and after an update', ([, name, trials]) => {
  expect(checkTrials(trials, { baseline })).toMatchObject({ verdict: 'holds', notes: expect.stringContaining(name) });
  expect(checkTrials(trials, { baseline: update(trials, baseline) }).verdict).toBe('holds');
});

test.for([
  ['a column that was intact', [...ORDERS, ...races({ views: 1, money: 1 })]],
  ['a reply field that was intact', [...ORDERS, ...races({ views: 1, money: 2 }, { owner: 'eve' })]],
  ['a new column that is damaged by itself', [...orders(['views', 'edits']), ...races({ views: 2, edits: 1 })]],
  [
    'a new reply field that is wrong by itself',
    [...orders(['views'], { seen: 2 }), ...races({ views: 2 }, { seen: 1 })],
  ],
  [
    'an extra row',
    LOSES_VIEWS.map((one) => (one.calls ? { ...one, changes: [...one.changes, inserted('totals', {})] } : one)),
  ],
  ['an error', [...ORDERS, ...races({ views: 1, money: 2 }, undefined, 'a0 b1:500')]],
  ['another pair', [...orders(['views'], {}, 'a0 c1'), ...races({ views: 1 }, {}, 'a0 c1')]],
] as const)('a baseline does not hide %s', ([, trials]) => {
  expect(checkTrials(trials, { baseline }).verdict).toBe('violated');
});

test('damage that needed a slow call is new without one, and is not fixed by a run without slow calls', () => {
  const slow: Baseline = { ...baseline, entries: baseline.entries.map((entry) => ({ ...entry, needsFault: 'slow' })) };
  expect(checkTrials(LOSES_VIEWS, { baseline: slow }).verdict).toBe('violated');
  expect(update(ORDERS, slow, { hasSlowCalls: false }).entries).toEqual(slow.entries);
});

test('damage of which a client was warned is new if all clients are told ok', () => {
  const warned = update([...ORDERS, ...races({ views: 7, money: 2 }, undefined, 'a0 b1:500')]);
  expect(warned.entries).toContainEqual(expect.objectContaining({ column: 'views' }));
  expect(checkTrials(LOSES_VIEWS, { baseline: warned }).verdict).toBe('violated');
});

test('the fields of a list count one by one', () => {
  const trialsOf = (right: Row, wrong: Row) => [
    ...orders(['views'], { items: [right] }),
    ...races({ views: 2 }, { items: [wrong] }),
  ];
  const known = { baseline: update(trialsOf({ seen: 2, paid: 2 }, { seen: 1, paid: 2 })) };
  expect(checkTrials(trialsOf({ seen: 2, paid: 2 }, { seen: 1, paid: 1 }), known).verdict).toBe('violated');
  expect(checkTrials(trialsOf({ seen: 2, paid: 2, rank: 2 }, { seen: 1, paid: 2, rank: 1 }), known).verdict).toBe(
    'holds',
  );
});

test('the replay of a known bug does not pass', () => {
  expect(checkTrials(LOSES_VIEWS, { baseline, scope: { isCase: true } }).verdict).toBe('unknown');
});

describe('a finding that does not occur', () => {
  const trials = [...ORDERS, ...races({ views: 2, money: 2 })];

  test('is fixed if its pair was tested', () => {
    expect(checkTrials(trials, { baseline }).notes).toContain('fixed since the baseline');
    expect(update(trials, baseline).entries).toEqual([]);
  });

  test.for([
    ['--select', { operations: ['a'], omitted: ['b'] }],
    ['--touching', { operations: ['a', 'b', 'c'], touching: ['c'] }],
    ['--shard', { shard: { index: 1, of: 2 } }],
  ] as const)('stays if %s has left its pair out', ([, scope]) => {
    expect(checkTrials(trials, { baseline, scope }).notes).not.toContain('fixed');
    expect(update(trials, baseline, scope)).toEqual(baseline);
  });
});

describe('an interrupted run', () => {
  const extend = (trials: readonly Trial[], old = EMPTY): Baseline =>
    extendBaseline(checkTrials(trials, { baseline: old, isCutOff: true }).analysis, old);
  /** It has not seen the column `money`. */
  const early = [...orders(['views']), ...races({ views: 1 })];

  test('adds its findings, and keeps all entries and columns', () => {
    const other = [...orders(['edits'], {}, 'a0 c1'), ...races({ edits: 1 }, {}, 'a0 c1')];
    const extended = extend(other, baseline);
    expect(extended).toMatchObject({ entries: [...baseline.entries, { operations: ['a', 'c'], partial: true }] });
    expect(extended.columns).toEqual(baseline.columns);
    expect(checkTrials(other, { baseline: extended }).verdict).toBe('holds');
  });

  test.for([EMPTY, { ...EMPTY, columns: { totals: ['id', 'views'] } }])(
    'does not let a column that it has not seen count as new',
    (old) => {
      const worse = [...ORDERS, ...races({ views: 1, money: 1 })];
      expect(checkTrials(worse, { baseline: extend(early, old) }).verdict).toBe('violated');
    },
  );

  test('is completed by a run that tests its findings', () => {
    const partial = extend(early);
    expect(update(LOSES_VIEWS, partial, { operations: ['a'], omitted: ['b'] }).entries).toEqual(partial.entries);
    expect(update(LOSES_VIEWS, partial)).toEqual(baseline);
  });
});

describe('the file', () => {
  const written = () => {
    const origin = { file: join(temporaryFolder(), 'shop.ts'), exportName: 'default', overrides: {} };
    const content = update([...ORDERS, ...races({ views: 1, money: 1 }, { owner: 'eve' })], readBaseline(origin));
    writeBaseline(content);
    return { origin, content, text: readFileSync(content.file, 'utf8') };
  };

  test('has one entry for a finding with several differences', () => {
    const { origin, content, text } = written();
    expect(content.entries).toHaveLength(4);
    expect(JSON.parse(text)).toMatchObject({ accept: [{ finding: 'a + b: wrong value in totals' }] });
    expect(readBaseline(origin)).toEqual(content);
  });

  test('is refused with the place of a misspelt field', () => {
    const { origin, content, text } = written();
    writeFileSync(content.file, text.replace('"columns"', '"colums"'));
    expect(() => readBaseline(origin)).toThrow(
      /accept\[0\]\.differences\[0\].*colums|colums.*accept\[0\]\.differences\[0\]/s,
    );
  });
});

test('format 1 accepts one more field in a reply whose fields are known to be the wrong ones, but not a wrong value', () => {
  const entries = ['reply:a', 'reply:b'].map((table) => ({
    operations: ['a', 'b'] as const,
    table,
    column: 'body.id',
    reason: 'known',
  }));
  const verdictOf = (body: Row): string =>
    checkTrials([...orders(['views']), ...races({ views: 2 }, body)], { baseline: { file: '', entries } }).verdict;
  expect([verdictOf({ owner: 'ada', id: 'x', size: 'L' }), verdictOf({ owner: 'eve', id: 'x' })]).toEqual([
    'holds',
    'violated',
  ]);
});
