// Checks remote machines for missing requirements, without changing them.
import { spawnSync } from 'node:child_process';
import { dirname, resolve } from 'node:path';
import { SEARCH_PATH } from '../../../support/find-program.ts';
import { quoted } from '../../../support/shell-words.ts';
import type { Requirement } from '../../definition/nodes/live-role.ts';
import { describeMissing } from '../../definition/nodes/requirements.ts';
import { roleOf, type Test } from '../../definition/tests/test.ts';
import type { MachineSettings } from '../../definition/tests/test-definition.ts';
import { CONNECT_MILLIS } from './connection.ts';

/** A shell command, and what the machine lacks if the command fails. */
type Probe = readonly [command: string, lack: string];

/** The programs that the agent needs, by Debian package. */
const TOOLS = {
  nftables: ['nft'],
  iproute2: ['ip', 'ss'],
  'util-linux': ['unshare', 'nsenter', 'setsid', 'setpriv'],
  coreutils: ['timeout', 'tac'],
  findutils: ['find'],
  mount: ['mount'],
  tar: ['tar'],
};
const END = 'capcheck-inspected';

/** Cached, since a test's variants run the same probes and an unreachable machine is slow to fail. */
const answers = new Map<string, readonly string[]>();

/** Lists the test's requirements that are missing on a host's machine, with how to fix each. */
export function missingOnMachine(test: Test, host: string): readonly string[] {
  const machine = test.live.machines![host]!;
  const { requires = [], front, mayNotListen } = test.nodes[roleOf(test, host)]!.live!;
  const directory = dirname(test.file);
  const requirements: Requirement[] = [
    ...Object.entries(TOOLS).flatMap(([name, tools]) =>
      tools.map((program) => ({ program, install: `apt-get install ${name}` })),
    ),
    ...requires,
  ];
  if (front || mayNotListen) requirements.push({ program: 'node', install: 'install Node.js' });
  if (front) requirements.push({ program: String(front.argv[1]), install: 'install capcheck at the same path' });
  const programs = requirements.flatMap((requirement): readonly Probe[] => {
    if (!('program' in requirement)) return [];
    const { program, install } = requirement;
    const lack = `${program} (${install})`;
    if (!program.includes('/')) return [[`command -v ${quoted(program)}`, lack]];
    const path = resolve(directory, program);
    const isCopied = path.startsWith(`${directory}/`) && describeMissing(requirement, directory) === undefined;
    return isCopied ? [] : [[`test -e ${quoted(path)}`, lack]];
  });
  const root = 'log in as root, end "via" with sudo, or make the container privileged';
  return probe(machine, [
    ...programs,
    ['! command -v unshare || unshare --pid --fork --mount-proc true', `the right to create namespaces (${root})`],
    ['! command -v nft || nft list tables', 'access to nftables (requires root, and a kernel with nf_tables)'],
    [
      `! command -v ip || ip -o address show to ${machine.address} | grep .`,
      `a network interface with the address ${machine.address} (check that "address" and "via" name the same machine)`,
    ],
  ]);
}

/** Lists what a machine still needs before it can delay packets. */
export function missingForDelay(machine: MachineSettings): readonly string[] {
  const device = `set -- $(ip -o address show to ${machine.address})`;
  return probe(machine, [
    ...['netem', 'htb'].map((qdisc): Probe => [
      `unshare --net tc qdisc add dev lo root ${qdisc}`,
      `the kernel module sch_${qdisc}`,
    ]),
    [`${device}; ! tc qdisc show dev "$2" root | grep -v ' 0: '`, 'an interface without traffic control settings'],
  ]);
}

function probe({ via }: MachineSettings, probes: readonly Probe[]): readonly string[] {
  const lines = probes.map(([command], i) => `(${command}) > /dev/null 2>&1 || echo capcheck-lacks-${i}`);
  const input = ['PATH=$PATH:/usr/sbin:/sbin', ...lines, `echo ${END}`, 'exit\n'].join('\n');
  const key = JSON.stringify([via, input]);
  if (!answers.has(key)) {
    const env = { ...process.env, PATH: SEARCH_PATH };
    const options = { input, env, encoding: 'utf8', timeout: CONNECT_MILLIS } as const;
    const { stdout, stderr, error } = spawnSync(via[0]!, [...via.slice(1), 'sh'], options);
    const problem =
      stderr?.trim() ||
      error?.message ||
      'it must forward standard input, as "docker exec -i" does, and must not use a terminal';
    const lacks = stdout?.includes(`${END}\n`)
      ? probes.filter((_, i) => stdout.includes(`capcheck-lacks-${i}\n`)).map(([, lack]) => lack)
      : [`a shell from "${via.join(' ')} sh" (${problem})`];
    answers.set(key, [...new Set(lacks)]);
  }
  return answers.get(key)!;
}
