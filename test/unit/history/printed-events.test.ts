import { expect, test } from 'vitest';
import { type Commit, recordCommit } from '../../../src/history/observations.ts';
import { isEventLine, PrintedEvents, withoutEventLines } from '../../../src/history/printed-events.ts';

function read(...pieces: readonly string[]): { seen: unknown[]; problems: string[]; state: unknown } {
  const seen: unknown[] = [];
  const problems: string[] = [];
  const listener = {
    elected: (group: string) => seen.push(group),
    assertAgreed: (...all: unknown[]) => seen.push(all),
  };
  const events = new PrintedEvents(listener, (problem) => problems.push(problem));
  for (const piece of pieces) events.read('stderr', piece);
  return { seen, problems, state: events.state };
}

test('lines count once they are finished, with any prefix, color or line ending', () => {
  expect(
    read(
      '12:00 INFO capcheck:elec',
      'ted raft\r\n\u001B[32mcapcheck:agreed log 7 {"id": 9007199254740993}\u001B[0m\n',
      'capcheck:state {"term":1}\ncapcheck:state {"term":2}\ncapcheck:agreed log 8 {"cut',
    ),
  ).toEqual({ seen: ['raft', ['log', 7, { id: '9007199254740993' }]], problems: [], state: { term: 2 } });
});

test.each([
  ['capcheck:elected', 'one word'],
  ['capcheck:elected two words', 'one word'],
  ['capcheck:agreed log -1 5', 'non-negative integer'],
  ['capcheck:agreed log 1', 'and an entry'],
  ['capcheck:agreed log 1 undefined', 'invalid JSON'],
  ['capcheck:state [1]', 'must be an object'],
  ['capcheck:agree log 1 5', '"agree" is unknown'],
  ['{"level":30,"msg":"capcheck:elected raft"}', 'without quotes'],
])('%s is refused', (line, cause) => {
  expect(read(`${line}\n`)).toMatchObject({ seen: [], problems: [expect.stringContaining(cause)] });
});

test.each(['    print(f"capcheck:agreed log {i} {entry}")', 'capcheck:effect mail 1', 'capcheck: a note'])(
  '%s is ordinary output',
  (line) => {
    expect(read(`${line}\n`)).toMatchObject({ seen: [], problems: [] });
    expect(isEventLine(line)).toBe(false);
  },
);

test('entries agree whatever the order of their fields', () => {
  const committed = new Map<string, Commit[]>();
  const commit = (server: string, entry: unknown) => recordCommit(committed, 'log', 1, { server, entry, micros: 0 });
  expect([commit('n1', { a: 1, b: 2 }), commit('n2', { b: 2, a: 1 })]).toEqual([undefined, undefined]);
  expect(commit('n3', { a: 1, b: 3 })).toMatchObject({ position: 1, earlier: { server: 'n1' } });
});

test('logs leave out the lines for capcheck, also if one write has others too', () => {
  expect(withoutEventLines('started\ncapcheck:elected raft\nleading\n')).toBe('started\nleading\n');
  expect(withoutEventLines('capcheck:state {}\n')).toBe('');
  expect(withoutEventLines('capcheck: a note\n')).toBe('capcheck: a note\n');
});
