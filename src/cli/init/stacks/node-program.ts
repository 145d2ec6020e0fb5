// Finds the module that a command of a Node project runs.
import { posix } from 'node:path';
import { isSourceFile } from '../../../actions/run/find-modules.ts';
import { fact, type Fact, guess, type Words } from '../fact.ts';
import type { Folder } from '../folder.ts';
import { readManifest } from '../sources/package-json.ts';

export interface NodeProgram {
  /** It may have to be built first. */
  readonly module: string;
  readonly args: Words;
  readonly preloads: Words;
}

const RUNNER = /^(node|nodemon|tsx|ts-node(-dev|-esm)?|tsnd|babel-node|bun|pm2(-runtime)?|forever)$/;
const PRELOAD = /^(-r|--require|--import|--loader)$/;
const TAKES_VALUE = /^(-[wePi]|--(ext|ignore|project|config|env-file|delay|name))$/;
const TOOL =
  /^(tsc|rimraf|webpack|vite|esbuild|babel|prisma|knex|sequelize(-cli)?|typeorm.*|drizzle-kit|concurrently|npm-run-all|run-[ps]|nx|turbo|react-scripts|ng)$/;
const EXTENSIONS = ['', '.js', '.ts', '.mjs', '.cjs', '/index.js', '/index.ts'];
const USUAL_MODULES = ['', 'src/'].flatMap((folder) => ['server', 'main', 'index', 'app'].map((name) => folder + name));

const withExtension = (app: Folder, path: string): string | undefined =>
  EXTENSIONS.map((ending) => posix.normalize(path + ending)).find(app.hasFile);

/** Undefined if the command is a tool, or no program of Node. */
export function programOf(app: Folder, [program = '', ...args]: Words): NodeProgram | undefined {
  const name = posix.basename(program);
  if (RUNNER.test(name)) return parseRunner(app, name, args);
  if (TOOL.test(name) || args[0] === 'build') return undefined;
  const isOwn =
    app.hasFile(program) &&
    !program.includes('node_modules') &&
    (isSourceFile(program) || /^#!.*node/.test(app.read(program)));
  const module = name === 'nest' ? nestModule(app) : isOwn ? program : binOf(app, name);
  return module === undefined ? undefined : { module, args: name === 'nest' ? [] : args, preloads: [] };
}

function parseRunner(app: Folder, runner: string, args: Words): NodeProgram | undefined {
  const preloads: string[] = [];
  for (let i = 0; i < args.length; i++) {
    const [word = '', value] = args[i]!.split('=');
    if (PRELOAD.test(word)) preloads.push(value ?? args[++i] ?? '');
    else if (word === '--exec')
      return programOf(
        app,
        args.slice(i + 1).flatMap((one) => one.split(' ')),
      );
    else if (TAKES_VALUE.test(word) || (word === '--watch' && runner === 'nodemon')) i += Number(value === undefined);
    else if (!/^(-|(watch|start|run)$)/.test(word)) {
      const isManager = runner.startsWith('pm2');
      const script = isManager ? /script["']?: *["']?([\w./-]+)/.exec(app.read(word))?.[1] : undefined;
      const path = script ?? (word === '.' ? (readManifest(app).main ?? 'index') : word);
      const module = withExtension(app, path) ?? posix.normalize(isSourceFile(path) ? path : `${path}.js`);
      // An image often has the output of the build in another place.
      if (!app.has(module) && !/^(dist|build|lib|out|\.output|node_modules)\//.test(module)) return undefined;
      return { module, args: isManager || runner === 'nodemon' ? [] : args.slice(i + 1), preloads };
    }
  }
  return undefined;
}

/** The module behind the program of a dependency. */
export function binOf(app: Folder, name: string): string | undefined {
  const { dependencies, devDependencies } = readManifest(app);
  const packages = Object.keys({ ...dependencies, ...devDependencies });
  for (const folder of packages.flatMap((one) => app.upwards(`node_modules/${one}`))) {
    const { bin = {} } = readManifest(app, `${folder}/package.json`);
    const path = typeof bin === 'string' ? { [posix.basename(folder)]: bin }[name] : bin[name];
    if (path !== undefined) return posix.join(folder, path);
  }
  return packages.some((one) => [name, `${name}-cli`].includes(posix.basename(one)))
    ? `node_modules/.bin/${name}`
    : undefined;
}

export function nestModule(app: Folder): string | undefined {
  const { sourceRoot = 'src', entryFile = 'main' } = app.parse(
    'nest-cli.json',
    (text) => JSON.parse(text || '{}') as Record<string, string>,
  );
  return withExtension(app, `${sourceRoot}/${entryFile}`);
}

/** The source of a module of the build. */
export function sourceOf(app: Folder, module: string): string | undefined {
  const [, stem] = /^(?:dist|build|lib|out)\/(.*)\.[cm]?js$/.exec(module) ?? [];
  return [`src/${stem}.ts`, `${stem}.ts`].find(app.hasFile);
}

/** The main module of a project without a start command. */
export function usualModule(app: Folder): Fact | undefined {
  const { main } = readManifest(app);
  const declared = main && withExtension(app, main);
  if (declared) return fact(declared, app.pathOf('package.json'));
  const usual = USUAL_MODULES.map((path) => withExtension(app, path)).find(
    (path) => path !== undefined && isSourceFile(path),
  );
  return usual === undefined ? undefined : guess(usual, 'this is the main module');
}
