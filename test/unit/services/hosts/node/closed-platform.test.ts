import { execFileSync } from 'node:child_process';
import { runInThisContext } from 'node:vm';
import { describe, expect, it, onTestFinished } from 'vitest';
import { closed } from '../../../../../src/services/hosts/node/platform/refusals.ts';
import { GLOBAL_API, listedNames, MODULE_API } from '../../../../../src/support/node-api.ts';
import { outputOf, runPrograms } from '../../../../helpers/service-run.ts';

const TABLE = new URL('../../../../../src/support/node-api.ts', import.meta.url).href;
const KINDS = ['pure', 'simulated', 'refused'] as const;

/** Runs a module in a Node without a test runner, and returns what it prints. */
function inRealNode(script: string): Record<string, string[]> {
  const options = { input: script, encoding: 'utf8', env: {} } as const;
  return JSON.parse(execFileSync(process.execPath, ['--no-warnings', '--input-type=module'], options));
}

const REAL = inRealNode(`
  import { builtinModules } from 'node:module';
  import { GLOBAL_API, globalNamed, apiNamesOf } from '${TABLE}';
  const found = {};
  for (const scope of Object.keys(GLOBAL_API)) found[scope] = apiNamesOf(globalNamed(scope));
  for (const name of builtinModules.map((each) => each.replace('node:', '')))
    found['node:' + name] = apiNamesOf(process.getBuiltinModule('node:' + name));
  console.log(JSON.stringify(found));`);

const membersIn = (scope: string) => (scope.startsWith('node:') ? MODULE_API[scope.slice(5)] : GLOBAL_API[scope]);
const expressionFor = (scope: string) => (scope.startsWith('node:') ? `require('${scope}')` : scope);
/** The members of one kind that this Node has, as [scope, name]. */
const membersOfKind = (kind: (typeof KINDS)[number]) =>
  Object.entries(REAL).flatMap(([scope, names]) =>
    names.filter((name) => listedNames(membersIn(scope), kind).has(name)).map((name) => [scope, name] as const),
  );

describe("the table of Node's API", () => {
  it('has every global and every export of this Node', () => {
    const missing = Object.entries(REAL).flatMap(([scope, names]) =>
      names.filter((name) => !listedNames(membersIn(scope), ...KINDS).has(name)).map((name) => `${scope} ${name}`),
    );
    expect(missing).toEqual([]);
  });

  it('has nothing else, but for what needs a flag or another kind of process', () => {
    const scopes = [...Object.keys(GLOBAL_API), ...Object.keys(MODULE_API).map((name) => `node:${name}`)];
    const absent = scopes.flatMap((scope) =>
      [...listedNames(membersIn(scope), ...KINDS)].filter((name) => !REAL[scope]?.includes(name)),
    );
    expect(absent.sort().join(' ')).toBe(
      'EventSource channel connected disconnect gc mainModule noDeprecation send throwDeprecation traceDeprecation traceProcessWarnings',
    );
  });

  it('gives each member one kind', () => {
    const twice = Object.keys(REAL).filter((scope) => {
      const sizes = KINDS.map((kind) => listedNames(membersIn(scope), kind).size);
      return sizes.reduce((sum, size) => sum + size) !== listedNames(membersIn(scope), ...KINDS).size;
    });
    expect(twice).toEqual([]);
  });
});

describe('a simulated process', () => {
  it('fails the run at each refused member', async () => {
    // Worker threads, in which simulations run, lack these.
    const isAbsent = /^node:(trace_events|process,_(debug|st))/;
    const refused = membersOfKind('refused').filter((member) => !isAbsent.test(member.join()));
    expect(refused.length).toBeGreaterThan(200);
    const allowed = [];
    for (const [scope, name] of refused) {
      const message = await outputOf(`try { ${expressionFor(scope)}.${name}() } catch {}`).then(String, String);
      if (!message.includes(`${name} cannot be simulated`)) allowed.push(`${scope} ${name}`);
    }
    expect(allowed).toEqual([]);
  });

  it('has each other member, and gets the real one of a simulated member only if that runs on patches', async () => {
    const members = [...membersOfKind('pure'), ...membersOfKind('simulated')];
    const realOf = (scope: string, name: string) =>
      Reflect.get(scope.startsWith('node:') ? process.getBuiltinModule(scope)! : runInThisContext(scope), name);
    const isLoadable = ([scope, name]: readonly string[]) =>
      !/domain|^node:(sys|repl|punycode|_tls|ffi|sqlite)/.test(scope!) && !['localStorage', 'fips'].includes(name!);
    const real = new Map(members.filter(isLoadable).map(([scope, name]) => [`${scope} ${name}`, realOf(scope, name)]));
    const seen = new Map();
    const reads = members
      .filter(isLoadable)
      .map(([scope, name]) => `seen.set('${scope} ${name}', ${expressionFor(scope)}.${name});`);
    await outputOf(`const seen = require('seen');\n${reads.join('\n')}`, { process: { sharedModules: { seen } } });

    const absent = [...real].filter(([key, value]) => value !== undefined && seen.get(key) === undefined);
    expect(absent.map(([key]) => key)).toEqual([]);
    const shared = membersOfKind('simulated').filter(([scope, name]) => {
      const value = real.get(`${scope} ${name}`);
      return Object(value) === value && seen.get(`${scope} ${name}`) === value;
    });
    const onPatches =
      /^(globalThis (Intl|FinalizationRegistry)|Temporal Now|node:(_?http|diagnostics_channel|net|path|url|zlib))/;
    expect(shared.map((member) => member.join(' ')).filter((key) => !onPatches.test(key))).toEqual([]);
  });

  it.each(['run()', 'Tool.open()', 'tools.run()', 'secret'])('cannot use %s, which a later Node adds', async (use) => {
    const real = {
      run: () => 1,
      Tool: Object.assign(() => 1, { open: () => 1 }),
      tools: { run: () => 1 },
      secret: 'a',
    };
    const later = closed('node:later', real, { ...real });
    const run = outputOf(`const copy = { ...require('later') }; console.log('copied'); require('later').${use}`, {
      process: { sharedModules: { later } },
    });
    await expect(run).rejects.toThrow(`later.${use.replace('()', '')} cannot be simulated. This release`);
    expect([later.run(), later.secret]).toEqual([1, 'a']);
  });

  it('does not see the globals that code outside it has added', async () => {
    Reflect.set(globalThis, 'registry', new Map());
    onTestFinished(() => void Reflect.deleteProperty(globalThis, 'registry'));
    const program = `console.log(typeof registry, (globalThis.registry ??= []).push(1))`;
    const { output } = await runPrograms({ 'a.cjs': program, 'b.cjs': program });
    expect(output).toEqual({ a: ['undefined 1'], b: ['undefined 1'] });
  });

  it('may import and copy what it never calls', async () => {
    const { output } = await runPrograms({
      'app.mjs': `import { Database } from 'node:sqlite'; import * as zlib from 'node:zlib'; import util from 'node:util';
        class Store extends Database {}
        console.log(typeof { ...zlib }.ZipFile.open, typeof { ...util }.debounce, typeof { ...process }.binding);`,
    });
    expect(output['app']).toEqual(['function function function']);
  });
});
