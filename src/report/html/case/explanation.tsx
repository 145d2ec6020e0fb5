import { graphlib, layout } from '@dagrejs/dagre';
import { line } from 'd3-shape';
import type { VNode } from 'preact';
import type { Anomaly, CycleEdge } from '../../../checkers/core/verdict.ts';
import { operationText } from '../../../history/text/operation-text.ts';
import { clipped, countOf, countText, words } from '../../../history/text/plain-text.ts';
import { cite, sentence } from '../../../history/text/sentence.ts';
import { Section } from '../document.tsx';
import { isPrice } from '../report-view.ts';
import type { CaseView } from './case-view.ts';
import { sentenceText } from './citations.ts';
import { CitedSentence } from './cited-sentence.tsx';

const MAX_OTHERS = 20;

/** The checker's argument: the steps of the main anomaly. */
export function ArgumentSection({ view }: { readonly view: CaseView }): VNode | null {
  const { witness } = view;
  if (witness === undefined) return null;
  const { anomaly, verdict } = witness;
  const { cycle, steps = [] } = anomaly;
  const assumed = verdict.assumed?.map(({ text }) => text) ?? [];
  if (cycle === undefined && steps.length + assumed.length === 0) return null;
  return (
    <Section id="explanation" title="Why this is wrong">
      {cycle !== undefined && <Cycle edges={cycle} view={view} />}
      {cycle === undefined && steps.length > 0 && (
        <ol class="steps">
          {steps.map((step, i) => (
            <li key={i}>
              <CitedSentence view={view} parts={step.parts} />
            </li>
          ))}
        </ol>
      )}
      {assumed.length > 0 && <p class="quiet">Assumptions: {assumed.join('; ')}.</p>}
    </Section>
  );
}

/** The other violations of the guarantee that the page describes. */
export function OtherAnomalies({ view }: { readonly view: CaseView }): VNode | null {
  const { witness } = view;
  const others = witness?.verdict.anomalies.filter((other) => other !== witness.anomaly) ?? [];
  if (others.length === 0) return null;
  return (
    <Section
      id="other-anomalies"
      title={countOf(others.length, view.failure && isPrice(view.failure.result) ? 'more example' : 'more anomaly')}
    >
      <ol class="steps">
        {others.slice(0, MAX_OTHERS).map((other) => (
          <OtherAnomaly key={other.message} anomaly={other} view={view} />
        ))}
      </ol>
      {others.length > MAX_OTHERS && <p class="quiet">{countText(others.length - MAX_OTHERS)} more are not shown.</p>}
    </Section>
  );
}

/** A cycle of transactions, each of which must precede the next one. */
function Cycle({ edges, view }: { readonly edges: readonly CycleEdge[]; readonly view: CaseView }): VNode {
  return (
    <>
      <CycleGraph edges={edges} view={view} />
      <p>Each transaction must precede the next, and the last must precede the first, so no serial order exists:</p>
      <ol class="steps">
        {edges.map(({ from, to, type, because }) => (
          <li key={`${from} ${to} ${type}`}>
            <CitedSentence
              view={view}
              parts={sentence`${cite.transaction(from)} before ${cite.transaction(to)}: ${because}`.parts}
            />{' '}
            <span class="quiet">({type})</span>
          </li>
        ))}
      </ol>
    </>
  );
}

function OtherAnomaly({ anomaly, view }: { readonly anomaly: Anomaly; readonly view: CaseView }): VNode {
  return (
    <li>
      <b>{words(anomaly.kind)}</b>: <CitedSentence view={view} parts={anomaly.parts} />
    </li>
  );
}

const CHARACTER = 6.7;
const LABEL_CHARACTER = 6;
const NODE_HEIGHT = 44;
const LONGEST_NODE = 46;
const MAX_NODES = 24;

/** Labels of the edge types, for readers who don't know Adya's notation. */
const EDGE_WORDS: Readonly<Record<CycleEdge['type'], string>> = {
  ww: 'ww: overwritten by',
  wr: 'wr: read by',
  rw: 'rw: misses the write of',
  process: 'same client, before',
  realtime: 'ended before it began',
  order: 'ordered before',
};

interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

interface Route {
  readonly points: readonly { readonly x: number; readonly y: number }[];
  readonly x: number;
  readonly y: number;
}

const pathOf = line<{ readonly x: number; readonly y: number }>(
  ({ x }) => Math.round(x * 10) / 10,
  ({ y }) => Math.round(y * 10) / 10,
);

