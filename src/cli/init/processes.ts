// Sorts the declared commands into the server, the steps before it, and workers.
import type { Declarations } from './declarations.ts';
import { fact, type Fact, type Texts, valuesOf, type Variables, type Words } from './fact.ts';
import type { Folder } from './folder.ts';
import { UNKNOWN } from './sources/shell.ts';
import { type Invocation, unfold } from './sources/unfold.ts';
import type { Stack } from './stacks/stack.ts';

export interface Worker extends Fact<Words> {
  readonly name: string;
  /** Only those that the server lacks. */
  readonly env: Variables;
}

export interface Processes {
  /** As it is declared. The others are ready to run in the checkout. */
  readonly server: Invocation | undefined;
  readonly steps: readonly Fact<Words>[];
  readonly workers: readonly Worker[];
  readonly notes: readonly string[];
}

/** Stands for the port that a platform passes in `$PORT`. */
export const GIVEN_PORT = '\u{e000}';

const MIGRATION =
  /(?<![a-z])migrat(e(?!_)|ions?[: ](run|up)\b)|\bupgrade\b|db:(prepare|setup|schema:load)|\bpush\b|\binit-?db\b/;
const WORKER = /\b(worker|celery|sidekiq|resque|good_job|jobs|rqworker|dramatiq|huey|run_huey|qcluster|consumer?)\b/;
/** Builds, waits and tools, which a test does not need. */
const NOT_NEEDED =
  /collectstatic|compilemessages|compress|translate|assets:|\b(build|generate|install|tsc|rimraf|webpack|vite|tailwindcss|flower|console|shell|pytest|test|ping|check|createsuperuser)\b|wait|pre_start|python[\d.]* -c|node -e/;
const HOUSEKEEPING =
  /^(chown|chmod|mkdir|rm|nc|pg_isready|id|usermod|groupmod|activate|exec|cat|grep|date|which|command|find)$/;
const PRESTART = ['prestart.sh', 'scripts/prestart.sh'];

export const isMigration = ({ value }: Fact<Words>): boolean => MIGRATION.test(value.join(' '));

export function findProcesses(app: Folder, stack: Stack, { image, starts, companions, env }: Declarations): Processes {
  const notes: string[] = [];
  const programsOf = (command: Fact<Words>, own: Texts = {}): readonly Invocation[] =>
    unfold(app, image, { ...valuesOf(env), ...own }, command);
  const serverOf = (programs: readonly Invocation[]): Invocation | undefined =>
    programs.findLast(
      (one) =>
        stack.isServer(app, one.value) &&
        !isMigration(one) &&
        !WORKER.test(
          one.value
            .slice(0, 3)
            .filter((word) => !word.startsWith('-'))
            .join(' '),
        ),
    );
  const ways = [...starts, ...(stack.starts?.(app) ?? [])].map((start) =>
    programsOf(start, start.source.endsWith('Procfile') ? { PORT: GIVEN_PORT } : {}),
  );
  const start = ways.find(serverOf) ?? ways[0]!;
  const server = serverOf(start);

  const oneShots: Fact<Words>[] = companions.filter(({ isOneShot }) => isOneShot);
  if (oneShots.length === 0)
    oneShots.push(...PRESTART.filter(app.hasFile).map((file) => fact([file], app.pathOf(file))));
  const steps = new Map<string, Fact<Words>>();
  const omitted = new Map<string, Set<string>>();
  for (const one of [...oneShots.flatMap((command) => programsOf(command)), ...start]) {
    if (one === server) break;
    const line = one.value.join(' ');
    const isWanted =
      isMigration(one) ||
      (one.isCertain &&
        (server !== undefined || !start.includes(one)) &&
        !NOT_NEEDED.test(line) &&
        !WORKER.test(line) &&
        !/server|corn\b/.test(line));
    const argv = /^mkdir -p( \w\S*)+$/.test(line) ? one.value : stack.localize(app, one.value);
    if (isWanted && argv !== undefined && !line.includes(UNKNOWN)) steps.set(argv.join(' '), fact(argv, one.source));
    else if (!HOUSEKEEPING.test(one.value[0]!))
      omitted.set(one.source, (omitted.get(one.source) ?? new Set<string>()).add(abbreviate(one.value)));
  }
  for (const [source, lines] of omitted)
    notes.push(`The test omits these commands of ${source}: ${[...lines].join('; ')}.`);

  const workers = companions
    .filter(({ isOneShot }) => !isOneShot)
    .flatMap((companion) => {
      const { name, source } = companion;
      const program = programsOf(companion, valuesOf(companion.env)).at(-1);
      const line = `${name.replaceAll('_', ' ')} ${program?.value.join(' ')}`;
      const argv =
        program && WORKER.test(line) && !/flower|\bbeat\b/.test(line) && !line.includes(UNKNOWN)
          ? stack.localize(app, program.value)
          : undefined;
      const own = Object.entries({ ...companion.env, ...program?.env }).filter(
        ([key, { value }]) => value !== env[key]?.value,
      );
      if (argv !== undefined) return [{ name, source, value: argv, env: Object.fromEntries(own) }];
      notes.push(`The test omits the process "${name}" of ${source}. If the service needs it, add it with command().`);
      return [];
    });
  return { server, steps: [...steps.values()], workers, notes };
}

function abbreviate(argv: Words): string {
  return argv
    .slice(0, 3)
    .filter((word) => !word.includes('://'))
    .join(' ')
    .replaceAll(UNKNOWN, '…')
    .replace(/\n.*/s, '…');
}
