import { describe, expect, test } from 'vitest';
import * as capcheck from '../../../src/api/index.ts';
import * as checkers from '../../../src/api/unstable/checkers.ts';
import { checkOptions, is } from '../../../src/support/options.ts';
import { calls } from '../../helpers/calls.ts';
import { quorumStore } from '../../helpers/cap-designs.ts';

describe('checkOptions', () => {
  const schema = {
    order: is.either(is.oneOf(['first', 'last']), is.function),
    source: is.fields({ f: is.required(is.string), tags: is.strings }),
    count: is.positiveInteger,
  };
  const check = (options: unknown) => () => checkOptions('make()', options as object, schema);

  test.each([[{}], [{ order: 'last', count: undefined }], [{ order: Math.max, source: { f: 'a', tags: [] } }]])(
    'accepts %o',
    (options) => expect(check(options)).not.toThrow(),
  );

  test.each([
    [{ ordering: 'last' }, 'unknown option of make() "ordering". Did you mean "order"?'],
    [{ order: 'lats' }, 'unknown order of make() "lats". Did you mean "last"?'],
    [{ order: 3 }, '"order" of make() must be one of first, last or a function, not 3.'],
    [{ source: { f: 'a', tag: [] } }, 'unknown option of make() "source.tag". Did you mean "source.tags"?'],
    [{ source: {} }, 'make() needs "source.f": a string.'],
    [{ source: { f: 'a', tags: ['b', 1] } }, '"source.tags[1]" of make() must be a string, not 1.'],
    [{ count: '3' }, '"count" of make() must be a positive integer, not "3".'],
    [{ count: Number.NaN }, '"count" of make() must be a positive integer, not NaN.'],
    [{ toString: 1 }, 'unknown option of make() "toString".'],
    ['last', 'the options of make() must be an object, not "last".'],
  ])('refuses %o', (options, message) => expect(check(options)).toThrow(message));
});

const requests = { f: 'write' };
const reads = { f: 'read' };
const history = capcheck.historyFrom(calls('write 1'));
const ofHistory = (check: (history: capcheck.History, options: never) => unknown) => (options: never) =>
  check(history, options);

/** Each function with valid options. */
const FUNCTIONS: readonly (readonly [string, (options: never) => unknown, object])[] = [
  ['exactlyOnce', capcheck.exactlyOnce, { requests, reads }],
  ['idempotentReplies', capcheck.idempotentReplies, { f: 'write', key: 'id' }],
  ['convergence', capcheck.convergence, {}],
  ['convergedValues', capcheck.convergedValues, { conflicts: 'add-wins' }],
  ['externalConsistency', capcheck.externalConsistency, {}],
  ['strictSerializability', capcheck.strictSerializability, { txn: 'txn' }],
  ['linearizable', capcheck.linearizable, { spec: 'register' }],
  ['linearizableRegisters', capcheck.linearizableRegisters, {}],
  ['liveness', capcheck.liveness, {}],
  ['operationsSucceed', capcheck.operationsSucceed, {}],
  ['timelyRecovery', capcheck.timelyRecovery, { maxRecoveryMicros: 1 }],
  ['boundedStaleness', capcheck.boundedStaleness, { bound: { versions: 1 } }],
  ['majorityServes', checkers.majorityServes, { failoverMicros: 1 }],
  ['dependenciesSuffice', checkers.dependenciesSuffice, { failoverMicros: 1 }],
  ['minorityRefuses', checkers.minorityRefuses, {}],
  ['regionalAvailability', checkers.regionalAvailability, { settleMicros: 1 }],
  ['timelyEvacuation', checkers.timelyEvacuation, { withinMicros: 1 }],
  ['goodputRecovery', checkers.goodputRecovery, { withinMicros: 1, recoveryMicros: 1, percent: 90 }],
  ['drainedQueues', checkers.drainedQueues, { observation: 'queue' }],
  ['noLostCommit', checkers.noLostCommit, {}],
  ['counterBounds', checkers.counterBounds, {}],
  ['totalQueue', checkers.totalQueue, {}],
  ['logGuarantees', checkers.logGuarantees, {}],
  ['checkLinearizability', ofHistory(capcheck.checkLinearizability), { spec: 'register' }],
  ['checkStaleness', ofHistory(capcheck.checkStaleness), { bound: { versions: 1 } }],
  ['checkConvergence', ofHistory(capcheck.checkConvergence), {}],
  ['checkExternalConsistency', ofHistory(checkers.checkExternalConsistency), {}],
];

test.for(FUNCTIONS)('%s refuses an unknown option', ([name, call, options]) => {
  expect(() => call(options as never)).not.toThrow();
  expect(() => call({ ...options, misspelt: true } as never)).toThrow(`unknown option of ${name}() "misspelt"`);
});

test('the parts of an option are checked too', () => {
  const misspelt = { requests: { ...requests, contents: 'amount' }, reads };
  expect(() => capcheck.exactlyOnce(misspelt)).toThrow('Did you mean "requests.content"?');
});

test('a claim refuses a guarantee about an operation that it does not declare', () => {
  const guarantees = [capcheck.externalConsistency({ read: 'raed', write: 'write' })];
  expect(() => quorumStore({ claim: { guarantees } })).toThrow('"raed". Did you mean "read"?');
});

test('a variant refuses an unknown mechanism', () => {
  const { definition } = quorumStore({}) as capcheck.DefinedSystem;
  const define = (mechanisms: object) => () =>
    capcheck.defineSystem({ ...definition, mechanisms: { writesBack: true }, variants: [{ name: 'bug', mechanisms }] });
  expect(define({ writesBack: false })).not.toThrow();
  expect(define({ writeBack: false })).toThrow('"writeBack". Did you mean "writesBack"?');
});
