// The sequence diagram, in SVG. The page's script draws it again when the reader widens it.
import type { VNode } from 'preact';
import { listText } from '../../../history/text/plain-text.ts';
import { momentText } from '../case/case-view.ts';
import { type Lanes, arrangeLanes, type Wall } from './lanes.ts';
import { type DiagramRow, drawnSteps, rowSentence } from './rows.ts';
import { nodesIn, type StepSequence, type RunStep } from './step.ts';
import { type LifelinePlaces, edgesOf, hitOf, SideNames, SIDES_HEIGHT, WallView } from './walls.tsx';

/** In pixels. The width of a character is an estimate, since the font is the reader's. */
const SIZE = { width: 1170, character: 6.7, line: 15, arrow: 24, head: 22, maxSpacing: 240 };
/** Below this width, lifelines move closer together, their names take turns in several lines, and labels wrap. */
const NARROW = 700;
const LAYOUTS = {
  wide: { gutter: 70, margin: 60, minSpacing: 84, nameLines: 1 },
  narrow: { gutter: 50, margin: 16, minSpacing: 22, nameLines: 4 },
};
const NOTE = { characters: 90, minCharacters: 20, lines: 3, narrowLines: 7 };
const COLOURS = 6;

interface Frame extends LifelinePlaces {
  readonly width: number;
  /** The room for times, on the left. */
  readonly gutter: number;
  readonly nameLines: number;
  readonly walls: readonly Wall[];
  colourOf(operation: number): string;
}

/** A row with its place. */
interface Placed {
  readonly row: DiagramRow;
  readonly top: number;
  readonly height: number;
  readonly isArrow: boolean;
  readonly lines: readonly string[];
}

export function Diagram({
  sequence,
  rows,
  room = SIZE.width,
}: {
  readonly sequence: StepSequence;
  readonly rows: readonly DiagramRow[];
  /** The available width, in pixels. */
  readonly room?: number;
}): VNode {
  const drawn = drawnSteps(rows);
  const lanes = arrangeLanes(sequence, drawn);
  const { nodes, sides } = lanes;
  const namesTop = sides.length === 0 ? 0 : SIDES_HEIGHT;
  const frame = frameOf(lanes, drawn, Math.min(room, SIZE.width));
  const placed = place(rows, frame);
  const height = (placed.at(-1)?.top ?? 0) + (placed.at(-1)?.height ?? 0) + 4;
  const middleOf = (one: Placed): number => one.top + (one.isArrow ? arrowY(one) : one.height / 2);
  const yOf = (nanos: number): number => placed.find(({ row }) => row.steps[0].nanos >= nanos)?.top ?? height;
  const rowWith = (type: RunStep['type'], operation: number): Placed | undefined =>
    placed.find(({ row }) => row.steps.some((step) => step.type === type && step.operation === operation));
  const times = rows.map(({ steps, isFold }) => (isFold === true ? '' : momentText(sequence, steps[0].nanos)));
  return (
    <>
      <svg
        class="heads"
        width={frame.width}
        height={namesTop + SIZE.head + (frame.nameLines - 1) * SIZE.line}
        aria-hidden="true"
      >
        <SideNames sides={sides} voters={sequence.voters} columns={frame} />
        {nodes.map((node, i) => (
          <text key={node} x={frame.xOf(node)} y={namesTop + SIZE.line * (1 + (i % frame.nameLines))}>
            {sequence.leaders.includes(node) ? `${node} ★` : node}
          </text>
        ))}
      </svg>
      <svg width={frame.width} height={height} role="list" aria-label={`Steps of ${listText(nodes)}`}>
        <g aria-hidden="true">
          <path class="lifeline" d={nodes.map((node) => `M${frame.xOf(node)} 0V${height}`).join('')} />
          {frame.walls.map((wall, i) => (
            <WallView
              key={i}
              wall={wall}
              columns={frame}
              top={yOf(wall.cut.fromNanos)}
              bottom={yOf(wall.cut.toNanos)}
            />
          ))}
          {sequence.outages
            .filter(({ node, state }) => nodes.includes(node) && state !== 'cut off')
            .map(({ node, fromNanos, toNanos }, i) => {
              const [top, bottom] = [yOf(fromNanos), yOf(toNanos)];
              // A restart between two rows still gets a mark.
              const extra = top === bottom && top > 0 && top < height ? SIZE.line / 2 : 0;
              return <path key={i} class="outage" d={`M${frame.xOf(node)} ${top - extra}V${bottom + extra}`} />;
            })}
          {drawn
            .filter(({ type }) => type === 'invocation')
            .map(({ node, operation }) => {
              const [start, end] = [rowWith('invocation', operation)!, rowWith('completion', operation)];
              const d = `M${frame.xOf(node)} ${middleOf(start)}V${end === undefined ? height : middleOf(end)}`;
              return <path key={operation} class={`waiting ${frame.colourOf(operation)}`} d={d} />;
            })}
        </g>
        {placed.map((one, i) => (
          <RowView key={i} placed={one} frame={frame} time={times[i] === times[i - 1] ? '' : times[i]!} />
        ))}
      </svg>
    </>
  );
}

