import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runCli } from '../../../src/cli/run-cli.ts';
import type { Terminal } from '../../../src/report/terminal.ts';
import { BUNDLED_MODULE } from '../../helpers/bundled.ts';
import { runCliHere } from '../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

/** Lists that grow with the project; their contents are tested where they are defined. */
const GROWING = /Available: (spanner|--variant|init|none|external-consistency|disks-of-all-replicas), .*\.$/m;

describe('an invalid command line exits with 254 and one sentence', () => {
  test.each([
    [['run', 'spaner'], 'unknown system "spaner". Did you mean "spanner"? Available: …'],
    [['run', '--sead', '1'], 'unknown option "--sead". Did you mean "--seed"? Available: …'],
    [['--vrsion'], 'unknown option "--vrsion". Did you mean "--version"? Available: --version, --help.'],
    [['run', '--engin=redis://me:secret@host:6379'], 'unknown option "--engin=redis://me:***@host:6379". Available: …'],
    [['rnu'], 'unknown command "rnu". Did you mean "run"? Available: …'],
    [['run', '--faults', 'split-brian'], 'unknown fault "split-brian". Did you mean "split-brain"? Available: …'],
    [['run', '--guarantee', 'livenes'], 'unknown guarantee "livenes". Did you mean "liveness"? Available: …'],
    [['run', 'dynamo', '--guarantee', 'external-consistency'], 'dynamo does not claim external-consistency.'],
    [['run', '--seed', '1.5'], 'invalid --seed "1.5": expected an integer from 0 to 9007199254740991.'],
    [['run', '--seed=-1'], 'invalid --seed "-1": expected an integer from 0 to 9007199254740991.'],
    [
      ['run', '--seed', '9007199254740992'],
      'invalid --seed "9007199254740992": expected an integer from 0 to 9007199254740991.',
    ],
    [['run', '--seeds', '5..1'], '--seeds "5..1" is an empty range: 5 is greater than 1.'],
    [['run', '--seeds', '1..2..3'], 'invalid --seeds "1..2..3": expected a range A..B, such as 1..300.'],
    [['run', '--seeds', '1..2', '--seed', '1'], '--seed and --seeds are mutually exclusive.'],
    [
      ['run', '--seeds', '0..1000000'],
      '--seeds "0..1000000" has more than 1000000 seeds; split it into smaller ranges.',
    ],
    [['run', '--ops=-5'], 'invalid --ops "-5": expected an integer from 1 to 100000.'],
    [['run', '--workers', '0'], 'invalid --workers "0": expected an integer from 1 to 256.'],
    [['run', 'dynamo', '--outside-fault-model', 'disk'], 'unknown --outside-fault-model fault "disk". Available: …'],
    [
      ['run', '--faults', 'none', '--outside-fault-model'],
      '--outside-fault-model selects its own faults; remove --faults.',
    ],
    [
      ['run', 'synod', '--faults', 'lost-message'],
      'lost-message cannot be drawn at random times. Use the preset "ambush", or a script.',
    ],
    [['run', 'synod', '--exhaustive'], '--exhaustive applies only to defineTest() and --bin tests, not to synod.'],
    [['run', 'synod', '--node-count', '3'], '--node-count requires --bin; a test file has its own settings.'],
    [['run', 'synod', '--rate', '3'], '--rate requires --bin; a test file has its own settings.'],
    [
      ['run', 'synod', '--time-limit', '10'],
      '--time-limit applies only to defineTest() and --bin tests, not to synod.',
    ],
    [['run', '--reporter', 'html'], 'unknown reporter "html". Available: console, json, junit, github.'],
    [
      ['run', '--reporter', 'junit', '--json'],
      'junit and json cannot share standard output; redirect one to a file, as in --reporter junit=junit.out.',
    ],
    [
      ['run', '--reporter', 'junit='],
      'invalid --reporter "junit=": missing file name; omit the "=" to use standard output.',
    ],
    [['campaign', '--shard', '4/3'], 'invalid --shard "4/3": expected i/n, such as 1/3, 2/3 or 3/3 (n up to 10000).'],
    [
      ['campaign', '--max-time', 'ten'],
      'invalid --max-time "ten": expected a duration such as 90s, 10m or 1.5h, up to 500h.',
    ],
    [['campaign', '--bail', 'x'], 'invalid --bail "x": expected an integer from 1 to 1000000.'],
    [
      ['campaign', 'dynamo', '--variant', 'strict-quorum', '--canary', 'dynamo/strict-quorum'],
      '--canary "dynamo/strict-quorum" is already part of the campaign; remove it, or choose another variant.',
    ],
    [['merge', 'a'], 'missing output directory, such as --out merged.'],
    [['merge', 'no.jsonl', '--out', 'whole'], 'no.jsonl: file not found.'],
    [['replay'], "missing required argument 'case|system'."],
    [['replay', 'a', 'b'], "too many arguments for 'replay'. Expected 1 argument but got 2: a, b."],
    [['replay', 'dynamo'], 'replaying dynamo requires a seed, as in: capcheck replay dynamo --seed 1.'],
    [
      ['replay', 'dynamo', '--seed', '1', '--json', '--verbose'],
      '--verbose does not apply to --json, which already includes all statistics.',
    ],
    [['replay', 'no.json', '--variant', 'x'], '--variant requires --seed; a case file has its own plan.'],
    [['replay', 'no.json', '--scenario', 'x'], '--scenario requires --seed; a case file has its own plan.'],
    [['replay', 'no.json', '--ops', '3'], '--ops requires --seed; a case file has its own plan.'],
    [['replay', 'no.json'], 'no.json: file not found.'],
    [
      ['check', 'h.jsonl'],
      'missing check: expected one of --spec NAME, --isolation LEVEL, --workload NAME or --claim SYSTEM.',
    ],
    [
      ['check', 'h.jsonl', '--spec', 'set', '--workload', 'x'],
      '--spec, --claim and --isolation (with or without --workload) are mutually exclusive.',
    ],
    [['check', 'h.jsonl', '--claim', 'dynamo', '--initial', '1'], '--initial does not apply to --claim.'],
    [
      ['check', 'h.jsonl', '--isolation', 'serializable', '--workload', 'list-append', '--assume', 'wfr'],
      'list-append supports only --assume timestamps: its reads already reveal the version order.',
    ],
    [
      ['check', 'h.jsonl', '--isolation', 'serializable', '--workload', 'rw-register', '--assume', 'wfr,liar'],
      'unknown assumption "liar". Available: initial-state, writes-follow-reads, sequential-keys, linearizable-keys, timestamps.',
    ],
    [['check', 'h.jsonl', '--spec', 'set', '--visualize', 'x.html'], '--visualize requires --checker porcupine.'],
    [
      ['check', 'a.jsonl', 'b.jsonl', '--spec', 'set', '--checker', 'porcupine', '--visualize', 'x.html'],
      '--visualize requires a single history.',
    ],
    [
      ['check', 'h.jsonl', '--spec', 'set', '--checker', 'porcupne'],
      'unknown checker "porcupne". Did you mean "porcupine"? Available: porcupine.',
    ],
    [
      ['check', 'h.jsonl', '--spec', 'set', '--checker', 'porcupine', '--memory', '5'],
      '--checker porcupine is single-threaded and limited only by --steps; remove --memory and --workers.',
    ],
    [
      ['check', 'h.jsonl', '--workload', 'bank', '--dot', 'x.dot'],
      '--dot does not apply to workload bank, which reports no cycles.',
    ],
    [
      ['check', 'a.jsonl', 'b.jsonl', '--isolation', 'serializable', '--workload', 'list-append', '--dot', 'x.dot'],
      '--dot requires a single history.',
    ],
    ...[
      ['--workers', '2'],
      ['--checker', 'porcupine'],
    ].map((flags): [string[], string] => [
      ['check', 'h.jsonl', '--workload', 'long-fork', ...flags],
      `${flags[0]} does not apply to workload long-fork, only to linearizability checks.`,
    ]),
    ...[
      ['--initial', '1'],
      ['--independent'],
      ['--memory', '5'],
      ['--steps', '5'],
      ['--assume', 'wfr'],
      ['--negative-balances'],
      ['--at-least-once'],
    ].map(([flag = '', value]): [string[], string] => [
      ['check', 'h.jsonl', '--workload', 'long-fork', flag, ...(value === undefined ? [] : [value])],
      `${flag} does not apply to workload long-fork, which accepts --only, --isolation.`,
    ]),
    [
      ['check', 'h.jsonl', '--spec', 'set', '--checker', 'porcupine', '--workers', '2'],
      '--checker porcupine is single-threaded and limited only by --steps; remove --memory and --workers.',
    ],
    [
      ['check', 'h.jsonl', '--isolation', 'serializable', '--workload', 'list-append', '--assume', 'timestamps,wfr'],
      '--assume timestamps determines every version order; remove the other assumptions.',
    ],
    [
      ['check', 'h.jsonl', '--workload', 'bank', '--initial', '["a"]'],
      'invalid initial balances ["a"]; expected {"account": integer, …}, or specify only their sum with --total (`total`)',
    ],
    [
      ['check', 'h.jsonl', '--spec', 'set', '--initial', '{'],
      `invalid --initial {: expected JSON; strings need quotes, as in --initial '"x"'.`,
    ],
    [
      ['check', 'h.jsonl', '--spec', 'set', '--initial', ''],
      `invalid --initial : expected JSON; strings need quotes, as in --initial '"x"'.`,
    ],
    [['check', 'h.jsonl', '--spec', 'set', '--map', 'ts'], 'invalid --map ts: expected FROM=TO, such as ts=time.'],
    [
      ['check', 'h.jsonl', '--isolation', 'serializable', '--workload', 'list-apend'],
      'unknown workload "list-apend". Did you mean "list-append"? Available: register, cas-register, lin-kv, lock, leased-lock, set, broadcast, counter, g-counter, pn-counter, convergence, echo, unique-ids, monotonic, queue, stream, kafka, payments, limit, semaphore, list-append, rw-register, key-value, bank, long-fork, causal-reverse, sequential, g2, bounded-staleness, session-guarantees, read-your-writes, monotonic-reads, monotonic-writes, writes-follow-reads, health-check.',
    ],
    [
      ['check', 'h.jsonl', '--claim', 'dynamo', '--format', 'ednn'],
      'unknown format "ednn". Did you mean "edn"? Available: jsonl, json, csv, logfmt, edn, jepsen-text, jepsen-log, jepsen-store, plume, awdit, dbcop, dbcop-text, dbcop-binary.',
    ],
  ])('%j', async (argv, message) => {
    const { code, out, err } = await runCliHere(...argv);
    expect({ code, out, err: err.replace(GROWING, 'Available: …') }).toEqual({
      code: 254,
      out: '',
      err: `capcheck: ${message}\n`,
    });
  });

  test('an unwritable directory is reported before anything runs', async () => {
    const file = join(temporaryFolder(), 'file');
    writeFileSync(file, '');
    const out = join(file, 'reports');
    expect(await runCliHere('run', '--out', out)).toEqual({
      code: 254,
      out: '',
      err: `capcheck: cannot write to --out "${out}": a part of the path is a file.\n`,
    });
  });

  test('without a command the help is shown', async () => {
    const { code, out, err } = await runCliHere();
    expect({ code, out }).toEqual({ code: 254, out: '' });
    expect(err).toMatch(/^Usage: capcheck /);
  });
});

test('an internal error exits with 255', async () => {
  let err = '';
  const broken: Terminal = {
    out: () => {
      throw new TypeError('boom');
    },
    err: (text) => (err += text),
    annotate: () => undefined,
    isInteractive: false,
    signal: new AbortController().signal,
  };
  expect({ code: await runCli(['list'], broken, BUNDLED_MODULE), err }).toEqual({ code: 255, err: 'capcheck: boom\n' });
});

test('--help and --version are not errors', async () => {
  expect(await runCliHere('run', '--help')).toMatchObject({ code: 0, err: '' });
  expect(await runCliHere('--version')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^\d+\.\d+\.\d+(-dev|-rc\.\d+)?\n$/),
  });
});
