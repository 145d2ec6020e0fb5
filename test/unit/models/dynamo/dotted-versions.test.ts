import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  addDot,
  compareVersions,
  contextOf,
  type Dot,
  type DotSet,
  formatDots,
  hasDot,
  identityOf,
  mergeSiblings,
  NO_DOTS,
  type Version,
} from '../../../../src/models/dynamo/servers/dotted-versions.ts';

const anyDot = fc.record({ actor: fc.constantFrom('a', 'b', 'c'), count: fc.integer({ min: 1, max: 8 }) });
const anyDots = fc.array(anyDot, { maxLength: 12 });

function setOf(dots: readonly Dot[]): DotSet {
  return dots.reduce(addDot, NO_DOTS);
}

/** The obvious set of dots. */
function namesOf(dots: readonly Dot[]): Set<string> {
  return new Set(dots.map(({ actor, count }) => `${actor}${count}`));
}

const ALL: readonly Dot[] = ['a', 'b', 'c'].flatMap((actor) =>
  Array.from({ length: 9 }, (_, i) => ({ actor, count: i + 1 })),
);

describe('a set of dots', () => {
  test('has a dot without those before it', () => {
    const set = setOf([{ actor: 'a', count: 5 }]);
    expect(hasDot(set, { actor: 'a', count: 5 })).toBe(true);
    expect(hasDot(set, { actor: 'a', count: 4 })).toBe(false);
    expect(formatDots(set)).toBe('a:0+5');
  });

  test('is a plain version vector when nothing is missing', () => {
    expect(formatDots(setOf([2, 3, 1].map((count) => ({ actor: 'a', count }))))).toBe('a:3');
  });

  test('contains exactly the added elements', async () => {
    await fc.assert(
      fc.property(anyDots, (dots) => {
        const [set, names] = [setOf(dots), namesOf(dots)];
        for (const dot of ALL) expect(hasDot(set, dot)).toBe(names.has(`${dot.actor}${dot.count}`));
      }),
    );
  });

  test('of a read is the union of the dots and contexts of its siblings', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(anyDot, anyDots), { maxLength: 4 }), (writes) => {
        const siblings = writes.map(([{ actor, count }, seen]) => version(actor, count, setOf(seen)));
        expect(formatDots(contextOf(siblings))).toBe(formatDots(setOf(writes.flat(2))));
      }),
    );
  });
});

function version(actor: string, count: number, context: DotSet = NO_DOTS): Version<string> {
  return { dot: { actor, count }, context, value: `${actor}${count}`, writtenMicros: 0 };
}

describe('compareVersions', () => {
  test('distinguishes equal, descending, preceding and concurrent versions', () => {
    const first = version('a', 1);
    const after = version('b', 1, contextOf([first]));
    expect(compareVersions(first, first)).toBe('equal');
    expect(compareVersions(after, first)).toBe('descends');
    expect(compareVersions(first, after)).toBe('precedes');
    expect(compareVersions(first, version('b', 1))).toBe('concurrent');
  });

  test('two writes of one client that both saw nothing are concurrent', () => {
    expect(compareVersions(version('a', 2), version('a', 1))).toBe('concurrent');
  });
});

describe('mergeSiblings', () => {
  test('a write replaces only the versions that its writer had seen', () => {
    const [seen, unseen] = [version('a', 1), version('b', 1)];
    const written = version('c', 1, contextOf([seen]));
    expect(identityOf(mergeSiblings([seen, unseen], [written]))).toBe('b:1 c:1');
  });

  test('who read only the fifth write of a client does not replace the fourth', () => {
    const written = version('c', 1, contextOf([version('a', 5)]));
    expect(identityOf(mergeSiblings([version('a', 4), version('a', 5)], [written]))).toBe('a:4 c:1');
  });

  test('a put that is sent again stays one version', () => {
    const put = version('a', 1);
    expect(mergeSiblings([put], [{ ...put, writtenMicros: 7 }])).toEqual([put]);
  });

  test('a put that is sent again after it was replaced does not come back', () => {
    const put = version('a', 1);
    const next = version('b', 1, contextOf([put]));
    expect(identityOf(mergeSiblings([next], [put]))).toBe('b:1');
  });

  test('returns the same siblings object if nothing changed', () => {
    const stored = [version('a', 1), version('b', 1)];
    expect(mergeSiblings(stored, [version('a', 1)])).toBe(stored);
  });
});
