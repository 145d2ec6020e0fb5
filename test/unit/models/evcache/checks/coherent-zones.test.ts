import { expect, test } from 'vitest';
import { COHERENT_ZONES } from '../../../../../src/models/evcache/checks/coherent-zones.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const checkCoherentZones = COHERENT_ZONES.check;

const cached = (values: Readonly<Record<string, number | null>>): object => ({
  entries: Object.fromEntries(Object.entries(values).map(([key, value]) => [key, { value }])),
});

test('copies may miss an entry, but not differ in one', () => {
  const same = new Recording().observe('a', 'cached', cached({ x: 1, y: 2 })).observe('b', 'cached', cached({ x: 1 }));
  expect(summaryOf(checkCoherentZones(same.history()))).toBe('holds');
  const verdict = checkCoherentZones(same.observe('c', 'cached', cached({ y: null })).history());
  expect(summaryOf(verdict)).toBe('violated incoherent-copies');
  expect(messageOf(verdict)).toBe(
    'Key y did not converge: a (observation 1) has 2, but c (observation 3) has deleted it.',
  );
});

test('nothing is shown by copies that have nothing in common, and the last statement counts', () => {
  const apart = new Recording().observe('a', 'cached', cached({ x: 1 })).observe('b', 'cached', cached({ y: 2 }));
  expect(summaryOf(checkCoherentZones(apart.history()))).toBe('vacuous');
  const repaired = new Recording()
    .observe('a', 'cached', cached({ x: 1 }))
    .observe('b', 'cached', cached({ x: 2 }))
    .observe('b', 'cached', cached({ x: 1 }));
  expect(summaryOf(checkCoherentZones(repaired.history()))).toBe('holds');
});

test('outside of the core that healed nothing is promised', () => {
  const history = new Recording()
    .heal(['a', 'c'])
    .observe('a', 'cached', cached({ x: 1 }))
    .observe('b', 'cached', cached({ x: 2 }))
    .observe('c', 'cached', cached({ x: 1 }))
    .history();
  expect(summaryOf(checkCoherentZones(history))).toBe('holds');
});

test('a statement of another form is refused', () => {
  const history = new Recording().observe('a', 'cached', { entries: { x: 1 } }).history();
  expect(() => checkCoherentZones(history)).toThrow(/expected \{ entries/);
});
