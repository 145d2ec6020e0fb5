import { readFileSync } from 'node:fs';
import { DYNAMO } from './listed-mistakes/dynamo.ts';
import { INVENTORY } from './listed-mistakes/inventory.ts';
import { KAFKA } from './listed-mistakes/kafka.ts';
import type { Edit, Mistake } from './listed-mistakes/mistake.ts';
import { SPANNER } from './listed-mistakes/spanner.ts';
import { STRIPE } from './listed-mistakes/stripe.ts';
import { WHATSAPP } from './listed-mistakes/whatsapp.ts';
import type { Mutant } from './plant-mutants.ts';

export type ListedMistake = Mistake & { readonly system: string };

const BY_SYSTEM = {
  dynamo: DYNAMO,
  inventory: INVENTORY,
  kafka: KAFKA,
  spanner: SPANNER,
  stripe: STRIPE,
  whatsapp: WHATSAPP,
};

/** The mistakes of real systems in docs/mutants.md. */
export const LISTED_MISTAKES: readonly ListedMistake[] = Object.entries(BY_SYSTEM).flatMap(([system, mistakes]) =>
  mistakes.map((mistake) => ({ system, ...mistake })),
);

export function titleOf({ system, mistake }: ListedMistake): string {
  return `${system}: ${mistake}`;
}

/** @throws Error unless the file has the text to replace exactly once */
export function mutantOf({ mistake, file: name, right, wrong }: Mistake & Edit): Mutant {
  const file = `src/models/${name}`;
  const [before = '', ...rest] = readFileSync(file, 'utf8').split(right);
  if (rest.length !== 1)
    throw new Error(`${file} has \`${right}\` ${rest.length} times, not once; adapt scripts/listed-mistakes`);
  const start = before.length;
  return { file, line: before.split('\n').length, mistake, start, end: start + right.length, text: wrong };
}
