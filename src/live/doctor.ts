import type { LiveKind } from './fault-kinds.ts';
import type { Requirement } from './live-role.ts';
import type { LiveTest } from './live-test.ts';
import { findPackage, hasProgram, rights } from './machine.ts';
import { whyNoNamespaces } from './namespaces.ts';

const STRACE: Requirement = { program: 'strace', install: 'apt-get install strace' };
const FAULT_REQUIREMENTS: readonly (readonly [LiveKind, Requirement])[] = [
  ['slow-disk', STRACE],
  ['sync-error', STRACE],
  ['clock-offset', { program: 'cc', install: 'apt-get install gcc' }],
  ['power-loss', { program: 'mkfs.ext4', install: 'apt-get install e2fsprogs' }],
];

/** The programs and packages that a test requires but are not installed, each with a command that installs it. */
export function missingFor({ nodes }: LiveTest): readonly string[] {
  return missingOf(Object.values(nodes).flatMap(({ live }) => live?.requires ?? []));
}

function missingOf(requirements: readonly Requirement[]): readonly string[] {
  const missing = requirements
    .filter((one) => ('package' in one ? findPackage(one.package) === undefined : !hasProgram(one.program)))
    .map((one) => `${'program' in one ? one.program : `package ${one.package}`} (${one.install})`);
  return [...new Set(missing)];
}

/** The kinds of faults that cannot be injected into this test on this machine, with the reasons. */
export function unsupportedFaults({ nodes }: LiveTest, proxies: boolean | undefined): ReadonlyMap<LiveKind, string> {
  const reasons = new Map(unsupportedHere(proxies === true || whyNoNamespaces() !== undefined));
  if (Object.values(nodes).every(({ live }) => live?.promote === undefined))
    reasons.set('fail-over', 'no role has "promote"');
  return reasons;
}

function unsupportedHere(usesProxies: boolean): ReadonlyMap<LiveKind, string> {
  const reasons = new Map<LiveKind, string>();
  for (const [kind, requirement] of FAULT_REQUIREMENTS)
    for (const missing of missingOf([requirement])) reasons.set(kind, `requires ${missing}`);
  if (usesProxies) reasons.set('full-disk', 'requires namespaces');
  if (usesProxies || rights() !== 'root') reasons.set('power-loss', 'requires root and namespaces');
  return reasons;
}

/**
 * Checks this machine: one line about network namespaces, one for each fault that it doesn't support, and one for each
 * test file, with its missing requirements and settings.
 *
 * @param files the settings of each file
 */
export function examine(files: readonly (readonly LiveTest[])[]): readonly string[] {
  const reason = whyNoNamespaces();
  const networks = `network namespaces: ${reason === undefined ? 'yes' : `no, ${reason}; using loopback proxies instead`}`;
  const faults = [...unsupportedHere(reason !== undefined)].map(([kind, why]) => `fault ${kind}: no, ${why}`);
  const tests = files.flatMap((settings) => {
    const missing = [...new Set(settings.flatMap(missingFor))];
    return [
      `${settings[0]!.name}: ${missing.length === 0 ? 'yes' : `no, missing ${missing.join(', ')}`}`,
      ...settings.map(({ setting, description, expect }) =>
        [`  --setting ${setting}`, description && `: ${description}`, expect && ` (${expect})`].join(''),
      ),
    ];
  });
  return [networks, ...faults, ...tests];
}
