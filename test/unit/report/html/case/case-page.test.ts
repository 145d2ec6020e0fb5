import { expect, test } from 'vitest';
import { faultIntervals } from '../../../../../src/history/fault-intervals.ts';
import { sentence } from '../../../../../src/history/text/sentence.ts';
import { failureHeadline } from '../../../../../src/report/html/case/headline.ts';
import { type PageData, unpackSubject } from '../../../../../src/report/html/page-data.ts';
import { casePage } from '../../../../../src/report/html/page-html.ts';
import { shrunkFrom } from '../../../../../src/search/shrink/shrunk-from.ts';
import { drawPlan, systemNamed } from '../../../../helpers/bundled.ts';
import { between, everyMatch, stepsOf, textOf } from '../../../../helpers/report/html.ts';
import { decompress } from '../../../../helpers/report/rendered.ts';
import { caseOf, lostAdditionCase, staleReadCase } from '../../../../helpers/report/sample-cases.ts';
import { SAMPLE_SYSTEMS } from '../../../../helpers/report/sample-systems.ts';

const [SPANNER, DYNAMO] = SAMPLE_SYSTEMS;
const STALE_READ = casePage(staleReadCase(), SPANNER);
const LOST_ADDITION = casePage(lostAdditionCase(), DYNAMO);

/** The picture of the time around the violation. */
function zoomed(html: string): string {
  return between(html, 'id="timeline-place"', '<figcaption');
}

test('the first sentence says what broke, the second one what was seen', () => {
  expect(between(STALE_READ, '<h1', '</h1>')).toContain(
    'A read returned a value that had already been overwritten when the read began.',
  );
  expect(textOf(between(STALE_READ, '<p class="witness">', '</p>'))).toContain(
    'c1’s read of key 3C returned 17, although c4’s write of 41 to key 3B had been acknowledged',
  );
});

test('the page names system, choice, guarantee, seed, preset and the command that reproduces it', () => {
  const text = textOf(STALE_READ);
  for (const fact of [
    'CAP choice CP',
    'Guarantee linearizable registers',
    'Anomaly stale-read',
    'Seed 17',
    'Faults split-brain',
  ])
    expect(text).toContain(fact);
  expect(text).toContain('npx capcheck replay reports/cases/spanner-unsafe-snapshot-17.json');
});

test('cited entries of the nemesis read as sentences', () => {
  const { run, result, caseFile } = lostAdditionCase();
  const entries = run.history.nemesis().filter(({ f }) => f.endsWith('-power-loss') || f === 'heal');
  const anomaly = { kind: 'outage', ...sentence`Nothing worked.`, operations: entries.map(({ index }) => index) };
  const html = casePage(caseOf(result, run.history, 'no-lost-addition', [anomaly], caseFile), DYNAMO);
  const story = stepsOf(html).join();
  expect(story).toMatch(/A Fault 3 Power lost on n5.*B Fault 3 ends\..*C All faults end\./);
  expect(story).not.toContain('nemesis');
});

test('the version of the code is named where it is known', () => {
  expect(textOf(STALE_READ)).not.toContain('Code version');
  expect(textOf(casePage({ ...staleReadCase(), codeVersion: '0.1.0+ab12' }, SPANNER))).toContain(
    'Code version 0.1.0+ab12',
  );
});

test('distinguishes an injected bug, a real bug and a run outside the fault model', () => {
  const standing = (html: string): string => textOf(between(html, '<p class="standing', '</p>'));
  expect(standing(STALE_READ)).toContain('Injected bug. A replica answers');
  expect(standing(casePage(staleReadCase({ variant: null }), SPANNER))).toContain(
    'Within the fault model. spanner claims to tolerate every fault in this run, so this is a bug',
  );
  const past = staleReadCase({ variant: null, outsideFaultModel: 'clock-beyond-uncertainty' });
  expect(standing(casePage(past, SPANNER))).toContain(
    'Outside the fault model. Clocks of servers are set off by up to 300 ms, far more than TrueTime advertises. spanner does not claim to tolerate',
  );
});

test('every cited operation is marked and lettered in the picture', () => {
  const cited = /data-cited="([^"]+)"/g;
  expect(everyMatch(zoomed(STALE_READ), cited)).toEqual(['C', 'A', 'B']);
  expect(everyMatch(STALE_READ, /class="(ring)"/g)).toHaveLength(3 + 1);
});

