// Runs the tests of the library in the working directory with its own Mocha, and prints the start and the result of each.
// Its argument is JSON: the test `file`, and the tests to `skip`.
const { createRequire } = require('node:module');
const { tmpdir } = require('node:os');
const { resolve } = require('node:path');

const Mocha = createRequire(resolve('package.json'))('mocha');
const { file, skip } = JSON.parse(process.argv[2]);
const names = new Map();

function report(test, state, details = '') {
  if (names.has(test)) console.log(`\nmocha ${JSON.stringify({ test: names.get(test), state, details })}`);
}

function Reporter(runner) {
  const counts = new Map();
  runner.suite.eachTest((test) => {
    const name = `${file}: ${test.fullTitle().replaceAll(tmpdir(), 'TMPDIR')}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    names.set(test, counts.get(name) === 1 ? name : `${name} (${counts.get(name)})`);
    if (skip.includes(names.get(test))) test.pending = names.delete(test);
  });
  runner.on('test', (test) => report(test, 'fail', 'it did not end'));
  runner.on('pass', (test) => report(test, 'pass'));
  runner.on('pending', (test) => report(test, 'skip'));
  runner.on('fail', (test, error) =>
    report(test.type === 'hook' ? test.ctx.currentTest : test, 'fail', `${error.stack}\n${error.message}`),
  );
}

const mocha = new Mocha({ reporter: Reporter, timeout: 30_000 });
mocha.addFile(resolve(file));
mocha.run(() => process.stdout.write('', () => process.exit(0)));