function frameOf({ nodes, walls }: Lanes, steps: readonly RunStep[], room: number): Frame {
  const { gutter, margin, minSpacing, nameLines } = room < NARROW ? LAYOUTS.narrow : LAYOUTS.wide;
  const left = gutter + margin;
  const gaps = Math.max(1, nodes.length - 1);
  const longest = Math.max(...nodes.map(({ length }) => (length + 3) * (SIZE.character + 1)));
  const fitting = Math.min(SIZE.maxSpacing, (room - left - 2 * margin) / gaps);
  const spacing = Math.floor(Math.max(minSpacing, longest / nameLines, fitting));
  const operations = steps.filter(({ type }) => type === 'invocation').map(({ operation }) => operation);
  return {
    width: Math.max(room, left + gaps * spacing + margin),
    gutter,
    spacing,
    nameLines: Math.max(1, Math.min(nameLines, Math.ceil(Math.floor(longest) / spacing))),
    walls,
    xOf: (node) => left + nodes.indexOf(node) * spacing,
    colourOf: (operation) => (operations.includes(operation) ? `hue-${operations.indexOf(operation) % COLOURS}` : ''),
  };
}

function place(rows: readonly DiagramRow[], { width, gutter }: Frame): readonly Placed[] {
  let bottom = 0;
  return rows.map((row) => {
    const top = bottom;
    const [{ type }] = row.steps;
    const isArrow = row.isFold !== true && row.steps.some(({ from, node: to }) => from !== undefined && from !== to);
    const text = (isArrow ? '' : prefixOf(row)) + rowSentence(row);
    const fitting = Math.floor((width - gutter - 14 - widthOf('', row)) / characterWidthOf(row));
    const characters = isArrow || type === 'fault' ? fitting : Math.min(fitting, NOTE.characters);
    const maxLines = width < NARROW ? NOTE.narrowLines : NOTE.lines;
    const lines = wrapped(text, Math.max(NOTE.minCharacters, characters), maxLines);
    const height = lines.length * SIZE.line + (isArrow ? SIZE.arrow - SIZE.line : 7);
    bottom += height + (row.answer === undefined ? 0 : 4);
    return { row, top, height: bottom - top, isArrow, lines };
  });
}

/** A box may cover several lifelines, so it names its nodes. */
function prefixOf({ steps, isFold }: DiagramRow): string {
  const [{ type, node }] = steps;
  if (isFold === true) return '▸ ';
  if (type === 'message') return `${node} to itself: `;
  if (type === 'fault') return '';
  if (type === 'invocation' || type === 'completion') return `${node}: `;
  const nodes = new Set(steps.map((step) => step.node));
  return nodes.size > 1 ? `Each of ${listText([...nodes])} ` : `${node} `;
}

function wrapped(text: string, width: number, maxLines: number): readonly string[] {
  const lines = text.match(new RegExp(`\\S.{0,${width - 1}}(?=\\s|$)|\\S{${width}}`, 'gu')) ?? [''];
  if (lines.length <= maxLines) return lines;
  return [...lines.slice(0, maxLines - 1), `${lines[maxLines - 1]} …`];
}

interface RowProps {
  readonly placed: Placed;
  readonly frame: Frame;
  readonly time: string;
}

