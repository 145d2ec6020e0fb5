// The example histories in histories/recorded. Each pair comes from one case, whose plan is run by its variant and by
// the correct system.
import { fileURLToPath } from 'node:url';
import { packageFile } from '../../src/support/package-files.ts';
import { readCase, simulatePlan } from '../../test/helpers/bundled.ts';

interface Example {
  readonly check: string;
  readonly system: string;
  readonly variant: string;
  /** The observations of servers that the check needs. The others are left out, since there can be thousands. */
  readonly observations?: readonly string[];
}

const EXAMPLES: readonly Example[] = [
  { check: 'linearizability', system: 'dynamodb', variant: 'wall-clock-stamps' },
  { check: 'external-consistency', system: 'spanner', variant: 'no-commit-wait' },
  { check: 'exactly-once', system: 'stripe', variant: 'check-then-set-key', observations: ['network-entry'] },
  { check: 'convergence', system: 'dynamo', variant: 'no-anti-entropy', observations: ['replica-state'] },
  { check: 'cap-choice', system: 'schemaless', variant: 'deaf-leader-stays' },
];

export const RECORDED_HISTORIES = EXAMPLES.flatMap((example) => [
  { path: `histories/recorded/${example.check}-valid.jsonl`, generate: async () => record(example, false) },
  { path: `histories/recorded/${example.check}-violated.jsonl`, generate: async () => record(example, true) },
]);

function record({ system, variant, observations = [] }: Example, hasBug: boolean): string {
  const { plan } = readCase(fileURLToPath(packageFile(`histories/${system}/${variant}.case.json`)));
  const { history } = simulatePlan({ ...plan, variant: hasBug ? variant : null }).run;
  return history.operations
    .filter(({ process, f }) => typeof process === 'number' || process === 'nemesis' || observations.includes(f))
    .map((entry, index) => `${JSON.stringify({ ...entry, index })}\n`)
    .join('');
}
