import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { differencesOf } from '../../../../helpers/both-ways.ts';
import { scaled } from '../../../../helpers/scale.ts';

/** Makes some calls in a new folder, and returns their results and the final files. A number first names an open file. */
const PROGRAM = `
const fs = require('fs'), { promisify } = require('util'), root = process.cwd();
const METHODS = { fstat: 'stat', ftruncate: 'truncate', fsync: 'sync', futimes: 'utimes', fchmod: 'chmod' };
const show = (value) =>
  value instanceof fs.Stats ? [value.mode, value.isDirectory() || [value.size, value.nlink], Math.min(value.mtimeMs, 1e9)]
  : typeof value === 'string' ? value.replace(process.cwd() + '/', '')
  : value?.bytesRead ?? value?.bytesWritten ?? value;
const tree = (path) => {
  const stats = fs.lstatSync(path);
  if (stats.isDirectory()) return [path, show(stats), fs.readdirSync(path).map((name) => tree(path + '/' + name))];
  return [path, show(stats), stats.isFile() ? fs.readFileSync(path, 'latin1') : fs.readlinkSync(path)];
};
const decode = (arg) => (Array.isArray(arg) ? arg.map(decode) : arg?.bytes === undefined ? arg : Buffer.from(arg.bytes));
module.exports = async (calls, index) => {
  process.umask(0o022);
  fs.mkdirSync(root + '/' + index + '/d', { recursive: true });
  process.chdir(root + '/' + index);
  fs.writeFileSync('a', 'first');
  const handles = [await fs.promises.open('a', 'r+')], results = [];
  for (const [form, [name, first, ...rest]] of calls) {
    const args = decode(rest), handle = typeof first === 'number' && handles.at(-1 - (first % handles.length));
    const perform = async () => {
      if (name === 'open') return void handles.push(await fs.promises.open(first, ...args));
      if (name === 'close') return handle.close();
      // With a descriptor and a callback, the real readFile loses its errors.
      if (form === 'promise' || (form === 'callback' && handle && name === 'readFile'))
        return handle ? handle[METHODS[name] ?? name](...args) : fs.promises[name](first, ...args);
      const file = handle ? (handle.fd < 0 ? 9999 : handle.fd) : first;
      return (form === 'blocking' ? fs[name + 'Sync'] : promisify(fs[name]))(file, ...args);
    };
    results.push([await perform().then(show, (error) => error.code), name.startsWith('read') && String(args[0])]);
  }
  for (const handle of handles) await handle.close();
  return [...results, tree('.')];
};`;

const one = fc.constantFrom;
const plainPath = one('a', 'a', 'b', 'c', 'd', 'd/a', 'd/b', 'b/a', 'd/b/c');
const path = fc.oneof({ arbitrary: plainPath, weight: 6 }, one('a/', 'b/', 'd/', 'd/../a', './b', 'd//a'));
const fd = fc.nat(2);
const size = fc.nat(9);
const text = one('x', 'héllo', '0123456789');
const bytes = fc.record({ bytes: one('abcd', 'ABCDEFGH') });
const position = fc.option(size, { freq: 2 });
const flag = one('r', 'r+', 'w', 'w+', 'wx', 'a', 'a+', 'ax', 'as');
// The owner keeps all rights, since only root may run the real side otherwise.
const mode = one(0o700, 0o777, '750');

const call = fc.oneof(
  fc.tuple(one('stat', 'lstat', 'access', 'readdir', 'readlink', 'unlink', 'rmdir', 'mkdir'), path),
  fc.tuple(one('realpath'), plainPath),
  fc.tuple(one('link', 'copyFile'), path, path),
  fc.tuple(one('symlink'), plainPath, path),
  // Renaming the file d/a to d/ fails for two reasons, and POSIX leaves open which is reported.
  fc.tuple(
    one('rename'),
    path,
    path.filter((to) => !/^[bd]\/$/.test(to)),
  ),
  fc.tuple(one('mkdir'), plainPath, fc.record({ recursive: fc.boolean(), mode })),
  fc.tuple(one('rm'), one('a', 'b', 'c', 'd'), fc.record({ recursive: fc.boolean(), force: fc.boolean() })),
  fc.tuple(
    one('writeFile', 'appendFile'),
    fc.oneof(path, fd),
    fc.oneof(text, bytes),
    fc.record({ flag, mode }, { requiredKeys: [] }),
  ),
  fc.tuple(one('readFile'), fc.oneof(path, fd), one('utf8', 'hex')),
  fc.tuple(one('open'), path, flag),
  fc.oneof(fc.tuple(one('truncate'), path, size), fc.tuple(one('ftruncate'), fd, size)),
  fc.oneof(fc.tuple(one('chmod'), path, mode), fc.tuple(one('fchmod'), fd, mode)),
  fc.oneof(fc.tuple(one('utimes', 'lutimes'), path, size, size), fc.tuple(one('futimes'), fd, size, size)),
  fc.tuple(one('fstat', 'fsync', 'close'), fd),
  fc.tuple(one('read', 'write'), fd, bytes, fc.nat(2), fc.nat(2), position),
  fc.tuple(one('readv', 'writev'), fd, fc.tuple(bytes, bytes), position),
  fc.tuple(one('write'), fd, text, position),
);

test.runIf(process.platform === 'linux')('random programs of file calls behave as in the real Node', async () => {
  const program = fc.array(fc.tuple(one('blocking', 'callback', 'promise'), call), { maxLength: 30, size: 'max' });
  expect(await differencesOf(PROGRAM, await fc.sample(program, { numRuns: scaled(2000) }))).toEqual([]);
});
