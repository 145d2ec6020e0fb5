import { describe, expect, test } from 'vitest';
import { type PageData, unpackSubject } from '../../../../src/report/html/page-data.ts';
import { drawPlan, simulatePlan, SYSTEMS } from '../../../helpers/bundled.ts';
import { between, everyMatch, textOf } from '../../../helpers/report/html.ts';
import { decompress, renderReport } from '../../../helpers/report/rendered.ts';
import { scaled } from '../../../helpers/scale.ts';

const SEEDS = Array.from({ length: scaled(3) }, (_, index) => index + 1);

describe.each(SYSTEMS.map((system) => [system.name, system] as const))('runs of %s', (name, system) => {
  const variant = system.variants[0]?.name ?? null;
  const kept = SEEDS.map((seed) => {
    const request = {
      system: name,
      variant,
      preset: 'everything',
      outsideFaultModel: null,
      seed,
      operations: 60,
    } as const;
    const { run, result } = simulatePlan(drawPlan(request), { trace: true });
    return { caseFile: `reports/cases/${name}-${seed}.json`, result, run };
  });
  const results = kept.map(({ result }) => result);
  const pages = renderReport(SYSTEMS, results, kept);
  const cases = pages.filter(({ file }) => file.startsWith('case-'));

  test('each has a page, whether it failed or not, and equal bytes when rendered again', () => {
    expect(cases).toHaveLength(SEEDS.length);
    expect(renderReport(SYSTEMS, results.toReversed(), kept.toReversed())).toEqual(pages);
  });

  test('every link inside a page leads somewhere, and no id is used twice', () => {
    for (const { html } of pages) {
      const ids = new Set(everyMatch(html, / id="([^"]+)"/g));
      expect(everyMatch(html, / id="([^"]+)"/g)).toHaveLength(ids.size);
      for (const target of everyMatch(html, /href="#(?!op-)([^"]+)"/g)) expect(ids).toContain(target);
    }
  });

  test('every fault has a description with nothing undefined', () => {
    for (const { html } of cases) {
      const faults = textOf(between(html, '<h2 id="faults">', '</section>'));
      expect(faults).not.toMatch(/undefined|NaN|null|\{fault:/);
    }
  });

  test('a page embeds its full run, including the trace', () => {
    kept.forEach(({ run }, i) => {
      const [packed = ''] = everyMatch(cases[i]?.html ?? '', /id="run-data">([^<]*)</g);
      const { checked } = unpackSubject(decompress(packed) as PageData);
      if (!('run' in checked)) throw new Error('the page is not that of a run');
      expect(checked.run.history.operations).toEqual(run.history.operations);
      expect(checked.run.plan).toEqual(run.plan);
      const messages = run.trace!.messages.map(({ sentMicros, from, to, kind, operation, copies, arrivals }) => {
        return {
          sentMicros,
          from,
          to,
          kind,
          operation,
          copies,
          arrivals: arrivals.map(({ micros, isLost }) => ({ micros, isLost })),
        };
      });
      expect(checked.run.trace?.messages).toEqual(messages);
      expect(checked.run.trace?.annotations).toEqual(run.trace?.annotations);
    });
  });
});
