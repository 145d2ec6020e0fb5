import { expect, test } from 'vitest';
import type { ClaimResult } from '../../../../src/checkers/core/claims/claim-result.ts';
import type { Measured } from '../../../../src/report/html/report-view.ts';
import { between, everyMatch, markupOf, rowsOf, textOf } from '../../../helpers/report/html.ts';
import { renderReport } from '../../../helpers/report/rendered.ts';
import { lostAdditionCase, staleReadCase } from '../../../helpers/report/sample-cases.ts';
import { sampleDynamoResult, sampleResult } from '../../../helpers/report/sample-results.ts';
import { SAMPLE_SYSTEMS } from '../../../helpers/report/sample-systems.ts';

const CASES = [
  staleReadCase(),
  lostAdditionCase(),
  staleReadCase({ variant: null, seed: 99 }),
  staleReadCase({ variant: null, outsideFaultModel: 'clock-beyond-uncertainty', seed: 5 }),
];
const RESULTS = [
  ...[1, 2, 3].map((seed) => sampleResult({ seed })),
  ...[1, 2].map((seed) => sampleDynamoResult({ seed, preset: 'split-brain' })),
  sampleResult({ seed: 4, variant: 'unsafe-snapshot' }),
  ...CASES.map(({ result }) => result),
];
const PAGES = renderReport(SAMPLE_SYSTEMS, RESULTS, CASES);

function systemOf(name: string, results: typeof RESULTS, systems = SAMPLE_SYSTEMS): string {
  return renderReport(systems, results, []).find(({ file }) => file === `system-${name}.html`)!.html;
}

function indexOf(results: typeof RESULTS): string {
  return renderReport(SAMPLE_SYSTEMS, results, []).at(-1)!.html;
}

const RECALLED = {
  system: 'spanner',
  preset: 'everything',
  guarantee: 'external-consistency',
  medianSeeds: 4,
  medianShrunkFaults: 2,
  medianShrunkOperations: 1,
} as const;
const BOUNDARY = { system: 'spanner', runs: 3 } as const;

function page(file: string): string {
  const found = PAGES.find((one) => one.file === file);
  if (found === undefined) throw new Error(`there is no page ${file}`);
  return found.html;
}

test('writes one page per failing case and per system, and the index last', () => {
  expect(PAGES.map(({ file }) => file)).toEqual([
    'case-spanner-split-brain-99.html',
    'case-spanner-outside-clock-beyond-uncertainty-5.html',
    'case-spanner-unsafe-snapshot-split-brain-17.html',
    'case-dynamo-last-writer-wins-everything-204.html',
    'system-spanner.html',
    'system-dynamo.html',
    'index.html',
  ]);
});

test('equal input gives equal bytes, whatever the order in which the runs ended', () => {
  expect(renderReport(SAMPLE_SYSTEMS, RESULTS, CASES)).toEqual(PAGES);
  expect(renderReport(SAMPLE_SYSTEMS, RESULTS.toReversed(), CASES.toReversed())).toEqual(PAGES);
});

test('no date and no time of day is in a page', () => {
  for (const { html } of PAGES) expect(markupOf(html)).not.toMatch(/\b20\d\d-\d\d-\d\d|\b\d{1,2}:\d{2}\b/);
});

