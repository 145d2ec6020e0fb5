import { describe, expect, test } from 'vitest';
import { flagsText, parseTestFlags } from '../../../src/cli/maelstrom-options.ts';
import { counter, defineTest, program } from '../../../src/program/index.ts';
import { defineTest as defineServiceTest, node } from '../../../src/service/index.ts';
import { runCliHere } from '../../helpers/run-cli-here.ts';

test("the flags have Maelstrom's meaning", () => {
  expect(parseTestFlags('').options).toMatchObject({ workload: 'lin-kv', timeLimit: 60, rate: 5, latency: 0 });
  expect(parseTestFlags('').options.nodes).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
  expect(parseTestFlags('--node-count 2 --concurrency 4n --availability total').options).toMatchObject({
    nodes: ['n0', 'n1'],
    concurrency: 8,
    availability: 1,
  });
  expect(parseTestFlags('-n a --node b --concurrency 3').options).toMatchObject({ nodes: ['a', 'b'], concurrency: 3 });
});

test('printed flags give the same options', () => {
  const { options, text } = parseTestFlags(
    '-w broadcast -n a -n b --nemesis partition,kill --latency 0.5 --topology line',
  );
  expect(parseTestFlags(text).options).toEqual(options);
  expect(parseTestFlags(flagsText(options)).options).toEqual(options);
});

test.each([
  ['maelstrom -w echo', '--bin is required'],
  ['maelstrom serve', 'not needed'],
  ['maelstrom test --bin ./missing', 'program not found: "./missing"'],
  ['maelstrom --bin x -w linkv', 'Did you mean "lin-kv"?'],
  ['maelstrom --bin x --nemesis partitions', 'unknown fault "partitions". Did you mean "partition"?'],
  ['maelstrom --bin x --nemesis kill --faults doctor', 'mutually exclusive'],
  ['maelstrom --bin x --nemesis-interval 3', 'requires --nemesis'],
  ['maelstrom --bin x --nemesis kill --nemesis-interval 61', 'a run may have no fault'],
  ['maelstrom --bin x --time-limit 20s', 'invalid --time-limit "20s"'],
  ['maelstrom --bin x --concurrency 2x', 'such as 2n'],
  ['maelstrom --bin x --latency-dist normal', 'unknown --latency-dist "normal"'],
  ['maelstrom --bin x --nodes a,cat', 'only clients start with "c"'],
  ['maelstrom --bin x --nodes a --node-count 2', 'mutually exclusive'],
  ['maelstrom --bin x -w echo --topology line', '--topology does not apply to the workload echo, only to broadcast'],
  ['maelstrom --bin x --no-ssh', '--no-ssh has no effect'],
  ['campaign --bin x', '--bin requires the flags of the test'],
  ['campaign --bin x --maelstrom --seeds', "invalid --maelstrom: unknown option '--seeds'"],
  ['campaign --maelstrom -w', '--maelstrom requires --bin'],
])('%s is refused', async (line, message) => {
  const { code, err } = await runCliHere(...line.split(' '));
  expect(err).toContain(message);
  expect(code).toBe(254);
});

describe('a test file', () => {
  const valid = { nodes: { n: program('./kv', { count: 3 }) }, workload: 'lin-kv' };

  test.each<[object, string]>([
    [{ timelimit: 5 }, 'Did you mean "timeLimit"?'],
    [{ nemesis: ['kill'] }, 'is called "faults"'],
    [{ clients: 0 }, 'invalid clients "0"'],
    [{ nodes: { ...valid.nodes, api: node('./api.js') } }, '"nodes.api" must be the result of program()'],
    [{ workload: counter() }, '"messages" needs each operation'],
    [{ workload: counter(), messages: { ad: {} } }, 'Did you mean "add"?'],
    [{ messages: {} }, 'remove "messages"'],
  ])('with %j is refused', (changes, message) => {
    expect(() => defineTest({ ...valid, ...changes })).toThrow(message);
  });

  test('of services cannot have a program', () => {
    expect(() => defineServiceTest(valid as never)).toThrow("needs the defineTest of 'capcheck/program'");
  });
});