function RowView({ placed, frame, time }: RowProps): VNode {
  const { row, top, height, isArrow } = placed;
  const [first] = row.steps;
  const tone = row.steps.some(({ isViolation }) => isViolation) ? 'violation' : frame.colourOf(first.operation);
  const kind = row.isFold === true ? 'folded' : `${first.type} ${first.isFinding === true ? 'finding' : tone}`;
  const message = row.steps.find(({ type }) => type === 'message');
  const who = row.isFold === true ? '' : nodesIn(message ?? first).join(' to ');
  return (
    <g
      class={`row ${kind}`}
      transform={`translate(0 ${top})`}
      role="listitem"
      aria-label={who === '' ? rowSentence(row) : `${who}: ${rowSentence(row)}`}
    >
      <rect class="ground" width={frame.width} height={height} />
      <text class="time" y={SIZE.line}>
        {time}
      </text>
      {isArrow ? <Arrows placed={placed} frame={frame} /> : <Box placed={placed} frame={frame} />}
    </g>
  );
}

/** The letters of cited entries and the numbers of faults link to the rest of the page. */
function Links({ row }: { readonly row: DiagramRow }): VNode {
  return (
    <>
      {linksOf(row).map(({ text, href }) => (
        <a key={href} href={href} tabindex={-1}>
          <tspan class="link">{text}</tspan>
          {'  '}
        </a>
      ))}
    </>
  );
}

/** The changed code that a row has run. For a file operation, the line that made it. */
function codeOf({ steps, isFold }: DiagramRow): string {
  const changed = steps.find(({ changedCode }) => changedCode !== undefined)?.changedCode;
  const code = changed ?? (steps[0].type === 'write' && steps[0].json === undefined ? steps[0].source : undefined);
  return code === undefined || isFold === true ? '' : `  [${code}]`;
}

function Code({ row }: { readonly row: DiagramRow }): VNode | null {
  return codeOf(row) === '' ? null : <tspan class="code">{codeOf(row)}</tspan>;
}

function linksOf({ steps }: DiagramRow): readonly NonNullable<RunStep['link']>[] {
  return [...new Map(steps.flatMap(({ link }) => (link === undefined ? [] : [[link.href, link] as const]))).values()];
}

function widthOf(text: string, row: DiagramRow): number {
  const length = text.length + codeOf(row).length + linksOf(row).reduce((sum, link) => sum + link.text.length + 1.5, 0);
  return Math.ceil(length * characterWidthOf(row));
}

function characterWidthOf({ steps }: DiagramRow): number {
  const isBold = steps.some(({ isViolation, isFinding }) => isViolation === true || isFinding === true);
  return SIZE.character * (isBold ? 1.12 : 1);
}

function Box({ placed: { row, height, lines }, frame }: Omit<RowProps, 'time'>): VNode {
  const isFault = row.steps[0].type === 'fault';
  const xs = row.steps
    .flatMap(nodesIn)
    .map(frame.xOf)
    .filter((x) => x > frame.gutter);
  const room = frame.width - frame.gutter - 1;
  const width = isFault ? room : Math.min(room, Math.max(...lines.map((line) => widthOf(line, row))) + 14);
  const centre = xs.length === 0 ? frame.width / 2 : (Math.min(...xs) + Math.max(...xs)) / 2;
  const centred = Math.max(frame.gutter, Math.min(centre - width / 2, frame.width - width - 1));
  const x = Math.round(isFault ? centred : clearOfWalls(centred, width, [centre], row, frame));
  return (
    <>
      <rect class="box" x={x} y={2} width={width} height={height - 4} rx={row.isFold === true ? 9 : 3} />
      {lines.map((line, i) => (
        <text key={i} x={isFault ? x + 7 : x + width / 2} y={SIZE.line * (i + 1)}>
          {i === 0 && <Links row={row} />}
          {line}
          {i === lines.length - 1 && <Code row={row} />}
        </text>
      ))}
    </>
  );
}

/** Moves a text sideways so that it stays between the walls around its anchors, if there is room. Returns its x. */
function clearOfWalls(
  x: number,
  width: number,
  anchors: readonly number[],
  { steps }: DiagramRow,
  frame: Frame,
): number {
  const [{ nanos }] = steps;
  const standing = frame.walls.filter(({ cut }) => cut.fromNanos <= nanos && nanos < cut.toNanos);
  const edges = standing.flatMap((wall) => edgesOf(wall, frame));
  const from = Math.max(frame.gutter, ...edges.filter((edge) => edge < Math.min(...anchors)).map((edge) => edge + 3));
  const to = Math.min(frame.width, ...edges.filter((edge) => edge >= Math.max(...anchors)).map((edge) => edge - 3));
  return edges.length === 0 || to - from < width ? x : Math.round(Math.max(from, Math.min(x, to - width)));
}

