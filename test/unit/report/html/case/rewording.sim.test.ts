import { existsSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { formatParts, type Part } from '../../../../../src/history/text/part.ts';
import { casePage } from '../../../../../src/report/html/page-html.ts';
import type { FailureCase } from '../../../../../src/report/html/report-view.ts';
import { loadFailureCase } from '../../../../../src/actions/run/load-failure.ts';
import { Random } from '../../../../../src/workloads/random.ts';
import { ALL_SYSTEMS, readCase, systemNamed } from '../../../../helpers/bundled.ts';
import { between, diagramOf, everyMatch, markupOf } from '../../../../helpers/report/html.ts';
import { scaled } from '../../../../helpers/scale.ts';

const HISTORIES = fileURLToPath(new URL('../../../../../histories/', import.meta.url));

/** A sample of each system's recorded cases; all of them at full scale. */
const CASES = ALL_SYSTEMS.filter(({ name }) => existsSync(`${HISTORIES}${name}`)).flatMap(({ name }) => {
  const files = readdirSync(`${HISTORIES}${name}`).filter((file) => file.endsWith('.case.json'));
  return files.slice(0, scaled(files.length)).map((file) => `${name}/${file}`);
});

/** Words that a renderer would mistake for citations, keys or timestamps if it read the text. */
const WORDS = [
  'lorem',
  'ipsum',
  'T1',
  '(operation 2)',
  'operations 3 and 4',
  'x',
  'n1',
  'client 0',
  '1234567890123 µs',
];

test.each(CASES)('rewording the anomalies of %s changes no link, step or value on its page', async (file) => {
  const recorded = readCase(`${HISTORIES}${file}`);
  const system = systemNamed(recorded.plan.system);
  const failure = await loadFailureCase({ system, path: `${HISTORIES}${file}`, recorded });
  const pageWith = (reword: (text: string) => string): string => {
    const result = reworded(failure.result, reword) as FailureCase['result'];
    return markupOf(casePage({ ...failure, result }, system));
  };
  const random = new Random(file);
  const original = pageWith((text) => text);
  const scrambled = pageWith(() => `⟦${random.pick(WORDS)} ${random.pick(WORDS)}⟧`);
  const bracketed = pageWith((text) => `⟦${text}⟧`);

  expect(between(scrambled, '<p class="witness">', '</p>')).toContain('⟦');
  expect(withoutFixedText(scrambled)).toBe(withoutFixedText(bracketed));
  expect(linksOf(scrambled)).toEqual(linksOf(original));
  expect(storyOf(scrambled)).toBe(storyOf(original));
});

/** Replaces the fixed text of every sentence in a value: messages, headlines, steps and the reasons of cycles. */
function reworded(value: unknown, reword: (text: string) => string): unknown {
  if (Array.isArray(value)) return value.map((item) => reworded(item, reword));
  if (typeof value !== 'object' || value === null) return value;
  const copy = Object.fromEntries(Object.entries(value).map(([name, field]) => [name, reworded(field, reword)]));
  if (!('message' in value && 'operations' in value)) return copy;
  const given = (copy['parts'] ?? [{ kind: 'text', text: value.message }]) as readonly Part[];
  const parts = given.map((part) => (part.kind === 'text' ? { ...part, text: reword(part.text) } : part));
  return { ...copy, parts, message: formatParts(parts) };
}

/** The size of a headline's type depends on the length of its text too. */
function withoutFixedText(html: string): string {
  return html.replace(/⟦[^⟧]*⟧/g, '').replace('"headline long"', '"headline"');
}

function linksOf(html: string): readonly string[] {
  return everyMatch(html, /href="([^"]*)"/g);
}

function storyOf(html: string): string {
  return diagramOf(html);
}
