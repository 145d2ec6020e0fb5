import { implementationOf, type NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { missingRequirements } from '../../definition/nodes/requirements.ts';
import { kafkaCluster } from '../../stores/kafka/kafka.ts';
import { mariadb } from '../../stores/mariadb/mariadb.ts';
import { mongodb } from '../../stores/mongodb/mongodb.ts';
import { nats } from '../../stores/nats/nats.ts';
import { postgres } from '../../stores/postgres/postgres.ts';
import { redis } from '../../stores/redis/redis.ts';
import { blanksOf, type FirstTest } from './first-test.ts';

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

/** The lines that tell the user what is left to do. They end with a command only if it can then work on this machine. */
export function adviseOn(test: FirstTest, file: string, platform: Platform): readonly string[] {
  const { stores, module, migrate, workers, prerequisites } = test;
  const factories = stores.map(({ value }) => value.factory);
  const hasCommands =
    module === undefined ||
    migrate.length + workers.length > 0 ||
    factories.some((name) => !['postgres', 'redis'].includes(name));
  const requirements = factories.flatMap((name) => implementationOf(FACTORIES[name]!()).live?.requires ?? []);
  const tasks = [
    ...section(`Fill in the blanks in ${file}:`, blanksOf(test)),
    ...section('Install:', missingRequirements(requirements, file)),
    ...section('Prepare the service:', prerequisites),
  ];
  const linuxOnly = factories.find((name) => !['postgres', 'redis', 'mariadb'].includes(name));
  if (platform.name === 'win32' && (hasCommands || stores.length > 0))
    return [...tasks, '', 'The programs and stores of this test do not run on Windows; use WSL 2.'];
  if (platform.name !== 'linux' && linuxOnly !== undefined)
    return [...tasks, '', `This test cannot run here, since ${linuxOnly}() needs Linux; use Docker, for example.`];

  const lacksStores = platform.name !== 'linux' && stores.length > 0;
  const obstacle = lacksStores
    ? 'real stores are simulated only on Linux'
    : hasCommands
      ? platform.whyNoHosts()
      : undefined;
  return [
    ...tasks,
    ...section(tasks.length === 0 ? 'Run the test:' : 'When all that is done, run the test:', [
      obstacle === undefined ? `npx capcheck run ${file} --seed 1` : `npx capcheck live ${file}`,
    ]),
    ...(obstacle === undefined
      ? []
      : [`It runs with real processes (see docs/reference/proxies.md), since ${obstacle}.`]),
  ];
}

function section(heading: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ['', heading, ...lines.map((line) => `  ${line}`)];
}
