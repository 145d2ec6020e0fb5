import { Random } from '../../../src/workloads/random.ts';

export interface Step {
  /**
   * A call of test/helpers/file-scripts.ts, or an event around the program: `fill PAGES` leaves that much space, `free` ends
   * that, `flush FILE` starts a write-back, and `commit` commits the journal.
   */
  readonly call: string;
  /** During the call, the device rejects all writes beyond this percentage of its data blocks. */
  readonly failsFrom?: number;
}

export interface Program {
  readonly steps: readonly Step[];
  readonly ending: 'power loss' | 'reboot';
}

/** A program on ext4: what each call has printed, the size of its file afterwards, and the tree after the ending. */
export interface Observed extends Program {
  readonly steps: readonly (Step & { readonly result: string; readonly size: number })[];
  readonly state: string;
}

export const isEvent = (call: string): boolean => /^(fill|free|flush|commit)\b/.test(call);

/** Each begins with one durable file, and ends by showing what a reader sees. */
export function drawProgram(seed: number): Program {
  const random = new Random(`ext4/${seed}`);
  const [hasErrors, fills, allocates] = [random.percent(60), random.percent(45), random.percent(40)];
  const file = (): string => random.pick(['a', 'a', 'a', 'a', 'b', 'b', 'd/c']);
  // A page has eight sectors.
  const sector = (): number => (random.percent(50) ? 8 * random.between(0, 3) : random.between(0, 24));
  const length = (): number => random.pick([1, 2, 5, 8, 8, 12, 16]);
  const range = (letter: string): string => `${file()} ${sector()} ${letter.repeat(length())}`;
  const calls: readonly (readonly [weight: number, draw: (letter: string) => string])[] = [
    [12, (letter) => `write ${range(letter)}`],
    [2, (letter) => `dsync ${range(letter)}`],
    [8, () => `sync ${file()}`],
    [1, () => `sync ${random.pick(['.', 'd'])}`],
    [3, () => `truncate ${file()} ${sector()}`],
    [2, () => `rename ${file()} ${file()}`],
    [2, () => random.pick([`unlink ${file()}`, `link ${file()} ${file()}`, 'mkdir e', 'rmdir d'])],
    [3, () => random.pick([`flush ${file()}`, 'commit'])],
    [allocates ? 6 : 0, () => `${random.pick(['allocate', 'reserve', 'punch'])} ${file()} ${sector()} ${length()}`],
  ];
  const choices = calls.flatMap(([weight, draw]) => Array.from({ length: weight }, () => draw));
  const steps = Array.from('ABCDEFGHIJKL'.slice(0, random.between(4, 12)), (letter): readonly Step[] => {
    const call = random.pick(choices)(letter);
    if (!hasErrors || !/^(write|d?sync) /.test(call) || random.percent(55)) return [{ call }];
    const failsFrom = random.percent(80) ? 0 : random.between(1, 60);
    return call.startsWith('write')
      ? [{ call }, { call: `sync ${call.split(' ')[1]}`, failsFrom }]
      : [{ call, failsFrom }];
  }).flat();
  if (fills) {
    const start = random.between(0, steps.length >> 1);
    steps.splice(random.between(start + 2, steps.length + 4), 0, { call: 'free' });
    steps.splice(start, 0, { call: `fill ${random.pick([0, 0, 1, 2])}` });
  }
  const setup = ['mkdir d', `write a 0 ${'o'.repeat(length())}`, 'sync a', 'sync .'].map((call) => ({ call }));
  return {
    steps: [...setup, ...steps, { call: 'show .' }],
    ending: hasErrors && random.percent(25) ? 'reboot' : 'power loss',
  };
}
