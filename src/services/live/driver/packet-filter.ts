// Network faults as nftables rules, for namespaces and for remote machines.
import { amountFor, type Disturbance, type Link } from './network.ts';

const TABLE = 'table ip capcheck';

/** Matches a random share of the packets. */
export function randomShare(perMillion: number): string {
  return `numgen random mod 1000000 <= ${perMillion - 1}`;
}

/** The rules that cut a link or make it lossy. `match` selects the link's packets. */
export function dropRules(match: string, [from, to]: Link, disturbances: readonly Disturbance[]): readonly string[] {
  if (disturbances.some(({ cuts = [] }) => cuts.some(([a, b]) => a === from && b === to))) return [`${match} drop`];
  const perMillion = Math.max(...[from, to].map((end) => amountFor(end, disturbances, 'lossPerMillion')));
  return perMillion === 0 ? [] : [`${match} ${randomShare(perMillion)} drop`];
}

/** A script for `nft -f` that replaces our rules in one transaction, and touches no other table. */
export function replaceTable(rules: Readonly<Record<'input' | 'output', readonly string[]>>): string {
  const chains = Object.entries(rules).map(
    ([hook, lines]) => `chain ${hook} {\ntype filter hook ${hook} priority 0;\n${lines.join('\n')}\n}\n`,
  );
  return `${TABLE}\ndelete ${TABLE}\n${TABLE} {\n${chains.join('')}}\n`;
}