test('every link leads to a page of the report', () => {
  const files = PAGES.map(({ file }) => file);
  for (const { html } of PAGES) for (const href of everyMatch(html, /href="([^"#]+)"/g)) expect(files).toContain(href);
});

test('every link of the index to a section leads to an element', () => {
  for (const href of everyMatch(markupOf(page('index.html')), /href="([^"]*#[^"]+)"/g)) {
    const [file, id] = href.split('#');
    expect(page(file || 'index.html').includes(` id="${id}"`), href).toBe(true);
  }
});

test('every case is linked from the index and from the page of its system', () => {
  for (const { file } of PAGES.filter((one) => one.file.startsWith('case-'))) {
    expect(page('index.html')).toContain(`href="${file}"`);
    expect(page(file.includes('spanner') ? 'system-spanner.html' : 'system-dynamo.html')).toContain(`href="${file}"`);
  }
});

test('the same run saved twice, perhaps shrunk, has two pages', () => {
  const twice = [staleReadCase(), { ...staleReadCase(), caseFile: 'reports/cases/shrunk.json' }];
  const files = renderReport(SAMPLE_SYSTEMS, [], twice).map(({ file }) => file);
  expect(files.slice(0, 2)).toEqual([
    'case-spanner-unsafe-snapshot-split-brain-17.html',
    'case-spanner-unsafe-snapshot-split-brain-17_2.html',
  ]);
});

test('the table of guarantees counts the correct systems within their fault models only', () => {
  const cells = textOf(between(page('system-spanner.html'), 'id="guarantees"', '</table>'));
  // Four runs of the correct spanner, of which seed 99 violates its registers; variants and runs outside the fault
  // model don't count.
  expect(cells).toContain('✕ violated in 1 of 4 runs, holds in 3 388 operations');
  expect(cells).toContain('✓ holds in 4 runs 480 acknowledged');
  expect(cells).toContain('○ vacuous in 4 runs nothing nobody asked on a minority side liveness');
});

test('an index of runs with an injected bug alone has no table of guarantees, and counts nothing that was not run', () => {
  const index = renderReport(SAMPLE_SYSTEMS, [sampleResult({ variant: 'unsafe-snapshot' })], []).at(-1)?.html ?? '';
  expect(index).not.toContain('id="guarantees"');
  expect(textOf(between(index, '<p class="lead">', '</p>')).trim()).toBe('1 run with an injected bug (spanner).');
});

test('the index opens with the verdict on the CAP choices, unless a guarantee was violated', () => {
  const opening = (index: string) => textOf(between(index, '<h1 class="sentence">', '<p class="lead">')).trim();
  expect(opening(page('index.html'))).toBe(
    '1 of 6 runs within the fault model violated a guarantee. The claim of dynamo was only partly tested.',
  );
  // These runs tested no choice.
  expect(opening(indexOf(RESULTS.slice(0, 5)))).toBe(
    'No guarantee was violated in 5 runs within the fault model. The claim of spanner and dynamo was only partly tested.',
  );
  const guarantees = [
    { name: 'linearizable-registers', verdict: { verdict: 'holds', exercised: { operations: 97 } } },
    { name: 'minority-refuses', verdict: { verdict: 'holds', exercised: { minorityOperations: 9 } } },
  ] as const;
  const withResults = (all: ClaimResult['guarantees']) => [
    sampleResult({ claimResult: { ...sampleResult().claimResult, guarantees: all } }),
  ];
  expect(opening(indexOf(withResults(guarantees)))).toContain('only partly tested');
  const others = sampleResult().claimResult.guarantees.filter(({ name }) =>
    guarantees.every((one) => one.name !== name),
  );
  const results = withResults([...guarantees, ...others]);
  expect(opening(indexOf(results))).toContain('spanner (CP) kept its CAP choice.');
  expect(textOf(systemOf('spanner', results))).toContain(
    '9 requests on a minority side: none succeeded (small sample)',
  );
});

test('a saved passing run of a correct system is linked, and is not a failure', () => {
  const held = { ...staleReadCase({ variant: null, seed: 8 }), result: sampleResult({ variant: null, seed: 8 }) };
  const index =
    renderReport(SAMPLE_SYSTEMS, [held.result], [held]).find(({ file }) => file === 'index.html')?.html ?? '';
  const failures = textOf(between(index, '<section aria-labelledby="failures">', '</section>'));
  expect(failures).toMatch(/None\.\s*Saved runs without a violation: spanner, seed 8/);
});

test('trade-offs are shown with and without faults, and a small sample has no percentage', () => {
  const { claimResult } = sampleDynamoResult();
  const tradeoffs = [{ name: 'resurrected-items', observed: 1, of: 2, example: undefined }];
  const faultFree = sampleDynamoResult({ preset: 'none', faults: [], claimResult: { ...claimResult, tradeoffs } });
  const table = between(
    systemOf('dynamo', [...RESULTS, faultFree]),
    'observed within the fault model</caption>',
    '</table>',
  );
  expect(rowsOf(table)[1]?.slice(0, 3)).toEqual(['resurrected items', '7.3 % 6 of 82', '1 of 2']);
});

test('availability counts the runs of the correct systems', () => {
  const results = [...RESULTS, sampleResult({ preset: 'none', faults: [], seed: 9 })];
  const rows = rowsOf(between(indexOf(results), '<table class="cost stacked">', '</table>')).slice(1);
  expect(rows.map((row) => row.join(' | '))).toEqual([
    'spanner CP ✕ violated | no data | no data | none 0 in 905 answers | 420 ms | 90.5 % 905 of 1,000',
    'dynamo AP | no data | no data | stale reads 18 in 398 answers | no data | 99.5 % 398 of 400',
  ]);
});

test("a system's page begins with its profile, and lists its experiments", () => {
  const experiments = [{ name: 'commit-wait', statement: 'Waiting costs time.', faults: 'none', predictions: [] }];
  const html = systemOf('spanner', RESULTS, [{ ...SAMPLE_SYSTEMS[0]!, experiments }, SAMPLE_SYSTEMS[1]!]);
  expect(/<h2 id="(\w+)"/.exec(html)![1]).toBe('profile');
  const [situations, measures, txn] = rowsOf(between(html, 'id="profile"', '</table>')).map((row) => row.join(' | '));
  expect(situations).toContain('healthy | majority side | cut off');
  expect(measures).toBe('operation | p50 | p99 | answered | p50 | answered | verdict');
  expect(txn).toMatch(/^txn \| 2 ms n = 400 \| 16 ms n = 400 \| 90.0 % 72 of 80 \| 4.1 ms n = 72 \| 0 % 0 of 60 \|/);
  expect(textOf(html)).toContain('Latencies are simulated.');
  expect(textOf(html)).toContain('npx capcheck run spanner --experiment commit-wait');
});

test('the chart leaves out a system without a CAP choice', () => {
  const spanner = SAMPLE_SYSTEMS.find(({ name }) => name === 'spanner')!;
  const plain = { ...spanner, name: 'plain', claim: { ...spanner.claim, cap: undefined } };
  const results = [sampleResult(), sampleResult({ system: 'plain' }), sampleDynamoResult()];
  const { html } = renderReport([...SAMPLE_SYSTEMS, plain], results, []).at(-1)!;
  expect(between(html, '<figure class="bar-chart"', '</figure>')).not.toContain('plain');
});

test('a trade-off that is declared not to be an anomaly is not counted as one', () => {
  const systems = SAMPLE_SYSTEMS.map((system) => {
    const slow = {
      name: 'stale-reads',
      meaning: '',
      isAnomaly: false,
      measure: () => ({ observed: 0, of: 0, example: undefined }),
    };
    return { ...system, claim: { ...system.claim, tradeoffs: [slow] } };
  });
  expect(textOf(renderReport(systems, RESULTS, []).at(-1)!.html)).toContain('resurrected items 6 in 398 answers');
});

test('expected violations show in how many runs they occurred', () => {
  const bugs = rowsOf(between(page('index.html'), 'Injected bugs</caption>', '</table>'));
  expect(bugs[1]?.slice(2)).toEqual([
    'linearizable registers',
    'in 1 of 2 runs',
    expect.stringContaining('already been overwritten'),
  ]);
  const steps = textOf(between(page('index.html'), 'Outside the fault model</caption>', '</table>'));
  expect(steps).toContain('not caught in 1 run, 1 violated only other guarantees');
});

test('coverage marks that no run reached are named', () => {
  expect(textOf(page('system-spanner.html'))).toContain('lease expires in a commit never');
  expect(textOf(page('system-dynamo.html'))).toContain('merkle trees differ never');
});

test.each([
  [0, 'At most 1 disk is lost in a run.'],
  [2_000_000, 'At most 1 disk is lost in a run, and never within 2 s of another fault.'],
])('a system page says how many disks may be lost, with %i µs to settle', (settleMicros, text) => {
  const systems = SAMPLE_SYSTEMS.map((system) => {
    const faultModel = { ...system.claim.faultModel, disksLost: 1, settleMicros };
    return { ...system, claim: { ...system.claim, faultModel } };
  });
  const html = renderReport(systems, RESULTS, []).find(({ file }) => file === 'system-dynamo.html')?.html ?? '';
  expect(textOf(html)).toContain(text);
});

test('a system page lists variants that were not run as not run', () => {
  const [spanner] = SAMPLE_SYSTEMS;
  const pages = renderReport(spanner === undefined ? [] : [spanner], [sampleResult()], []);
  expect(textOf(pages[0]?.html ?? '')).toContain('linearizable registers not run');
});

test('a guarantee without a result was not run, unless it has a result only when it is violated', () => {
  const { claim, ...facts } = SAMPLE_SYSTEMS[0]!;
  const own = [{ name: 'usual' }, { name: 'silent', isImplicit: true }] as const;
  const guarantees = [...claim.guarantees, ...own.map((one) => ({ ...claim.guarantees[0]!, ...one }))];
  const rows = rowsOf(renderReport([{ ...facts, claim: { ...claim, guarantees } }], [sampleResult()], [])[0]!.html);
  const verdicts = own.map(({ name }) => rows.find(([title]) => title?.startsWith(name))?.[1]);
  expect(verdicts).toEqual(['○ vacuous in 0 runs', 'never violated']);
});

test('an empty report says so', () => {
  const [index] = renderReport(SAMPLE_SYSTEMS, [], []);
  expect(textOf(index?.html ?? '')).toContain('Nothing was run.');
});

test('the index shows additional measurements, and describes those that contradict the claim', () => {
  const measured: Measured = {
    recall: {
      codeVersion: '1.0',
      effort: { ranges: 3, seeds: 50 },
      variants: [
        { ...RECALLED, variant: 'no-commit-wait', found: 3 },
        { ...RECALLED, variant: 'hasty-lease', found: 2 },
      ],
      correct: [{ system: 'spanner', runs: 20, violatedSeeds: [] }],
    },
    boundary: [
      { ...BOUNDARY, fault: null, description: 'any fault inside', expected: null, violated: { liveness: 1 } },
      {
        ...BOUNDARY,
        fault: 'slow-clock',
        description: 'A clock.',
        expected: 'external-consistency',
        violated: { liveness: 0 },
      },
    ],
    other: { name: 'yesterday', pages: [], onlyHere: ['spanner, everything'], onlyThere: [] },
  };
  const index = renderReport(SAMPLE_SYSTEMS, RESULTS, [], measured).at(-1)?.html ?? '';
  const recall = between(index, '<section aria-labelledby="recall"', '</section>');
  expect(textOf(recall)).toContain(
    '1 of 2 were missed in at least one range. Without injected bugs, there was no violation in 20 runs.',
  );
  const lease = ['spanner / hasty-lease', 'external consistency', 'everything', '2 of 3 ranges', '–', '4', '2', '1'];
  expect(rowsOf(recall)).toContainEqual(lease);
  const boundary = textOf(between(index, '<section aria-labelledby="boundary"', '</section>'));
  expect(boundary).toContain('1, a bug');
  expect(boundary).toContain('0, but a violation was expected');
  const compared = textOf(between(index, '<section aria-labelledby="compared"', '</section>'));
  expect(compared).toContain('Compared with yesterday');
  expect(compared).toContain('Only in this report');
});
