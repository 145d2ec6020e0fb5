import { expect, onTestFinished, test, vi } from 'vitest';
import { EdnParser } from '../../../src/history/formats/edn/edn-parser.ts';
import { readOperations } from '../../../src/history/read.ts';
import { streamText } from '../../helpers/text-stream.ts';

const INVOKE = '{:process 0, :type :invoke, :f :read, :value nil}\n';
const READ = `${INVOKE}{:process 0, :type :ok, :f :read, :value [${'1\n'.repeat(1_000)}]}\n`;

test('a form is not parsed again for each of its lines, and later operations keep their line numbers', async () => {
  const parse = vi.spyOn(EdnParser.prototype, 'next');
  onTestFinished(() => parse.mockRestore());
  const lines: number[] = [];
  await readOperations(streamText(READ + READ + INVOKE), {}, (_, line) => lines.push(line));
  expect(lines).toEqual([1, 2, 1_003, 1_004, 2_005]);
  expect(parse.mock.calls.length).toBeLessThan(100);
});

test('a form is passed on when the input pauses after it', async () => {
  let entries = 0;
  async function* live(): AsyncGenerator<Buffer> {
    yield* [INVOKE, '', READ.slice(INVOKE.length), ''].map((text) => Buffer.from(text));
    expect(entries).toBe(2);
  }
  await readOperations('history.edn', { live }, () => entries++);
});
