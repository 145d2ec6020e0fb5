import { expect, test } from 'vitest';
import type { Guarantee } from 'capcheck/unstable/checkers';
import { verdictOf } from '../../../../src/checkers/core/verdict.ts';
import { defineSystem } from '../../../../src/definition/systems/define-system.ts';
import type { System } from '../../../../src/definition/systems/system.ts';
import { sentence } from '../../../../src/history/text/sentence.ts';
import { performRecallTask, type RecallOutcome } from '../../../../src/search/recall/recall-task.ts';
import { COUNTER } from '../../../helpers/counter-system.ts';

const THREE_ANSWERS: Guarantee = {
  name: 'three-answers',
  promise: 'Three requests succeed.',
  evidence: 'black-box',
  anomalies: { 'too-few': 'Fewer than three requests succeeded.' },
  check({ invocations }) {
    const answers = invocations.filter(({ outcome }) => outcome === 'ok').length;
    return verdictOf(answers < 3 ? [{ kind: 'too-few', ...sentence`too few answers` }] : [], { answers });
  },
};

function detect(system: System): Promise<RecallOutcome> {
  return performRecallTask([system], {
    detect: {
      system: system.name,
      variant: 'bug',
      preset: 'none',
      guarantee: THREE_ANSWERS.name,
      firstSeed: 1,
      seeds: 1,
      operations: 10,
      sample: 0,
      shrinkBudget: 200,
      blackBox: false,
    },
  });
}

const claim = { ...COUNTER.claim, guarantees: [THREE_ANSWERS] };

test('a bug is not shrunk to a plan that the correct system fails too', async () => {
  const system = defineSystem({
    ...COUNTER,
    claim,
    mechanisms: { replies: true },
    variants: [{ name: 'bug', mechanisms: { replies: false } }],
    server: (host, { mechanisms }) => (mechanisms.replies ? COUNTER.server(host) : { receive() {} }),
  });

  expect(await detect(system)).toHaveProperty('detection.shrunk.plan.operations.length', 3);
});

test('a miss names the overrides that were never called', async () => {
  class Log {
    sync(): void {}
  }
  class Unsynced extends Log {
    override sync(): void {}
  }
  const system = defineSystem({ ...COUNTER, claim, variants: [{ name: 'bug', overrides: [Unsynced] }] });

  expect(await detect(system)).toMatchObject({ detection: { seed: null, uncalledOverrides: ['Log.sync'] } });
});
