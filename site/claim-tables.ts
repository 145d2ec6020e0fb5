import type { System } from '../src/definition/systems/system.ts';
import { escaped, table } from './markdown.ts';

/** The sections that end a system's page: what `capcheck list NAME` prints, as Markdown. */
export function claimTables({ claim, variants }: System): string {
  const section = (heading: string, columns: readonly string[], rows: readonly (readonly string[])[]): string[] =>
    rows.length === 0 ? [] : [`## ${heading}`, table(columns, rows)];
  return [
    ...section(
      'Guarantees',
      ['guarantee', 'claim', 'evidence'],
      claim.guarantees.map(({ name, promise, evidence }) => [`\`${name}\``, escaped(promise), evidence]),
    ),
    ...section(
      'Measured prices',
      ['price', 'meaning'],
      claim.tradeoffs.map(({ name, meaning }) => [`\`${name}\``, escaped(meaning)]),
    ),
    ...section(
      'Variants',
      ['`--variant`', 'injected bug', 'detected by'],
      variants.map(({ name, bug, guarantee }) => [`\`${name}\``, escaped(bug), `\`${guarantee}\``]),
    ),
    ...section(
      'Outside the fault model',
      ['`--outside-fault-model`', 'fault', 'breaks'],
      claim.outsideFaultModel.map(({ name, description, breaks }) => [
        `\`${name}\``,
        escaped(description),
        `\`${breaks}\``,
      ]),
    ),
  ].join('\n\n');
}
