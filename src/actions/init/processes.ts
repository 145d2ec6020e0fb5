// Sorts the declared commands into the server, the steps before it, and workers.
import { usualMigration, usualStarts } from './conventions.ts';
import type { Companion, Declarations } from './declarations.ts';
import { blank, fact, type Fact, type Texts, valuesOf, type Variables, type Words } from './fact.ts';
import type { Folder } from './folder.ts';
import { localize } from './localize.ts';
import { UNKNOWN } from './sources/shell.ts';
import { type Invocation, unfold } from './sources/unfold.ts';

export interface Process extends Fact<Words> {
  /** Its own variables, besides the declared ones. */
  readonly env: Variables;
}

export interface Worker extends Process {
  readonly name: string;
}

/** Each command is ready to run in the checkout, or is a blank. */
export interface Processes {
  readonly server: Process;
  /** Whether the server is started as by a platform, which passes it `$PORT`. */
  readonly takesPort: boolean;
  readonly steps: readonly Fact<Words>[];
  /** Whether one of the steps creates the tables. */
  readonly isMigrated: boolean;
  readonly workers: readonly Worker[];
  readonly notes: readonly string[];
}

type Unfold = (command: Fact<Words>, env?: Texts) => readonly Invocation[];

/** Stands for the port that a platform passes in `$PORT`. */
export const GIVEN_PORT = '\u{e000}';

const MIGRATION =
  /(?<![a-z])migrat(e(?!_)|ions?[: ](run|up)\b)|\bupgrade\b|db:(prepare|setup|schema:load)|\bpush\b|\binit-?db\b/;
const WORKER = /\b(worker|celery|sidekiq|resque|good_job|jobs|rqworker|dramatiq|huey|run_huey|qcluster|consumer?)\b/;
/** Builds, waits and tools, which a test does not need. */
const NOT_NEEDED =
  /collectstatic|compilemessages|compress|translate|assets:|\b(build|generate|install|tsc|rimraf|webpack|vite|tailwindcss|flower|beat|console|shell|pytest|test|ping|check|createsuperuser)\b|wait|pre_start|python[\d.]* -c|node -e/;
const HOUSEKEEPING =
  /^(chown|chmod|rm|nc|pg_isready|id|usermod|groupmod|activate|exec|cat|grep|date|which|command|find)$/;

const isMigration = ({ value }: Fact<Words>): boolean => MIGRATION.test(value.join(' '));

/** @param entry the main file, if the user has named it */
export function findProcesses(app: Folder, declarations: Declarations, entry: string | undefined): Processes {
  const { image, starts, companions, env } = declarations;
  const programsOf: Unfold = (command, own) => unfold(app, image, { ...valuesOf(env), ...own }, command);
  const candidates = entry === undefined ? [...starts, ...usualStarts(app)] : [fact([entry], 'the command line')];
  const ways = candidates.flatMap((start) => {
    const takesPort = !starts.includes(start) || start.source.endsWith('Procfile');
    const programs = programsOf(start, takesPort ? { PORT: GIVEN_PORT } : {});
    const last = programs.at(-1);
    // A script that ends with a migration, or with one of several branches, does not show its server.
    const argv = last?.isCertain === true && !isMigration(last) ? localize(app, last.value) : undefined;
    return last === undefined ? [] : [{ programs, last, argv, takesPort }];
  });
  const way = ways.find(({ argv }) => argv !== undefined) ?? ways[0];
  const hint = way === undefined ? '' : `; ${way.last.source} runs "${abbreviate(way.last.value)}"`;
  const server: Process =
    way?.argv === undefined
      ? { ...blank([], `the command that starts the service in this checkout, as a list of words${hint}`), env: {} }
      : { ...way.last, value: way.argv };

  const declared = [
    ...companions.filter(({ isOneShot }) => isOneShot).flatMap((one) => programsOf(one)),
    ...(way?.programs.filter((one) => one !== way.last || isMigration(one)) ?? []),
  ];
  const usual = declared.some(isMigration) ? undefined : usualMigration(app);
  const migrations = usual === undefined ? [] : programsOf(usual);
  // Prisma's tool is a native program, but its migrations are plain SQL, which the store can apply.
  const isReplaced = ({ value }: Invocation): boolean =>
    value.join(' ').includes('prisma migrate') && app.has('prisma/migrations');
  const { steps, notes } = chooseSteps(
    app,
    [...migrations, ...declared].filter((one) => !isReplaced(one)),
  );
  const migrating = [...migrations, ...declared.filter(isMigration)];
  const others = companions.filter(({ isOneShot }) => !isOneShot);
  const workers = others.flatMap((one) => asWorker(app, one, programsOf, env) ?? []);
  const omitted = others.filter(({ name }) => !workers.some((worker) => worker.name === name));
  return {
    server,
    takesPort: way?.argv !== undefined && way.takesPort,
    steps,
    isMigrated: steps.length > 0 && migrating.length > 0 && !migrating.some(isReplaced),
    workers,
    notes: [
      ...notes,
      ...omitted.map(
        ({ name, source }) =>
          `The test omits the process "${name}" of ${source}. If the service needs it, add it with command().`,
      ),
    ],
  };
}

function chooseSteps(app: Folder, programs: readonly Invocation[]): Pick<Processes, 'steps' | 'notes'> {
  const steps = new Map<string, Fact<Words>>();
  const omitted = new Map<string, Set<string>>();
  for (const one of programs) {
    const line = one.value.join(' ');
    const argv = localize(app, one.value);
    const isWanted = isMigration(one) || (one.isCertain && !NOT_NEEDED.test(line) && !WORKER.test(line));
    if (isWanted && argv !== undefined) steps.set(line, { ...one, value: argv });
    else if (isMigration(one))
      steps.set(
        line,
        blank(
          [],
          `the command that migrates the database in this checkout; ${one.source} runs "${abbreviate(one.value)}"`,
        ),
      );
    else if (!HOUSEKEEPING.test(one.value[0]!))
      omitted.set(one.source, (omitted.get(one.source) ?? new Set<string>()).add(abbreviate(one.value)));
  }
  return {
    steps: [...steps.values()],
    notes: [...omitted].map(
      ([source, lines]) => `The test omits these commands of ${source}: ${[...lines].join('; ')}.`,
    ),
  };
}

function asWorker(app: Folder, companion: Companion, programsOf: Unfold, shared: Variables): Worker | undefined {
  const { name, source } = companion;
  const program = programsOf(companion, valuesOf(companion.env)).at(-1);
  const line = `${name.replaceAll('_', ' ')} ${program?.value.join(' ')}`;
  if (program === undefined || !WORKER.test(line) || /flower| beat\b/.test(line)) return undefined;
  const value = localize(app, program.value);
  const own = Object.entries({ ...companion.env, ...program.env }).filter(
    ([key, one]) => one.value !== shared[key]?.value,
  );
  return value && { name, source, value, env: Object.fromEntries(own) };
}

function abbreviate(argv: Words): string {
  return argv
    .slice(0, 3)
    .filter((word) => !word.includes('://'))
    .join(' ')
    .replaceAll(UNKNOWN, '…')
    .replaceAll(GIVEN_PORT, '$PORT')
    .replace(/\n.*/s, '…');
}
