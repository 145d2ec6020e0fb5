import { implementationOf, type NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { missingRequirements } from '../../definition/nodes/requirements.ts';
import { kafkaCluster } from '../../stores/kafka/kafka.ts';
import { mariadb } from '../../stores/mariadb/mariadb.ts';
import { mongodb } from '../../stores/mongodb/mongodb.ts';
import { nats } from '../../stores/nats/nats.ts';
import { postgres } from '../../stores/postgres/postgres.ts';
import { redis } from '../../stores/redis/redis.ts';
import { hasProgram } from '../../support/machine.ts';
import type { FirstTest } from './first-test.ts';

const FACTORIES: Readonly<Record<string, () => NodeDefinition>> = {
  postgres,
  mariadb,
  mongodb,
  redis,
  nats,
  kafkaCluster,
};

export interface Platform {
  readonly name: NodeJS.Platform;
  /** The reason why commands cannot be simulated. It takes time, so it is only asked if the test has some. */
  whyNoHosts(): string | undefined;
}

/** The lines that tell the user how to run the test on this machine. */
export function adviseOn(test: FirstTest, file: string, platform: Platform): readonly string[] {
  const { stores, module, server, migrate, workers, prerequisites, cwd } = test;
  const factories = stores.map(({ value }) => value.factory);
  const hasCommands =
    module === undefined ||
    migrate.length + workers.length > 0 ||
    factories.some((name) => !['postgres', 'redis'].includes(name));
  const obstacle = hasCommands ? platform.whyNoHosts() : undefined;
  const [program = ''] = server.value;
  const missing = [
    ...missingRequirements(
      factories.flatMap((name) => implementationOf(FACTORIES[name]!()).live?.requires ?? []),
      file,
    ),
    ...(module !== undefined || program.includes('/') || hasProgram(program) ? [] : [program]),
  ];
  const section = (heading: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : ['', heading, ...lines.map((line) => `  ${line}`)];
  const remarks: string[] = [];
  if (hasCommands && platform.name === 'win32') remarks.push('This test needs Linux or macOS; on Windows, use WSL 2.');
  else if (obstacle !== undefined)
    remarks.push(`It runs with real processes (see docs/reference/proxies.md), since ${obstacle}.`);
  if (platform.name !== 'linux') {
    if (!hasCommands && stores.length > 0)
      remarks.push(
        'Here, the simulation needs substitutes for the stores, which hide races. "capcheck live" uses the real ones.',
      );
    for (const name of factories.filter((one) => !['postgres', 'redis', 'mariadb'].includes(one)))
      remarks.push(`${name}() needs Linux, for example in Docker.`);
  }
  return [
    ...section('Install:', missing),
    ...section(`Prepare the service${cwd === '.' ? '' : `, in ${cwd}`}:`, prerequisites),
    ...section('Run the test:', [
      obstacle === undefined ? `npx capcheck run ${file} --seed 1` : `npx capcheck live ${file}`,
    ]),
    ...remarks,
  ];
}
