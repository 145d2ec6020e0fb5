import * as fc from 'fast-check';
import { render } from 'preact-render-to-string';
import { expect, test } from 'vitest';
import { Diagram } from '../../../../../src/report/html/sequence/diagram.tsx';
import { arrangeLanes } from '../../../../../src/report/html/sequence/lanes.ts';
import { diagramRows } from '../../../../../src/report/html/sequence/rows.ts';
import type { PartitionCut, RunStep, StepSequence } from '../../../../../src/report/html/sequence/step.ts';
import { everyMatch } from '../../../../helpers/report/html.ts';

type Link = readonly [string, string];

const across = (from: string, to: string) => from.split(' ').flatMap((a) => to.split(' ').map((b): Link => [a, b]));
const split = (a: string, b: string) => [...across(a, b), ...across(b, a)];

function cutOf(links: readonly Link[], fields: Partial<PartitionCut> = {}): PartitionCut {
  const bySender = [...Map.groupBy(links, ([from]) => from)];
  const blocked = Object.fromEntries(bySender.map(([from, own]) => [from, own.map(([, to]) => to)]));
  return { isShown: true, fromNanos: 0, toNanos: 1e9, blocked, ...fields };
}

/** Messages such as `c1>n1`, or `n1xn2` for a lost one. */
function sequenceOf(messages: string, ...cuts: PartitionCut[]): StepSequence {
  const steps = messages.split(' ').map((text, i): RunStep => {
    const [from, node] = text.split(/[>x]/) as [string, string];
    const fate = text.includes('x') ? 'lost' : undefined;
    return { type: 'message', nanos: i, sentNanos: i, from, node, text: `m${i}`, operation: -1, role: 'chosen', fate };
  });
  const rest = { messages: 0, elections: 0, leaders: [], outages: [], names: [], isTimed: true };
  return { ...rest, steps, cuts, clients: ['c1', 'c2'] };
}

/** The lifelines, with `|` where a wall begins. */
function layoutOf(sequence: StepSequence): string {
  const { nodes, walls } = arrangeLanes(sequence, sequence.steps);
  const signs = { left: '<', right: '>' };
  return nodes
    .flatMap((node) => [
      node,
      ...walls.filter(({ left }) => left === node).map(({ passes }) => (passes === undefined ? '|' : signs[passes])),
    ])
    .join(' ');
}

test.each([
  ['no partition', 'c2>n2 c1>n1', [], 'c1 c2 n1 n2'],
  ['halves', 'c2>n2 n2xn1 n2>n3 c1>n1', split('n1 c1', 'n2 n3 c2'), 'c2 n2 n3 | n1 c1'],
  ['a one-way cut', 'n1>n2 n2xn1', across('n2', 'n1'), 'n1 > n2'],
  ['a bridge', 'n1>n2 n1xn3 n3>n2', split('n1', 'n3'), 'n1 | n2 n3'],
  ['clients that reach both sides', 'c1>n1 n1xn2 c2>n2', split('n1', 'n2'), 'c1 n1 | n2 c2'],
  ['steps on only one side', 'c1>n1', split('n1 c1', 'c2 n2 n3'), 'c1 n1 | n2'],
])('the lifelines under %s', (_, messages, links, layout) => {
  expect(layoutOf(sequenceOf(messages, ...(links.length === 0 ? [] : [cutOf(links)])))).toBe(layout);
});

test('a bridge has a lifeline even if no step touches it', () => {
  expect(layoutOf(sequenceOf('n1xn3', cutOf(split('n1', 'n3'), { bridge: 'n2' })))).toBe('n1 | n2 n3');
});

test('where the sides change, the order is that of the partition that the failure needs', () => {
  const needed = cutOf(split('n2', 'n1 n3'), { toNanos: 1 });
  const other = cutOf(split('n1', 'n2 n3'), { fromNanos: 2, isShown: false });
  const sequence = sequenceOf('n1>n3 n1xn2 n1xn3 n1xn2', needed, other);
  expect(layoutOf(sequence)).toBe('n1 | n3 | n2');
  expect(arrangeLanes(sequence, sequence.steps).sides.map(({ servers }) => servers)).toEqual([['n1', 'n3'], ['n2']]);
});

test('a lost message ends at the wall, which lasts as long as the cut', () => {
  const sequence = sequenceOf('n1>n2 n1xn3 n1>n3', cutOf(split('n1', 'n2 n3'), { fromNanos: 1, toNanos: 2 }));
  const svg = render(Diagram({ sequence, rows: diagramRows(sequence) }));
  const [x, y, , height] = /<g class="wall"><rect x="(.*?)" y="(.*?)" width="(.*?)" height="(.*?)"/.exec(svg)!.slice(1);
  const ends = everyMatch(svg, /class="shaft" d="M\S+ \d+H([\d.]+)/g).map(Number);
  expect(ends.map((end) => end > Number(x))).toEqual([true, false, true]);
  expect(Number(x) - ends[1]!).toBeLessThan(10);
  expect(everyMatch(svg, /translate\(0 (\d+)\)/g).slice(1)).toEqual([y, String(Number(y) + Number(height))]);
});

test('under any cut, a wall says only what is true', () => {
  const node = fc.constantFrom('c1', 'c2', 'n1', 'n2', 'n3', 'n4');
  const links = fc.array(
    fc.tuple(node, node).filter(([a, b]) => a !== b),
    { minLength: 1, maxLength: 14 },
  );
  const property = fc.property(links, links, fc.boolean(), (messages, oneWay, isMutual) => {
    const cut = isMutual ? oneWay.flatMap(([a, b]) => split(a, b)) : oneWay;
    const isCut = (a: string, b: string) => cut.some(([from, to]) => from === a && to === b);
    const sequence = sequenceOf(messages.map(([a, b]) => `${a}${isCut(a, b) ? 'x' : '>'}${b}`).join(' '), cutOf(cut));
    const { nodes, walls } = arrangeLanes(sequence, sequence.steps);
    expect(new Set(nodes).size).toBe(nodes.length);
    expect(nodes).toEqual(expect.arrayContaining(messages.flat()));
    const isFree = (a: string) => nodes.every((b) => !isCut(a, b) && !isCut(b, a));
    for (const { left, right, passes, isPartial } of walls) {
      const [from, to] = [nodes.indexOf(left), nodes.indexOf(right)];
      expect(nodes.slice(from + 1, to).every(isFree)).toBe(true);
      expect(isCut(left, right) || isCut(right, left)).toBe(true);
      const [near, far] = [nodes.slice(0, from + 1), nodes.slice(to)].map((side) => side.filter((a) => !isFree(a)));
      const pairs = isPartial ? [] : across(near!.join(' '), far!.join(' '));
      for (const [a, b] of pairs) expect([isCut(a, b), isCut(b, a)]).toEqual([passes !== 'right', passes !== 'left']);
      if (isPartial) expect(passes).toBeUndefined();
    }
    if (messages.some(([a, b]) => isCut(a, b))) expect(walls).not.toEqual([]);
  });
  return fc.assert(property, { numRuns: 500 });
});