/**
 * Draws a dependency cycle. Each edge points from a transaction to the transaction it must precede, and is labelled
 * with the reason.
 */
function CycleGraph({ edges, view }: { readonly edges: readonly CycleEdge[]; readonly view: CaseView }): VNode | null {
  const indices = [...new Set(edges.flatMap(({ from, to }) => [from, to]))];
  if (indices.length > MAX_NODES) return null;
  const labels = new Map(indices.map((index) => [index, labelOf(view, index)]));
  const graph = new graphlib.Graph({ multigraph: true });
  graph.setGraph({ rankdir: 'TB', nodesep: 50, ranksep: 64, edgesep: 30, marginx: 12, marginy: 12 });
  for (const [index, { name, text }] of labels)
    graph.setNode(String(index), {
      width: Math.max(80, Math.max(name.length, text.length) * CHARACTER + 20),
      height: NODE_HEIGHT,
    });
  edges.forEach(({ from, to, type }, i) => {
    const width = EDGE_WORDS[type].length * LABEL_CHARACTER + 10;
    graph.setEdge(String(from), String(to), { width, height: 16, labelpos: 'c' }, String(i));
  });
  layout(graph);
  const { width = 0, height = 0 } = graph.graph() as { width?: number; height?: number };
  const routeOf = (edge: CycleEdge, i: number): Route => graph.edge(String(edge.from), String(edge.to), String(i));
  return (
    <figure>
      <figcaption>
        <b>The cycle</b>: each arrow means “must precede”.
      </figcaption>
      <div class="scroll" role="region" aria-label="Cycle of transactions" tabindex={0}>
        <svg
          class="cycle"
          width={Math.ceil(width)}
          height={Math.ceil(height)}
          role="group"
          aria-label="Cycle graph; the steps are listed below"
        >
          <defs>
            <marker
              id="arrow-head"
              viewBox="0 0 8 8"
              refX={7}
              refY={4}
              markerWidth={8}
              markerHeight={8}
              orient="auto-start-reverse"
            >
              <path d="M0 0L8 4L0 8Z" />
            </marker>
          </defs>
          {edges.map((edge, i) => {
            const route = routeOf(edge, i);
            return (
              <g key={i} class={`edge ${edge.type}`}>
                <title>{sentenceText(edge.because.parts, view.isSimulated)}</title>
                <path d={pathOf(route.points) ?? ''} marker-end="url(#arrow-head)" />
                <text x={Math.round(route.x)} y={Math.round(route.y) + 4} text-anchor="middle">
                  {EDGE_WORDS[edge.type]}
                </text>
              </g>
            );
          })}
          {indices.map((index) => (
            <CycleNode key={index} box={graph.node(String(index)) as unknown as Box} label={labels.get(index)} />
          ))}
        </svg>
      </div>
    </figure>
  );
}

interface NodeLabel {
  readonly name: string;
  readonly text: string;
  /** Id of its table row. */
  readonly target: string;
}

function CycleNode({ box, label }: { readonly box: Box; readonly label: NodeLabel | undefined }): VNode {
  const { x, y, width, height } = box;
  return (
    <a href={`#${label?.target ?? ''}`} tabindex={-1} class="transaction">
      <rect
        x={Math.round(x - width / 2)}
        y={Math.round(y - height / 2)}
        width={Math.round(width)}
        height={height}
        rx={4}
      />
      <text x={Math.round(x)} y={Math.round(y) - 4} text-anchor="middle" class="name">
        {label?.name}
      </text>
      <text x={Math.round(x)} y={Math.round(y) + 13} text-anchor="middle" class="what">
        {label?.text}
      </text>
    </a>
  );
}

function labelOf({ citations, history, wording }: CaseView, index: number): NodeLabel {
  const first = citations.firstIndexOf(index);
  const invocation = history.invocations.find(({ invoke }) => invoke.index === first);
  const letter = citations.cited.find((cited) => cited.first.index === first)?.letter;
  const text = invocation === undefined ? '' : clipped(operationText(invocation, wording.notation), LONGEST_NODE);
  const target = letter === undefined ? `op-${index}` : `near-${first ?? index}`;
  const client = invocation === undefined ? '' : ` by ${wording.client(invocation.invoke.process)}`;
  return { name: `T${index}${letter === undefined ? '' : ` (${letter})`}${client}`, text, target };
}
