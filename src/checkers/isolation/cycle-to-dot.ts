import type { History } from '../../history/history.ts';
import { cite } from '../../history/text/sentence.ts';
import type { CycleEdge } from '../core/verdict.ts';

/** Edge colours by type. Edges that are not data dependencies are grey. */
const COLOURS: Readonly<Record<CycleEdge['type'], string>> = {
  ww: 'firebrick',
  wr: 'darkgreen',
  rw: 'royalblue',
  process: 'gray40',
  realtime: 'gray40',
  order: 'gray40',
};

/**
 * Formats a cycle for Graphviz: a box for each transaction, with one line for each micro-operation, and an edge for
 * each dependency, labelled with its key.
 */
export function cycleToDot(history: History, cycle: readonly CycleEdge[]): string {
  const byIndex = new Map(history.operations.map((operation) => [operation.index, operation]));
  const nodes = cycle.map(({ from }) => {
    const { process, type, value } = byIndex.get(from)!;
    const outcome = type === 'ok' ? '' : ', outcome unknown';
    const micros = Array.isArray(value) ? value.map(showMicro) : [];
    const lines = [`T${from} (client ${process}${outcome})`, ...micros].map((line) => `${escape(line)}\\l`);
    return `  T${from} [label="${lines.join('')}"];`;
  });
  const edges = cycle.map(({ from, to, type, key, because }) => {
    const label = key === undefined ? type : `${type} ${show(key)}`;
    return `  T${from} -> T${to} [label="${escape(label)}", tooltip="${escape(because.message)}", color=${COLOURS[type]}, fontcolor=${COLOURS[type]}];`;
  });
  return ['digraph cycle {', '  node [shape=box, fontname=monospace];', ...nodes, ...edges, '}', ''].join('\n');
}

function showMicro(micro: unknown): string {
  return Array.isArray(micro) ? [micro[0], ...micro.slice(1).map(show)].join(' ') : show(micro);
}

function show(value: unknown): string {
  return cite.literal(value).message;
}

/** In a string of the DOT language, only quotes and backslashes need escaping. */
function escape(text: string): string {
  return text.replaceAll(/["\\]/g, String.raw`\$&`);
}
