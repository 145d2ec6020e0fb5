import { execFileSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { node, type NodeOptions } from '../../../../../src/services/definition/nodes/node.ts';
import { implementationOf } from '../../../../../src/services/definition/nodes/node-definition.ts';
import { writeProject } from '../../../../helpers/project.ts';
import { runHosts, runPrograms } from '../../../../helpers/service-run.ts';

const HOOKS = {
  'app.cjs': `const Module = require('module'), { basename, join } = require('path');
    const show = (...values) => console.log(JSON.stringify(values));
    show(require.main === module, module.id, module.paths.length > 0, Object.keys(require.extensions));
    show(basename(require.resolve('./one', { paths: [join(__dirname, 'lib')] })), require.resolve('fs'));
    show(require.resolve.paths('fs'), require.resolve.paths('x')[0] === join(__dirname, 'node_modules'));
    const resolve = Module._resolveFilename;
    Module._resolveFilename = (name, ...rest) => resolve(name.replace(/^@lib/, __dirname + '/lib'), ...rest);
    show(require('@lib/one'), module.children.map(({ loaded, parent }) => [loaded, parent === module]));
    require.extensions['.txt'] = (module, file) => module._compile('exports.name = ' + JSON.stringify(basename(file)), file);
    show(require('./lib/notes'));
    module.paths.push(join(__dirname, 'lib'));
    show(require('two'));
    const real = Module.prototype.require;
    Module.prototype.require = function (name) { return name === 'virtual' ? 3 : real.call(this, name); };
    show(require('virtual'));
    const made = new Module('made');
    made._compile('module.exports = 4', join(__dirname, 'made.js'));
    require('fs').writeFileSync(join(__dirname, 'written.js'), 'module.exports = 5');
    show(made.exports, require('./written'));
    delete require.cache[require.resolve('@lib/one')];
    show(require('@lib/one'));
    try { require('absent'); } catch (error) { show(error.code); }`,
  'lib/one.js': 'module.exports = globalThis.loads = (globalThis.loads ?? 0) + 1',
  'lib/two.js': 'module.exports = 2',
  'lib/notes.txt': 'not code',
};

it('has the module API of Node', async () => {
  const real = execFileSync(process.execPath, [join(writeProject(HOOKS), 'app.cjs')], { encoding: 'utf8' });
  expect((await runPrograms(HOOKS)).output['app']).toEqual(real.trimEnd().split('\n'));
});

describe('the option replace', () => {
  const FILES = {
    'app.mjs': `import hash from 'native'; import mail from './mail.cjs'; import user from 'user'; console.log(hash, mail, user);`,
    'mail.cjs': `module.exports = 'mail';`,
    'fake.cjs': `module.exports = 'fake ' + require('./mail.cjs');`,
    'node_modules/native/binding.gyp': '',
    'node_modules/native/index.js': `require('child_process').spawnSync('ldd');`,
    'node_modules/pure/index.js': `module.exports = 'pure';`,
    'node_modules/user/index.js': `module.exports = require('native');`,
  };

  async function run(replace: NonNullable<NodeOptions['replace']>, files: object = {}) {
    const directory = realpathSync(writeProject({ ...FILES, ...files }));
    const app = await implementationOf(node('./app.mjs', { replace })).prepare!({ role: 'app', directory });
    const { output } = await runHosts({ app });
    return { output: output['app'], notes: app.caveatsOfRun!() };
  }

  it('replaces packages and files for import and require, and notes an entry without effect', async () => {
    expect(await run({ native: 'pure', './mail.cjs': './fake.cjs', nativ: 'pure' })).toEqual({
      output: ['pure fake mail pure'],
      notes: [expect.stringContaining('app never loaded "nativ"')],
    });
  });

  it('refuses a substitute or a replaced file that does not exist', async () => {
    await expect(run({ native: 'absent' })).rejects.toThrow('app: replace: cannot find "absent". Install it');
    await expect(run({ fs: 'pure' })).rejects.toThrow('"fs" is built into Node');
    await expect(run({ './absent.js': 'pure' })).rejects.toThrow('cannot find "./absent.js"');
  });

  it('is named when the loader of an add-on fails', async () => {
    const advice = /native is a native add-on.*replace: \{ 'native': /;
    await expect(run({})).rejects.toThrow(advice);
    await expect(run({}, { 'node_modules/native/index.js': `throw new Error('no build')` })).rejects.toThrow(advice);
  });

  it('is declared as not applying to a live run', () => {
    expect(implementationOf(node('./app.js', { replace: { native: 'pure' } })).live!.caveats).toEqual([
      expect.stringContaining('loads the real "native"'),
    ]);
  });
});
