// Draws the walls of partitions, and names their sides above the lifelines.
import type { VNode } from 'preact';
import { countOf } from '../../../history/text/plain-text.ts';
import { isStoppedBy, type PartitionSide, type Wall } from './lanes.ts';
import type { RunStep, StepSequence } from './step.ts';

/** In pixels. */
const SIZE = { thickness: 8, arrowEvery: 36, character: 6.2 };
export const SIDES_HEIGHT = 20;

/** Where the lifelines are. */
export interface LifelinePlaces {
  readonly spacing: number;
  xOf(this: void, node: string): number;
}

/** A wall is as thin as a line, unless it takes in lifelines that reach both of its sides. */
export function edgesOf({ left, right }: Wall, { spacing, xOf }: LifelinePlaces): readonly [number, number] {
  const inset = (spacing - SIZE.thickness) / 2;
  return [xOf(left) + inset, xOf(right) - inset];
}

/** The x at which a lost message hits a wall. Undefined if it was lost for another reason. */
export function hitOf(step: RunStep, walls: readonly Wall[], columns: LifelinePlaces): number | undefined {
  const [from, to] = [columns.xOf(step.from!), columns.xOf(step.node)];
  const edges = walls
    .filter(({ cut }) => isStoppedBy(cut, step))
    .flatMap((wall) => edgesOf(wall, columns))
    .filter((x) => Math.min(from, to) < x && x < Math.max(from, to));
  return edges.sort((a, b) => Math.abs(a - from) - Math.abs(b - from))[0];
}

interface WallProps {
  readonly wall: Wall;
  readonly columns: LifelinePlaces;
  readonly top: number;
  readonly bottom: number;
}

export function WallView({ wall, columns, top, bottom }: WallProps): VNode | null {
  if (bottom <= top) return null;
  const [left, right] = edgesOf(wall, columns);
  const middles = [...new Set([left + SIZE.thickness / 2, right - SIZE.thickness / 2])];
  const sign = wall.passes === 'left' ? -1 : 1;
  const count = wall.passes === undefined ? 0 : Math.ceil((bottom - top) / SIZE.arrowEvery);
  const arrows = Array.from({ length: count }, (_, i) => top + ((i + 0.5) * (bottom - top)) / count).flatMap((y) =>
    middles.map((x) => `M${x + 9 * sign} ${Math.round(y)}l${-14 * sign} -7v14z`),
  );
  return (
    <g class={wall.isPartial ? 'wall partial' : 'wall'}>
      <rect x={left} y={top} width={right - left} height={bottom - top} />
      <path class="bricks" d={middles.map((x) => `M${x} ${top}V${bottom}`).join('')} />
      {count > 0 && <path class="passes" d={arrows.join('')} />}
    </g>
  );
}

interface SidesProps {
  readonly sides: readonly PartitionSide[];
  readonly voters: StepSequence['voters'];
  readonly columns: LifelinePlaces;
}

/** A bracket above each side, with its voters or servers or, if their names don't fit, their number. */
export function SideNames({ sides, voters, columns }: SidesProps): VNode {
  const overhang = Math.min(48, columns.spacing / 2 - 4);
  return (
    <>
      {sides.map(({ lanes, servers }) => {
        const [left, right] = [columns.xOf(lanes[0]!) - overhang, columns.xOf(lanes.at(-1)!) + overhang];
        const counted = voters === undefined ? servers : servers.filter((server) => voters.includes(server));
        const ofServers = servers.length === 0 ? 'clients' : countOf(servers.length, 'server');
        const count = voters === undefined ? ofServers : `${counted.length} of ${countOf(voters.length, 'voter')}`;
        const room = right - left + (columns.spacing - 2 * overhang) / 2;
        const names = [`${count}: ${counted.join(', ')}`.replace(/: $/, ''), count];
        return (
          <g key={lanes[0]} class="side">
            <path d={`M${left} ${SIDES_HEIGHT + 2}v-5H${right}v5`} />
            <text x={(left + right) / 2} y={SIDES_HEIGHT - 7}>
              {names.find(({ length }) => length * SIZE.character <= room)}
            </text>
          </g>
        );
      })}
    </>
  );
}

/** What the caption says about the walls. */
export function wallRemarks(walls: readonly Wall[], steps: readonly RunStep[]): readonly string[] {
  const remarks = [
    [walls.length > 0, 'wall: partition'],
    [walls.some(({ cut }) => steps.some((step) => isStoppedBy(cut, step))), '○ where a lost message was going'],
    [walls.some(({ passes }) => passes !== undefined), 'its arrows: the direction that still works'],
    [walls.some(({ isPartial }) => isPartial), 'broken wall: only some links across it are cut'],
    [walls.some(({ isWide }) => isWide), 'nodes inside a wall reach both sides'],
  ] as const;
  return remarks.flatMap(([applies, remark]) => (applies ? remark : []));
}
