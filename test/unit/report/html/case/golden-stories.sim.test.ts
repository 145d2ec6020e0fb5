import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import type { Plan } from '../../../../../src/definition/plan.ts';
import { faultIntervals } from '../../../../../src/history/fault-intervals.ts';
import { FAULTS } from '../../../../../src/nemesis/faults/catalogue.ts';
import { nounsOfFault } from '../../../../../src/report/html/faults.ts';
import { caseViewOf } from '../../../../../src/report/html/case/case-view.ts';
import { chooseSteps } from '../../../../../src/report/html/sequence/choose-steps.ts';
import { casePage } from '../../../../../src/report/html/page-html.ts';
import { loadFailureCase } from '../../../../../src/actions/run/load-failure.ts';
import { withoutFault, withoutOperation } from '../../../../../src/search/explain/explain-plan.ts';
import { explanationPath } from '../../../../../src/search/explain/explanation.ts';
import { violationsOf } from '../../../../../src/search/plans/run-result.ts';
import { withoutEachCondition } from '../../../../../src/search/shrink/conditions.ts';
import { probe, evidenceOf } from '../../../../../src/search/shrink/probe.ts';
import { findAnomaly } from '../../../../../src/search/shrink/signature.ts';
import { ALL_SYSTEMS, readCase, simulatePlan, systemNamed } from '../../../../helpers/bundled.ts';
import {
  between,
  diagramOf,
  everyMatch,
  markupOf,
  stepsOf,
  textOf as wholeTextOf,
} from '../../../../helpers/report/html.ts';
import { scaled } from '../../../../helpers/scale.ts';

const HISTORIES = fileURLToPath(new URL('../../../../../histories/', import.meta.url));

/** One case for each guarantee that golden cases break: ten and more kinds of anomalies. */
const GOLDEN = ALL_SYSTEMS.flatMap(({ name }) => {
  const folder = `${HISTORIES}${name}`;
  if (!existsSync(folder)) return [];
  const files = readdirSync(folder).filter((file) => file.endsWith('.case.json'));
  return files.map((file) => [`${name}/${file}`] as const);
});

/**
 * Raw data that a newcomer cannot interpret: process ids, line numbers, null values, microsecond counts, code objects.
 */