function arrowY({ lines }: Placed): number {
  return SIZE.arrow - 5 + (lines.length - 1) * SIZE.line;
}

function Arrows({ placed, frame }: Omit<RowProps, 'time'>): VNode {
  const { row, lines } = placed;
  const messages = row.steps.filter(({ type }) => type === 'message');
  const isAnswer = ({ replyTo }: RunStep): boolean => row.answer !== undefined && replyTo !== undefined;
  const pathsOf = (steps: readonly RunStep[], y: number): readonly VNode[] => {
    const arrows = steps.map((step) => arrowOf(frame.xOf(step.from!), endOf(step, frame), y, step.fate === 'lost'));
    const joined = (part: keyof Arrow): string => [...new Set(arrows.map((arrow) => arrow[part]))].join('');
    const isReply = steps[0]?.replyTo !== undefined;
    return [
      <path key="shaft" class={isReply ? 'shaft reply' : 'shaft'} d={joined('shaft')} />,
      <path key="tip" class={steps[0]?.fate === 'lost' ? 'cross' : 'tip'} d={joined('tip')} />,
    ];
  };
  const ends = messages.flatMap((step) => [frame.xOf(step.from!), endOf(step, frame)]);
  const labelWidth = Math.max(...lines.map((line) => widthOf(line, row)));
  const left = clearOfWalls(Math.min(...ends) + 10, labelWidth, ends, row, frame);
  const missed = messages.filter((step) => hitOf(step, frame.walls, frame) !== undefined).map(({ node }) => node);
  // Capitals are wider than the estimate, so a label that comes near the edge ends there.
  const fits = lines.every((line) => left + 1.15 * widthOf(line, row) <= frame.width);
  return (
    <>
      {pathsOf(
        messages.filter((step) => !isAnswer(step)),
        arrowY(placed),
      )}
      {[...new Set(missed)].map((node) => (
        <circle key={node} class="missed" cx={frame.xOf(node)} cy={arrowY(placed)} r={3} />
      ))}
      {row.answer !== undefined && pathsOf(messages.filter(isAnswer), arrowY(placed) + 6)}
      {lines.map((line, i) => (
        <text
          key={i}
          class={fits ? 'label' : 'label end'}
          x={fits ? left : frame.width - 2}
          y={SIZE.line * (i + 1) - 1}
        >
          {i === 0 && <Links row={row} />}
          <Line text={line} stressed={row.difference} />
          {i === lines.length - 1 && <Code row={row} />}
        </text>
      ))}
    </>
  );
}

function Line({ text, stressed = '' }: { readonly text: string; readonly stressed: string | undefined }): VNode {
  const at = stressed === '' ? -1 : text.lastIndexOf(stressed);
  if (at < 0) return <>{text}</>;
  return (
    <>
      {text.slice(0, at)}
      <tspan class="difference">{stressed}</tspan>
      {text.slice(at + stressed.length)}
    </>
  );
}

interface Arrow {
  readonly shaft: string;
  readonly tip: string;
}

/** A lost message ends at the wall that stopped it, or else short of its receiver. */
function endOf(step: RunStep, frame: Frame): number {
  const [from, to] = [frame.xOf(step.from!), frame.xOf(step.node)];
  const sign = Math.sign(to - from);
  if (step.fate !== 'lost') return to - 2 * sign;
  const hit = hitOf(step, frame.walls, frame);
  return hit === undefined ? to - sign * Math.min(22, frame.spacing / 3) : hit - 5 * sign;
}

/** A dot marks the sender. A lost message ends in a cross. */
function arrowOf(from: number, end: number, y: number, isLost: boolean): Arrow {
  const sign = Math.sign(end - from);
  const dot = `M${from - 2.5} ${y}a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0`;
  const tip = isLost ? `M${end - 4} ${y - 4}l8 8m0-8l-8 8` : `${dot}M${end} ${y}l${-8 * sign} -3.5v7z`;
  return { shaft: `M${from} ${y}H${end}`, tip };
}
