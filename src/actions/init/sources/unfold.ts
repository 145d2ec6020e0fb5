// The start script of a container waits for ports, changes owners and uses absolute paths, so a test cannot run it as it is.
import { posix } from 'node:path';
import { type Fact, type Texts, valuesOf, type Variables, variablesOf, type Words } from '../fact.ts';
import type { Folder } from '../folder.ts';
import { type Image, locateFile } from './dockerfile.ts';
import { readManifest } from './package-json.ts';
import { commandsOf, UNKNOWN } from './shell.ts';

/** A program that a declared command ends up running, with paths from the application's folder. */
export interface Invocation extends Fact<Words> {
  /** The variables that scripts have set for it. */
  readonly env: Variables;
  readonly isCertain: boolean;
}

/** The start of a command that only runs the rest. */
const WRAPPER = new RegExp(
  `^(${[
    String.raw`(exec|env|eval|nohup|time|tini|dumb-init|cross-env|npx|ddtrace-run|opentelemetry-instrument|thrust)( -\S+)*`,
    String.raw`(gosu|su-exec|s6-setuidgid|newrelic-admin) \S+`,
    String.raw`(poetry|pipenv|uv|pdm|hatch) run( -\S+)*`,
    '(bundle|pnpm|npm) exec',
    String.raw`(\S*wait\S*|dotenvx?|env-cmd) (\S+ )*?--`,
    String.raw`(env-cmd|dotenv|dockerize)( -\S+ \S+)*`,
  ].join('|')})(?= )`,
);
const SHELL = /^((ba|da|a|z)?sh|source|\.)$/;
const MAX_DEPTH = 20;

/** Replaces shells, scripts, scripts of package.json and wrappers by the programs that they run. */
export function unfold(app: Folder, image: Image | undefined, outer: Texts, start: Fact<Words>): readonly Invocation[] {
  const { scripts = {} } = readManifest(app);
  const visit = (invocation: Invocation, depth: number): readonly Invocation[] => {
    const { value, source, env, isCertain } = invocation;
    const [program, ...args] = value;
    if (program === undefined || depth > MAX_DEPTH) return [];
    const name = posix.basename(program);
    const next = (argv: Words, added: Texts = {}, changes: Partial<Invocation> = {}): readonly Invocation[] => {
      const known = Object.fromEntries(
        Object.entries(added).filter(([key, text]) => text !== '' && text !== outer[key] && !text.includes(UNKNOWN)),
      );
      return visit(
        { ...invocation, ...changes, value: argv, env: { ...env, ...variablesOf(known, changes.source ?? source) } },
        depth + 1,
      );
    };
    const follow = (script: string, rest: Words, file: string): readonly Invocation[] =>
      commandsOf(script, rest, { ...outer, ...valuesOf(env) }).flatMap((one) =>
        next(one.argv, one.env, {
          source: one.argv.join().endsWith(rest.join() || UNKNOWN) ? source : file,
          isCertain: isCertain && one.isCertain,
        }),
      );

    const [, key, text = ''] = /^(\w+)=(.*)/.exec(program) ?? [];
    if (key !== undefined) return next(args, { [key]: text });
    const wrapper = WRAPPER.exec([name, ...args].join(' '))?.[0];
    if (wrapper !== undefined) return next(value.slice(wrapper.split(' ').length));
    if (name.startsWith('wait')) return [];
    if (SHELL.test(name)) {
      const at = args.findIndex((arg) => /^-\w*c\w*$/.test(arg));
      return at < 0
        ? next(args.slice(args.findIndex((arg) => !arg.startsWith('-'))))
        : follow(args[at + 1] ?? '', args.slice(at + 3), source);
    }
    if (/^(p?npm|yarn|bun)$/.test(name)) {
      const [script = '', ...rest] = args.filter(
        (arg, i) => !/^(--|-s|--silent)$/.test(arg) && !(i === 0 && arg.startsWith('run')),
      );
      const lines = [scripts[`pre${script}`] ?? '', `${scripts[script]} "$@"`].join('\n');
      if (Object.hasOwn(scripts, script)) return follow(lines, rest, app.pathOf('package.json'));
      return name === 'npm' || /^(i|install)$/.test(script) ? [] : next([script, ...rest]);
    }
    const file = locateFile(app, image, program);
    if (
      file !== undefined &&
      (file.endsWith('.sh') || /^#!.*sh\b/.test(app.read(file))) &&
      !/^(mvnw|gradlew)$|node_modules/.test(file)
    )
      return follow(app.read(file), args, app.pathOf(file));
    // Without its script, an entry point most likely runs its arguments.
    if (file === undefined && /entrypoint/.test(name)) return next(args);
    const local = args.map((arg) =>
      arg.replace(
        /(?<=^|=)[\w./-]+\.\w+$/,
        (path) =>
          (path.startsWith('./') && app.hasFile(path) ? path : locateFile(app, image, path)) ??
          (path.startsWith('/') && image !== undefined && path.startsWith(image.workdir)
            ? posix.relative(image.workdir, path)
            : path),
      ),
    );
    return [{ ...invocation, value: [file ?? /node_modules\/.*/.exec(program)?.[0] ?? name, ...local] }];
  };
  return visit({ ...start, env: {}, isCertain: true }, 0);
}