const RAW =
  /\bprocess \d|\boperations? \d|\bobservations? \d|\d µs from|\bnull\b|undefined|\[object|[{}]|\b1\d{9}\b|\bafter the heal\b/;

/** Leaves out the values that a model gave to an assertion. Pages show them as they are, since only the model knows them. */
function withoutAssertedValues(text: string): string {
  return text
    .replaceAll(/(broke the invariant .*?) with \{.*?\}(?=[#A-Z.])/g, '$1')
    .replaceAll(/ commits .*? at position \d+/g, ' commits an entry')
    .replaceAll(/(, where \S+ committed) .*?\. src\//g, '$1 another. src/');
}

/** Kinds of garbled sentences, each of which templates produce easily. */
const GARBLED: Readonly<Record<string, RegExp>> = {
  'a plural after 1':
    /(?<![\w.,/-])1 (?:in-sync )?(?:unit|cent|replica|record|request|event|message|attempt|driver|time|call|write|owner|sibling)s\b/,
  'a singular after another number':
    /(?<![\w.,/-])(?:[02-9]|\d{2,}) (?:unit|cent|replica|request|event|message|attempt|driver|time|owner|sibling)\b(?! \w+s\b)/,
  'two prepositions': /\b(?:of|by|to|with|at|from) (?:of|by|to|with|at|from) /,
  'a repeated word': /\b([a-z]{2,}) \1\b(?!-)/i,
  'doubled punctuation': /[.,;:] ?[,;:]|[,;:] ?\.(?!\w)|(?<!\.)\.\.(?!\.)/,
  'hours in seconds': /(?<![\d.])\d{4,}(?:\.\d+)? s\b/,
};

/**
 * The text of some markup, without data that pages quote as clients saw it: the records of kafka's workers are objects,
 * and null is the value of an unwritten key, and of a trip without a driver.
 */
function textOf(markup: string): string {
  return wholeTextOf(markup)
    .replaceAll(/\{of: \d+, by: &quot;[\w/]+&quot;\}/g, 'a bill')
    .replaceAll(/(?<=read key \S+ as |initially the state is |contained \[)null/g, 'nothing');
}

/** The causes at the end of a headline, in the singular: `…; triggered by 2 crashes and a power loss.` */
function causesIn(headline: string): ReadonlySet<string> {
  const [, causes] = /; (?:no fault was required.*|triggered by (.*))\.$/.exec(headline) ?? ['', 'none is told'];
  const singular = new Map(FAULTS.map(({ nouns: [one, several] }) => [several, one]));
  const names = causes?.split(/, | and /).map((cause) => cause.replace(/^(?:an?|\d+) /, '')) ?? [];
  return new Set(names.map((name) => singular.get(name) ?? name));
}

test('there are minimal cases of all systems', () => {
  const minimal = GOLDEN.filter(([file]) => readCase(`${HISTORIES}${file}`).shrunk?.end === 'minimal');
  expect(minimal.length).toBeGreaterThan(30);
  expect(new Set(minimal.map(([file]) => file.split('/')[0]))).toEqual(new Set(ALL_SYSTEMS.map(({ name }) => name)));
});

/** Every sentence of the pages, to be read by a person: `reports/sentences.txt`. */
const sentences = new Set<string>();
afterAll(() => {
  const reports = fileURLToPath(new URL('../../../../../reports/', import.meta.url));
  mkdirSync(reports, { recursive: true });
  writeFileSync(`${reports}sentences.txt`, [...sentences].map((sentence) => `${sentence}\n`).join(''));
});

const STRIDE = Math.ceil(GOLDEN.length / scaled(GOLDEN.length));

describe.each(GOLDEN.filter((_, index) => index % STRIDE === 0))('the page of %s', async (file) => {
  const recorded = readCase(`${HISTORIES}${file}`);
  const { plan, shrunk } = recorded;
  const { run, result } = simulatePlan(plan);
  const { explanation } = await loadFailureCase({
    system: systemNamed(plan.system),
    path: `${HISTORIES}${file}`,
    recorded,
  });
  const system = ALL_SYSTEMS.find(({ name }) => name === result.system);
  const html = casePage(
    {
      caseFile: file,
      result,
      run,
      ...(shrunk === undefined ? {} : { shrunk }),
      ...(explanation === undefined ? {} : { explanation }),
    },
    system,
  );
  // Tables show the history as it was recorded.
  const reported = markupOf(html).replace(/<table[^]*?<\/table>/g, '');
  const said = [...reported.matchAll(/<(p|li|h1|figcaption|summary|caption)\b([^]*?)<\/\1>/g)].map(([, , text = '']) =>
    textOf(`<p${text}`),
  );
  said.push(textOf(between(html, '<section aria-labelledby="verdicts"', '</section>')));
  sentences.add(`\n${file}`);
  for (const sentence of said) sentences.add(sentence);

  // The labels of messages and writes quote the model's own data.
  const told = chooseSteps(caseViewOf({ caseFile: file, result, run, ...(shrunk && { shrunk }) }, system))!
    .steps.filter(({ type, json }) => type !== 'message' && type !== 'write' && json === undefined)
    .map(({ text }) => textOf(text.replaceAll('"', '&quot;')).replaceAll('&quot;', '"'));

  test('has no sentence with something undefined', () => {
    const prose = said.map(withoutAssertedValues);
    expect(prose.filter((sentence) => /\[object|undefined|NaN|(?<! as )\bnull\b|\bprocess \d/.test(sentence))).toEqual(
      [],
    );
  });

  test('has no garbled headline, step or anomaly', () => {
    const anomalies = violationsOf(result).map(({ anomaly }) => anomaly.message);
    const texts = [textOf(between(html, '<h1 class="sentence">', '</h1>')), ...told];
    const found = Object.entries(GARBLED).flatMap(([kind, pattern]) =>
      [...texts, ...anomalies].filter((text) => pattern.test(text)).map((text) => `${kind}: ${text}`),
    );
    expect(found).toEqual([]);
  });

  test('has an explanation if one stands beside it', () => {
    expect(explanation !== undefined).toBe(existsSync(explanationPath(`${HISTORIES}${file}`)));
  });

  test('says in its first sentences what went wrong, and for whom', () => {
    const opening = between(html, '<h1 class="sentence">', '</header>');
    const witness = textOf(between(html, '<p class="witness">', '</p>'));
    expect(withoutAssertedValues(textOf(opening))).not.toMatch(RAW);
    expect(witness).toMatch(/^\S.*\.$/s);
    expect(textOf(opening)).not.toContain('is violated:');
  });

  test('has a diagram without raw data, with the transactions that the witness names', () => {
    const steps = stepsOf(html);
    expect(told.filter((text) => RAW.test(text))).toEqual([]);
    expect(diagramOf(html)).toMatch(/class="row \w+ violation"|class="row fault/);
    const named = everyMatch(between(html, '<p class="witness">', '</p>'), />(T\d+)</g);
    expect(everyMatch(steps.join(), /\b(T\d+)\b/g)).toEqual(expect.arrayContaining([...named]));
    // Without a trace, a lone operation has a single row.
    expect(steps.length).toBeGreaterThanOrEqual(Math.min(2, Math.max(1, run.history.invocations.length)));
    expect(diagramOf(html)).toMatch(/href="#near-\d+"/);
  });

  test('has a timeline with the faults of its story, and with a client operation if there is one', () => {
    const story = diagramOf(html);
    const timeline = between(html, 'id="timeline-place"', '<figcaption');
    const faultsIn = (markup: string): string[] => [...everyMatch(markup, /href="#fault-(\d+)"/g)];
    expect(faultsIn(timeline)).toEqual(expect.arrayContaining(faultsIn(story)));
    if (shrunk?.end === 'minimal' && run.history.invocations.length > 0)
      expect(timeline).toMatch(/class="[^"]*\b(ok|fail|info)\b/);
  });

  test('names exactly what the failure requires, as shown by runs without each part', async ({ skip }) => {
    skip(shrunk?.end !== 'minimal', 'the case is not known to be minimal');
    const signature = shrunk?.signature ?? { guarantee: '', kind: '' };
    const shows = async (candidate: Plan): Promise<boolean> =>
      (await probe(systemNamed(candidate.system), { plan: candidate, signature, isControlled: false })).evidence !==
      undefined;
    const story = diagramOf(html);
    const headline = textOf(between(html, '<h1 class="sentence">', '</h1>'));

    const showsWithout = await Promise.all(plan.faults.map((fault) => shows(withoutFault(plan, fault))));
    const needed = plan.faults.filter((_, i) => !showsWithout[i]);
    const reported = everyMatch(story, /href="#fault-(\d+)"/g).map(Number);
    const ids = faultIntervals(run.history).flatMap(({ number, id }) => (reported.includes(number) ? [id] : []));
    expect(new Set(ids)).toEqual(new Set(needed.map(({ id }) => id)));
    const conditions = explanation?.conditions.filter(({ isNecessary }) => isNecessary) ?? shrunk?.conditions ?? [];
    for (const { name, plan: without } of withoutEachCondition(system!, plan))
      if (conditions.some((condition) => condition.name === name)) expect(await shows(without), name).toBe(false);
    expect(causesIn(headline)).toEqual(
      new Set([
        ...needed.map(({ kind }) => nounsOfFault(kind)[0]),
        ...conditions.map(({ name }) => name).filter((name) => name !== 'link priorities'),
      ]),
    );

    const anomaly = findAnomaly(result.claimResult, signature);
    if (anomaly === undefined) throw new Error('the case fails in another way');
    const best = { plan, ...evidenceOf(system!, run, anomaly) };
    const isRequired = await Promise.all(
      [...run.invokedAt.keys()].map(async (id) => !(await shows(withoutOperation(best, id)))),
    );
    expect(isRequired).not.toContain(false);
    const drawn = everyMatch(story, /class="(waiting) /g).length;
    const others = Number(/(\d+) more operations? in the table/.exec(html)?.[1] ?? 0);
    expect(drawn + others).toBeGreaterThanOrEqual(isRequired.length);
  });
});
