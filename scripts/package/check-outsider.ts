// Copies the folders of two bundled systems into a project that has only the packed package. There they must give the same
// digests, verdicts, shrunk cases and pages as here, and accept a fault and a preset of that project. Needs a complete
// build and a package registry.
// Run: npx tsx scripts/package/check-outsider.ts
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inflateRawSync } from 'node:zlib';
import { packageFile, readManifest } from '../../src/support/package-files.ts';
import { TSC } from '../build/compilers.ts';
import { Project } from './project.ts';

const ROOT = fileURLToPath(packageFile(''));

/** For each system, a variant that one of the first seeds reveals. */
const VARIANTS = { kafka: 'acks-one', stripe: 'no-fingerprint' };

const FILES = {
  'systems.ts': `
import { KAFKA } from './kafka/system.ts';
import { STRIPE } from './stripe/system.ts';
export const systems = [STRIPE, KAFKA];
`,
  'extended.ts': `
import { defineSystem } from 'capcheck/unstable/simulation';
import { KAFKA } from './kafka/system.ts';
export const systems = [
  defineSystem({
    ...KAFKA.definition,
    faults: [{
      kind: 'custom-tripped-breaker',
      serverState: 'down',
      begin(node, _amounts, simulation) {
        simulation.losePower(node);
        return () => simulation.restart(node);
      },
      describe: (targets) => \`A circuit breaker cuts the power of \${targets.join(' and ')}.\`,
    }],
    presets: [{ name: 'bad-wiring', kinds: ['custom-tripped-breaker'], scopes: ['node'], gapMicros: 700_000 }],
  }),
];
`,
  'tsconfig.json': JSON.stringify({
    compilerOptions: {
      module: 'nodenext',
      target: 'es2025',
      strict: true,
      exactOptionalPropertyTypes: true,
      noEmit: true,
      allowImportingTsExtensions: true,
      types: ['node'],
      typeRoots: [join(ROOT, 'node_modules/@types')],
    },
  }),
};

type Capcheck = (line: string, exitCode: number) => string;

/** Finds a variant's bug and shrinks its first case. Returns the path of the shrunk case, without extension. */
function findAndShrink(project: Project, capcheck: Capcheck, options: string, out: string): string {
  capcheck(`run ${options} --seeds 1..10 --ops 60 --no-shrink --out ${out}`, 1);
  const found = `${out}/cases/${readdirSync(join(project.folder, out, 'cases')).sort()[0]}`;
  capcheck(`shrink ${found} --max-runs 100`, 1);
  return found.replace(/\.json$/, '.shrunk');
}

/** Pages embed their run as compressed JSON. */
function unpack(base64: string): string {
  return inflateRawSync(Buffer.from(base64, 'base64')).toString();
}

/** All files that the commands write, without what must differ: the code version, the sources' hashes and folder, and the module. */
function outputsOf(project: Project, capcheck: Capcheck): ReadonlyMap<string, string> {
  // Without a module, the bundled systems would show their stored examples of what they give up, instead of finding some.
  capcheck('run kafka stripe --faults everything --seeds 1..10 --out out/correct --module systems.ts', 0);
  for (const [system, variant] of Object.entries(VARIANTS))
    findAndShrink(project, capcheck, `${system} --variant ${variant}`, `out/${system}`);
  const out = join(project.folder, 'out');
  // The journal of an unfinished shrink lists plans in the order in which threads finished them.
  const paths = readdirSync(out, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /\.(?!journal)\w+$/.test(path),
  );
  const read = (path: string): string =>
    readFileSync(join(out, path), 'utf8')
      .replace(/(?<=id="run-data">)[^<]+/, unpack)
      .replace(/\s*"environment": ?\{[^}]*\},/, '')
      .replaceAll(/"source":\{.*?\},(?="variants":)/g, '')
      .replace(/(?<=data-stamp="verdicts-)\w+/, '')
      .replaceAll(/\+[0-9a-f]{16}|(node_modules\/)?capcheck\/src\/models\/| --module systems\.ts/g, '');
  return new Map(paths.sort().map((path) => [path, read(path)]));
}

/** Shows only the first difference, because a page is one long line. */
function assertSameText(path: string, actual: string, expected: string): void {
  if (actual === expected) return;
  let at = 0;
  while (actual[at] === expected[at]) at++;
  const around = (text: string): string => text.slice(Math.max(0, at - 100), at + 100);
  assert.fail(`${path} differs:\n  here:    ${around(expected)}\n  outside: ${around(actual)}`);
}

const folder = mkdtempSync(join(tmpdir(), 'capcheck-outsider-'));
try {
  const insider = new Project(join(folder, 'insider'), {});
  const outsider = new Project(join(folder, 'outsider'), {});
  outsider.run('npm', ['pack', '--ignore-scripts', ROOT]);
  outsider.run('npm', ['install', `./capcheck-${readManifest().version}.tgz`]);
  for (const system of Object.keys(VARIANTS))
    cpSync(join(ROOT, 'src/models', system), join(outsider.folder, system), { recursive: true });
  // Without the bundled systems, only the copies can run.
  outsider.write({ ...FILES, 'node_modules/capcheck/dist/models/index.js': 'export const systems = [];' });
  outsider.run('node', [TSC]);
  console.log('ok: the copies compile against the published types');

  const using =
    (module: string): Capcheck =>
    (line, exitCode) =>
      outsider.run(
        outsider.bin('capcheck'),
        [...line.replace(/ --module \S+/, '').split(' '), '--module', module],
        exitCode,
      );
  insider.write({
    'systems.ts': `
import { systems as all } from '${packageFile('dist/models/index.js').href}';
export const systems = all.filter(({ name }) => ${JSON.stringify(Object.keys(VARIANTS))}.includes(name));
`,
  });
  const expected = outputsOf(insider, (line, exitCode) =>
    insider.run('node', [join(ROOT, 'dist/cli/main.js'), ...line.split(' ')], exitCode),
  );
  const actual = outputsOf(outsider, using('systems.ts'));
  assert.deepEqual([...actual.keys()], [...expected.keys()]);
  for (const [path, content] of expected) assertSameText(path, actual.get(path)!, content);
  assert.equal([...actual.keys()].filter((path) => /\.shrunk\.(json|html)$/.test(path)).length, 4);
  console.log(`ok: ${actual.size} files of results, cases and pages are equal`);

  const extended = using('extended.ts');
  const shrunk = findAndShrink(outsider, extended, `kafka --variant ${VARIANTS.kafka} --faults bad-wiring`, 'extended');
  assert.match(extended(`replay ${shrunk}.json --json`, 1), /"isSameRun": true/);
  assert.match(
    readFileSync(join(outsider.folder, `${shrunk}.html`), 'utf8'),
    /A circuit breaker cuts the power of n\d/,
  );
  console.log('ok: a custom fault and preset find a bug, shrink, replay and appear on the page');
} finally {
  rmSync(folder, { recursive: true, force: true });
}