test('a cited server observation gets a separate lane', () => {
  const names = everyMatch(LOST_ADDITION, /<text[^>]*>(\w+)<tspan class="detail"[^>]*>server<\/tspan>/g);
  expect(names).toEqual(['n4']);
  expect(zoomed(LOST_ADDITION)).toContain('class="op observed"');
});

test('outcomes differ in form: solid, hollow with a cross, hatched and fading', () => {
  const picture = zoomed(STALE_READ);
  expect(everyMatch(picture, /class="op (\w+)"/g).toSorted()).toEqual(['fail', 'info', 'ok', 'ok', 'ok']);
  expect(everyMatch(picture, /class="(cross|fade)"/g).toSorted()).toEqual(['cross', 'fade']);
});

test('only faults in the zoomed window are drawn there, with their numbers from the list', () => {
  expect(everyMatch(zoomed(STALE_READ), /href="#fault-(\d+)"/g)).toEqual(['2', '3']);
  expect(textOf(between(STALE_READ, 'id="fault-2"', '</li>'))).toContain(
    'n1 and n2 on one side, n3, n4 and n5 on the other',
  );
});

test('the diagram has the needed faults and the cited operations in time order', () => {
  const untested = stepsOf(STALE_READ).filter((step) => step.startsWith('Fault'));
  expect(untested.filter((step) => !step.endsWith('It may not matter.'))).toEqual([]);
  const failure = staleReadCase();
  const plan = drawPlan({ system: 'spanner', seed: 1, preset: 'everything' });
  const needed = faultIntervals(failure.run.history)
    .slice(1, 3)
    .map(({ id }) => id!);
  const shrunk = shrunkFrom(plan, { plan, runs: 1, end: 'budget', needed }, { guarantee: '', kind: '' });
  const page = casePage({ ...failure, run: { ...failure.run, plan }, shrunk }, systemNamed('spanner'));
  const story = stepsOf(page).join();
  expect(story.match(/Fault \d(?=[^,]*may not matter)/g)).toEqual(['Fault 1']);
  const reported = [
    'Fault 2 Partition (halves): n1 and n2 on one side, n3, n4 and n5 on the other. c1 is with n1, c3 with n3 and c4 with n4. Until 4.300 s.,',
    'A c3: write of 17 to key 3 succeeded after 22 ms',
    'Fault 3 On n5 the clock is set 350 µs back.',
    'B c4: write of 41 to key 3 succeeded',
    'C c1: read of key 3 returned 17 after 18.7 ms',
  ];
  const places = reported.map((line) => story.indexOf(line));
  expect(places).not.toContain(-1);
  expect(places).toEqual(places.toSorted((a, b) => a - b));
});

test('a server observation is reduced to the cited key', () => {
  const story = stepsOf(LOST_ADDITION).join();
  expect(story).toContain('n4: holds item-18 for c2 (owners: n3, n4 and n5)');
});

test('the table near the violation has the cited operations and what was open meanwhile', () => {
  const table = between(STALE_READ, 'Cited operations and concurrent events</caption>', '</table>');
  expect(everyMatch(table, /<tr id="near-(\d+)" class="cited"/g)).toEqual(['60', '64', '68']);
  expect(textOf(table)).toContain('timeout');
});

test("the page embeds its full run, and can be regenerated from that and the system's descriptions", () => {
  for (const [html, system] of [
    [STALE_READ, SPANNER],
    [LOST_ADDITION, DYNAMO],
  ] as const) {
    const packed = decompress(between(html, 'id="run-data">', '</script>').replace('id="run-data">', ''));
    const { checked } = unpackSubject(packed as PageData);
    expect('run' in checked && casePage(checked, system)).toBe(html);
  }
});

test('every link inside a page leads somewhere, and no id is used twice', () => {
  for (const html of [STALE_READ, LOST_ADDITION]) {
    const ids = everyMatch(html, / id="([^"]+)"/g);
    expect(new Set(ids).size).toBe(ids.length);
    for (const target of everyMatch(html, /href="#(?!op-)([^"]+)"/g)) expect(ids).toContain(target);
  }
});

test('a history of unknown origin and an unknown system still have a page', () => {
  const { result, run, caseFile } = staleReadCase();
  const html = casePage({ caseFile, result: { ...result, system: 'elsewhere' }, run }, undefined);
  expect(textOf(html)).toContain('The variant unsafe-snapshot has an injected bug.');
});

