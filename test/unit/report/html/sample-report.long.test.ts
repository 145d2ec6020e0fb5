import { expect, test } from 'vitest';
import { type PageData, unpackSubject } from '../../../../src/report/html/page-data.ts';
import { ALL_SYSTEMS } from '../../../helpers/bundled.ts';
import { everyMatch } from '../../../helpers/report/html.ts';
import { decompress, renderReport } from '../../../helpers/report/rendered.ts';
import { makeSampleReport } from '../../../helpers/report/sample-report.ts';

const { pages, results, measured } = await makeSampleReport();
const CASES = pages.filter(({ file }) => file.startsWith('case-'));

test.each([
  ['a cycle', '<svg class="cycle"'],
  ['an explanation', 'id="explain"'],
  ['the shrinking of a run', 'Shrinking reduced the run from '],
  ['a likelihood curve', 'class="likelihood"'],
  ['attempts at an order', '<svg class="linearization"'],
  ['what servers recorded', 'id="observations"'],
  ['plots of clocks', 'class="interval'],
])('a case shows %s', (_, mark) => {
  expect(CASES.filter(({ html }) => html.includes(mark))).not.toEqual([]);
});

test('pages can be regenerated from their embedded data', () => {
  const carried = CASES.flatMap(({ html }) => {
    const [data = ''] = everyMatch(html, /id="run-data">([^<]*)</g);
    const { checked } = unpackSubject(decompress(data) as PageData);
    return 'run' in checked ? [checked] : [];
  });
  const remade = renderReport(ALL_SYSTEMS, results, carried, measured);
  // Strings of this length are compared before they are shown: a difference would fill the screen.
  const unlike = remade.filter(({ html }, i) => html !== pages[i]?.html).map(({ file }) => file);
  expect(unlike).toEqual([]);
  expect(remade).toHaveLength(pages.length);
});

test.each([
  ['recall', 'id="recall"'],
  ['boundary', 'id="boundary"'],
])('the index has the table of %s', (_, mark) => {
  expect(pages.at(-1)?.html).toContain(mark);
});
