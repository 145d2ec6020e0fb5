import type { ProcessContext } from '../process/context.ts';

/** The `console` of a process. Its stopwatches use the process's clock. */
export function createConsole(process: ProcessContext, { Console }: typeof console): object {
  const { stdout, stderr } = process.builtin<NodeJS.Process>('process');
  const own = new Console({ stdout, stderr, colorMode: false, ignoreErrors: false });
  const starts = new Map<string, number>();
  const timeLog = (label = 'default', ...data: unknown[]): void => {
    const start = starts.get(label);
    if (start !== undefined) own.log('%s: %sms', label, (process.uptimeMicros() - start) / 1000, ...data);
  };
  return Object.assign(own, {
    Console,
    time: (label = 'default') => void starts.set(label, starts.get(label) ?? process.uptimeMicros()),
    timeLog,
    timeEnd: (label = 'default') => (timeLog(label), void starts.delete(label)),
  });
}