test('the headline of an incident says what happened, until the necessary faults are known', () => {
  const failure = staleReadCase({ preset: 'leap-second-2012', variant: null });
  const what = 'A read returned a value that had already been overwritten when the read began';
  const incident = 'time servers step at a leap second one after another, or smear it';
  const system = systemNamed('spanner');
  expect(failureHeadline(failure, system)).toBe(`${what}; incident: ${incident}.`);
  const drawn = drawPlan({ system: 'spanner', seed: 1, preset: 'split-brain' });
  const partition = drawn.faults.find(({ kind }) => kind === 'partition')!;
  const afterBudget = (faults: typeof drawn.faults, needed: readonly number[]) => {
    const plan = { ...drawn, faults };
    const shrunk = shrunkFrom(drawn, { plan, runs: 1, end: 'budget', needed }, { guarantee: '', kind: '' });
    return failureHeadline({ ...failure, run: { plan, isSimulated: true }, shrunk }, system);
  };
  expect(afterBudget([], [])).toContain(`${what}; no fault was required`);
  expect(afterBudget([partition], [partition.id])).toBe(`${what}; triggered by a partition.`);
  expect(afterBudget([partition], [])).toBe(failureHeadline(failure, system));
});

test('a guarantee is labelled with its evidence and its parameters', () => {
  const { result, ...rest } = staleReadCase();
  const terms = { evidence: 'white-box', parameters: { settleMicros: 3_000_000, leaseMargin: 1.5 } } as const;
  const guarantees = result.claimResult.guarantees.map((one) => ({ ...one, ...terms }));
  const html = casePage(
    { ...rest, result: { ...result, claimResult: { ...result.claimResult, guarantees } } },
    SPANNER,
  );
  for (const part of [between(html, '<dl class="card">', '</dl>'), between(html, 'id="verdicts"', '</section>')])
    expect(textOf(part)).toContain('linearizable registers white-box; settle 3 s, lease margin 1.5');
});

test("an anomaly's own headline replaces the description of its kind", () => {
  const { result, run, caseFile } = staleReadCase();
  const anomaly = { kind: 'stale-read', ...sentence`Details.`, headline: sentence`the write of ${41} was lost` };
  const failure = caseOf(result, run.history, 'linearizable-registers', [anomaly], caseFile);
  expect(failureHeadline(failure, SPANNER)).toBe('The write of 41 was lost.');
});

const LEASE = { setting: 'lease', value: '1 s', reason: 'More failovers.' };

test.each([
  ['that every run has', LEASE, 'minimal', false],
  [
    'that shrinking has turned off',
    { ...LEASE, appliesTo: (): boolean => false, without: { lease: 10 } },
    'minimal',
    false,
  ],
  [
    'that shrinking may not have tried',
    { ...LEASE, appliesTo: (): boolean => true, without: { lease: 10 } },
    'budget',
    false,
  ],
  ['that shrinking had to keep', { ...LEASE, appliesTo: (): boolean => true, without: { lease: 10 } }, 'minimal', true],
] as const)('whether the opening names an exaggerated setting %s', (_, exaggeration, end, isNamed) => {
  const failure = staleReadCase();
  const plan = { ...failure.run.plan, faults: [] };
  const shrunk = shrunkFrom(plan, { plan, runs: 1, end }, { guarantee: '', kind: '' });
  const system = {
    ...SPANNER!,
    original: { company: 'Acme', choice: 'stated' as const, exaggerations: [exaggeration] },
  };
  const reported = { ...failure, run: { ...failure.run, plan }, shrunk };
  expect(failureHeadline(reported, system)).toMatch(/; no fault was required\.$/);
  expect(between(casePage(reported, system), '<div class="opening"', '<dl').includes('lease. In the model: 1 s.')).toBe(
    isNamed,
  );
});

test('folds the details of a violation, but not the timeline of a run without messages', () => {
  const html = casePage(staleReadCase(), SPANNER);
  const folded = everyMatch(html, /<details class="fold"><summary><h2 id="([\w-]+)"/g);
  expect(folded).toEqual(expect.arrayContaining(['operations', 'faults', 'verdicts', 'facts']));
  expect(everyMatch(html, /<h2 id="([\w-]+)"/g).filter((id) => !folded.includes(id))).toEqual(
    expect.arrayContaining(['timeline']),
  );
});
