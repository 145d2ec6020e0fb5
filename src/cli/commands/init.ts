import { existsSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import { whyNoHosts } from '../../services/hosts/linux/availability.ts';
import { adviseOn } from '../../services/init/advice.ts';
import { INIT_STORE_NAMES, isSql, parseStart, parseStores, type Service, toArgv } from '../../services/init/service.ts';
import { formatTest } from '../../services/init/template.ts';
import { UsageError } from '../../support/errors.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';
import { TOOL_OPTIONS } from '../options/tool-options.ts';

const FILE = 'capcheck.ts';
const EXAMPLE = 'capcheck init --start "node server.js" --port 3000 --stores postgres,redis --path /health';

const QUESTIONS = {
  start: 'Which command starts your service (such as node server.js)?',
  port: 'Which port does it listen on?',
  stores: `Which stores does it use (${INIT_STORE_NAMES.join(', ')}, or none)?`,
  path: 'Which GET route shows that it works, ideally by querying its stores (such as /health)?',
};

export const INIT: CommandDefinition = {
  description:
    `Writes ${FILE}, a short, commented test for the HTTP service in the current folder. ` +
    'It needs --start, --port, --stores and --path. In a terminal, it asks for any that you leave out.',
  options: ['start', 'port', 'stores', 'path', 'schema', 'migrate', 'env'],
  examples: ['capcheck init', EXAMPLE, 'capcheck init --migrate "python manage.py migrate" --env SECRET_KEY=test'],
  async run(input) {
    if (existsSync(FILE)) throw new UsageError(`${FILE} already exists; remove it to write a new one.`);
    const { schema, migrate = [] } = input.flags;
    const env = (input.flags.env ?? []).map(([name, value]) => {
      if (value === undefined) throw new UsageError(`--env must have the form NAME=VALUE; got "${name}".`);
      return [name, value] as const;
    });
    if (schema !== undefined && !existsSync(schema))
      throw new UsageError(`--schema: ${schema} does not exist; expected an SQL file or a folder of SQL migrations.`);
    const service = {
      ...(await collectAnswers(input)),
      schema,
      migrate: migrate.map(toArgv),
      env: Object.fromEntries(env),
    };
    checkAnswers(service);
    const folderWords = basename(process.cwd())
      .toLowerCase()
      .match(/[a-z][a-z\d]*/g);
    writeFileSync(FILE, formatTest(folderWords?.join('-') ?? 'service', service));
    const lines = [
      `Wrote ${FILE}. Check that it sets the environment variables that your service reads.`,
      'It tests that the service recovers from faults. To test your data too, follow step 2 in the file.',
      '',
      ...adviseOn(service, FILE, { name: process.platform, whyNoHosts }),
    ];
    input.terminal.out(`${lines.join('\n')}\n`);
    return 0;
  },
};

/** @throws UsageError if the answers contradict each other */
function checkAnswers({ schema, stores, port, env }: Service): void {
  if (schema !== undefined && stores.filter(isSql).length !== 1)
    throw new UsageError('--schema needs exactly one SQL database in --stores: postgres or mariadb.');
  if (env['PORT'] !== undefined && Number(env['PORT']) !== port)
    throw new UsageError(
      `--env PORT=${env['PORT']} contradicts port ${port}. Leave it out, since init sets PORT for you.`,
    );
  const local = stores.find(({ variable }) => /\blocalhost\b|\b127\.0\.0\.1\b|\[::1\]/.test(env[variable] ?? ''));
  if (local !== undefined)
    throw new UsageError(
      `--env ${local.variable} points to your own machine. The test starts its own ${local.name} at ${local.url}, so use that address.`,
    );
}

/** Takes each answer from its flag, or else asks until the user gives a valid one. */
async function collectAnswers({ given, terminal }: CommandInput): Promise<Pick<Service, keyof typeof QUESTIONS>> {
  const missing = Object.keys(QUESTIONS).filter((name) => !(name in given));
  if (missing.length > 0 && !(terminal.isInteractive && process.stdin.isTTY))
    throw new UsageError(
      `init needs --${missing.join(', --')} when it can't ask in a terminal. For example:\n  ${EXAMPLE}`,
    );
  const reader = missing.length > 0 ? createInterface({ input: process.stdin }) : undefined;
  const lines = reader?.[Symbol.asyncIterator]();

  async function answer<T>(name: keyof typeof QUESTIONS, parse: (text: string) => T): Promise<T> {
    if (name in given) return parse(String(given[name]));
    for (;;) {
      terminal.err(`${QUESTIONS[name]} `);
      const line = await lines!.next();
      if (line.done === true) throw new UsageError(`the input ended, so ${FILE} was not written.`);
      try {
        return parse(line.value.trim());
      } catch (error) {
        terminal.err(`${(error as Error).message}\n`);
      }
    }
  }

  try {
    return {
      start: await answer('start', parseStart),
      port: await answer('port', (text) => TOOL_OPTIONS.port.parse(text, 'port')),
      stores: await answer('stores', parseStores),
      path: await answer('path', (text) => TOOL_OPTIONS.path.parse(text, 'the route')),
    };
  } finally {
    reader?.close();
  }
}
