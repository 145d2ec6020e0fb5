import { MICROS_PER_SECOND } from '../../support/units.ts';

/** A line that a process wrote. */
export interface OutputLine {
  readonly micros: number;
  readonly node: string;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
  /** The index of the client invocation that caused the output, or -1 if there is none. */
  readonly operation: number;
}

interface Annotation extends Pick<OutputLine, 'micros' | 'node' | 'operation'> {
  readonly name: string;
  readonly value: string;
}

/** The lines of output in a trace, in time order, without empty ones. */
export function outputOf({ annotations }: { readonly annotations: readonly Annotation[] }): readonly OutputLine[] {
  return annotations.flatMap(({ name, value, micros, node, operation }) => {
    if (name !== 'log') return [];
    const { stream, text } = JSON.parse(value) as Pick<OutputLine, 'stream' | 'text'>;
    return text.split('\n').flatMap((line) => (line === '' ? [] : [{ micros, node, stream, text: line, operation }]));
  });
}

/** A line of a log file: the time in seconds, and the text. */
export function formatLogLine({ micros, text }: Pick<OutputLine, 'micros' | 'text'>): string {
  return `${(micros / MICROS_PER_SECOND).toFixed(6).padStart(10)} ${text}`;
}
