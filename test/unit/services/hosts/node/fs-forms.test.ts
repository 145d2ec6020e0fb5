import { expect, test } from 'vitest';
import { runSnippetsBothWays } from '../../../../helpers/both-ways.ts';

const prelude = `
const fs = require('fs'), { promises } = fs, { promisify } = require('util'), { once } = require('events');
const { pipeline } = require('stream/promises'), { text } = require('stream/consumers'), { pathToFileURL } = require('url');
const read = (path) => fs.readFileSync(path, 'utf8');
const each = async (...actions) => {
  const results = [];
  for (const action of actions) results.push(await (async () => action())().catch((error) => error.code));
  return results;
};
/** The times of a path that an action changes. It first waits for the clock of the file system to move on. */
const changedTimes = async (path, action) => {
  const before = fs.lstatSync(path, { bigint: true });
  do await promises.writeFile('clock', 'x'); while (fs.statSync('clock', { bigint: true }).ctimeNs <= before.ctimeNs);
  action();
  return ['mtimeNs', 'ctimeNs'].filter((name) => fs.lstatSync(path, { bigint: true })[name] > before[name]);
};`;

const SNIPPETS = {
  'a handle as a file': `const file = await promises.open('handle', 'a+');
    return each(() => promises.appendFile(file, 'a'), () => promises.writeFile(file, ['b', Buffer.from('c')]),
      () => promises.readFile(file, 'utf8'), () => promises.stat(file), () => promises.writeFile(file.fd, 'x'),
      () => fs.appendFileSync(file, Buffer.from('x')), () => file.close(), () => file.fd, () => file.stat(),
      () => file.close(), () => read('handle'));`,
  'a close during writes': `const file = await promises.open('closing', 'w');
    await Promise.all([file.writeFile(Buffer.alloc(1_200_000)), file.close()]);
    return fs.statSync('closing').size;`,
  'streams of handles': `const file = await promises.open('stream', 'w'), lines = [];
    await pipeline(['one\\n', 'two\\n'], fs.createWriteStream(null, { fd: file, flush: true }));
    for await (const line of (await promises.open('stream')).readLines({ start: 1 })) lines.push(line);
    const other = await promises.open('stream'), web = await promises.open('stream');
    const first = await text(other.createReadStream({ autoClose: false, end: 2 }));
    return [file.fd, lines, first, await other.readFile('utf8'), await other.close(), await text(web.readableWebStream()), await web.close()];`,
  'streams of paths': `await pipeline(fs.createReadStream('tree/file', { start: 1, highWaterMark: 2 }), fs.createWriteStream('piped'));
    await promises.appendFile('piped', fs.createReadStream('tree/file'));
    let opens = 0;
    const own = { ...fs, open: (...args) => (opens++, fs.open(...args)) };
    return [await text(fs.createReadStream('piped', { fs: own })), opens, (await once(fs.createReadStream('no'), 'error'))[0].code];`,
  'forms of read': `const file = await promises.open('tree/file'), buffer = Buffer.alloc(3);
    const count = async (result) => [(await result).bytesRead, (await result).buffer.length, buffer.toString()];
    return each(() => count(file.read({ buffer, position: 1 })), () => count(file.read(buffer, { offset: 1 })),
      () => fs.readSync(file.fd, buffer, 0, 1, 2n), () => count(promisify(fs.read)(file.fd)), () => count(file.read()), file.close);`,
  'forms of paths and encodings': `fs.writeFileSync(pathToFileURL('a b'), '6869', 'hex');
    fs.appendFileSync(Buffer.from('a b'), new Uint16Array([0x2121]));
    return [read(new TextEncoder().encode('a b')), fs.existsSync(Buffer.from('a b')), fs.existsSync(), fs.readdirSync('tree', 'buffer'),
      await promisify(fs.exists)('a b'), fs.statSync('no', { throwIfNoEntry: false }), fs.mkdtempSync('t-').length];`,
  'invalid arguments': `return each(() => fs.writeFileSync('bad', 1), () => promises.writeFile('bad', {}), () => fs.writeFile('bad', undefined, () => {}),
      () => fs.writeFile('bad', ''), () => fs.openSync('bad', 'q'), () => read('a\\0'), () => fs.readFileSync('bad', 'klingon'),
      () => fs.mkdirSync('bad', '9'), () => fs.stat(null, () => {}), () => fs.closeSync(-1), () => fs.utimesSync('.', NaN, 0),
      () => fs.writeSync(2, Buffer.alloc(1), 0, 2), () => fs.rmSync('bad', { force: 1 }), () => fs.existsSync('bad'));`,
  'fields of errors': `const fields = (promise) => promise.catch((error) => ({ ...error, message: error.message }));
    return Promise.all([promises.rename('no', 'b'), promises.readdir('no'), promises.open('no'), promises.lutimes('no', 1, 1)].map(fields));`,
  signals: `const signal = AbortSignal.abort(), controller = new AbortController();
    const late = promises.writeFile('late', 'x', { signal: controller.signal });
    controller.abort();
    return each(() => late, () => fs.existsSync('late'), () => promises.writeFile('early', 'x', { signal }), () => read('early'),
      () => new Promise((resolve) => fs.readFile('late', { signal }, (error) => resolve(error.name))));`,
  'times that change': `fs.mkdirSync('t'); fs.writeFileSync('t/f', '');
    return each(...[['t', () => fs.mkdirSync('t/d')], ['t', () => fs.appendFileSync('t/f', 'x')], ['t/f', () => fs.appendFileSync('t/f', 'x')],
      ['t/f', () => fs.appendFileSync('t/f', '')], ['t/f', () => fs.chmodSync('t/f', 0o600)], ['t/f', () => fs.linkSync('t/f', 't/g')],
      ['t/d', () => fs.renameSync('t/g', 't/d/g')], ['t/d', () => fs.unlinkSync('t/d/g')], ['t/f', () => fs.truncateSync('t/f')],
      ['t/f', () => read('t/f')], ['t/f', () => fs.utimesSync('t/f', 1, 1)]].map((args) => () => changedTimes(...args)));`,
  'given times': `fs.mkdirSync('dated');
    const isNew = ['atime', 'mtime', 'ctime'].map((name) => Math.abs(Date.now() - fs.statSync('dated')[name]) < 3_600_000);
    fs.utimesSync('dated', new Date(1500), '2.25');
    const big = fs.statSync('dated', { bigint: true }), { atime, mtimeMs } = fs.statSync('dated');
    return [isNew, atime, mtimeMs, big.mtime, String([big.atimeNs, big.mtimeMs]), typeof big.ino, big.isDirectory()];`,
  'trees that exist before': `const { ino } = fs.statSync('moving/file'), fd = fs.openSync('moving/file');
    fs.renameSync('moving', 'moved'); fs.appendFileSync('moved/file', '!');
    return each(() => fs.statSync('moved/file').ino === ino, () => read(fd), () => read('moving/file'));`,
  'listing and copying': `await promises.cp('tree', 'copy/of', { recursive: true, filter: async (from) => !from.endsWith('skip') });
    const names = [], dir = await promises.opendir('copy/of');
    for await (const entry of dir) names.push([entry.name, entry.parentPath, entry.isDirectory()]);
    return each(() => names.sort(), () => dir.readSync(), () => fs.readdirSync('copy', { recursive: true }).sort(), () => promises.cp('tree', 'flat'),
      () => promises.cp('tree', 'tree/sub/in', { recursive: true }), () => promises.cp('tree/file', 'copy'),
      () => promises.cp('tree/file', 'copy/of/file', { force: false, errorOnExist: true }), () => fs.cpSync('tree/skip', 'copy/of/file'), () => read('copy/of/file'));`,
  devices: `fs.writeFileSync('/dev/null', 'x');
    return each(() => read('/dev/null'), () => fs.readSync(fs.openSync('/dev/urandom'), Buffer.alloc(5)), () => process.chdir('tree/file'),
      () => promises.stat('/dev/null/no', { throwIfNoEntry: false }), () => promises.writeFile('/dev/null', 'x', { flush: true }));`,
};

test.runIf(process.platform === 'linux')('fs takes its arguments and options as the real one does', async () => {
  const files = { 'tree/file': 'content', 'tree/skip': 'other', 'tree/sub/deep': '', 'moving/file': 'old' };
  const { real, simulated } = await runSnippetsBothWays(SNIPPETS, { prelude, files });
  expect(JSON.stringify(real)).not.toContain('thrown');
  expect(simulated).toEqual(real);
});
