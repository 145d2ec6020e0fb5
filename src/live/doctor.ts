import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { LIVE_KINDS, type LiveKind } from './fault-kinds.ts';
import type { Requirement } from './live-role.ts';
import type { LiveTest } from './live-test.ts';
import { failureInNamespaces, findPackage, hasProgram, rights, whyNoNamespaces } from './machine.ts';

const STRACE: Requirement = { program: 'strace', install: 'apt-get install strace' };

const FAULT_REQUIREMENTS: Partial<Record<LiveKind, Requirement>> = {
  'power-loss': { program: 'mkfs.ext4', install: 'apt-get install e2fsprogs' },
  'slow-disk': STRACE,
  'sync-error': STRACE,
  'clock-offset': { program: 'cc', install: 'apt-get install gcc' },
};

/** The requirements of a test that are not installed, each with a command that installs it. */
export function missingFor({ nodes, file }: LiveTest): readonly string[] {
  const requirements = Object.values(nodes).flatMap(({ live }) => live?.requires ?? []);
  return [...new Set(requirements.flatMap((requirement) => describeMissing(requirement, dirname(file)) ?? []))];
}

/** The kinds of faults that cannot be injected into this test on this machine, with the reasons. */
export function unsupportedFaults(
  test: Pick<LiveTest, 'nodes'>,
  proxies: boolean = whyNoNamespaces() !== undefined,
): ReadonlyMap<LiveKind, string> {
  return new Map(
    LIVE_KINDS.flatMap((kind) => {
      const reason = whyUnsupported(kind, test, proxies);
      return reason === undefined ? [] : [[kind, reason]];
    }),
  );
}

/** Like `unsupportedFaults`, for one kind. */
export function whyUnsupported(
  kind: LiveKind,
  { nodes }: Pick<LiveTest, 'nodes'>,
  proxies: boolean,
): string | undefined {
  const requirement = FAULT_REQUIREMENTS[kind];
  const missing = requirement && describeMissing(requirement);
  if (missing !== undefined) return `requires ${missing}`;
  if ((kind === 'power-loss' || kind === 'full-disk') && proxies) return 'requires namespaces';
  if (kind === 'power-loss' && (rights() !== 'root' || !existsSync('/dev/loop-control')))
    return 'requires root and loop devices';
  if (
    kind === 'delay' &&
    !proxies &&
    failureInNamespaces('tc', 'qdisc', 'add', 'dev', 'lo', 'root', 'netem') !== undefined
  )
    return 'requires the kernel module sch_netem, or --proxies';
  if (kind === 'fail-over' && Object.values(nodes).every(({ live }) => live?.promote === undefined))
    return 'no role has "promote"';
  return undefined;
}

function describeMissing(requirement: Requirement, directory?: string): string | undefined {
  if ('program' in requirement)
    return hasProgram(requirement.program) ? undefined : `${requirement.program} (${requirement.install})`;
  const isFound = [directory, process.cwd()].some((place) => findPackage(requirement.package, place) !== undefined);
  return isFound ? undefined : `package ${requirement.package} (${requirement.install})`;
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
  const faults = [...unsupportedFaults({ nodes: {} }, reason !== undefined)]
    .filter(([kind]) => kind !== 'fail-over')
    .map(([kind, why]) => `fault ${kind}: no, ${why}`);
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
