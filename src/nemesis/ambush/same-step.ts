// A replica that loses a file to a missing sync gets its data back from the others, so the bug shows only if it hits all
// of them. It is often open for one step, such as from a compaction to the next append, and the replicas reach that step
// at different times. So each server loses power at the same step of its own, and stays off until the others have too:
//
//   a   append  compact ╳ ───────────────── restart
//   b   append  append  compact ╳ ───────── restart
//   c        append    append   compact ╳ ─ restart
import type { Random } from '../../workloads/random.ts';
import { MAX_STRIKE_MICROS, type Scene, type Tactic } from './scene.ts';

/** A kind of write is rare if the most common kind is this many times as frequent. */
const RARITY = 6;
const RARE_WRITE_PERCENT = 50;
/** How long to wait for a rare write. A restart may put off the next compaction, so common writes come second. */
const ANY_WRITE_MICROS = [3_000_000, 8_000_000] as const;
/** Most steps are the end of a rare job, when the program counts on all of its writes. The others are inside it. */
const END_OF_JOB_PERCENT = 70;
const MAX_LATER_WRITES = 3;
/** How long the others may take to reach the step. Those that need a quorum never do, and lose power where they are. */
const PATIENCE_MICROS = 500_000;
const RESTART_MICROS = [5_000, 100_000] as const;
/** The time after a round in which the servers recover. */
const CALM_MICROS = 500_000;
/** The other tactics of the run need a cluster that works. */
const MAX_ROUNDS = 3;

/** Sees each write, and says whether its server has reached the step. */
type Step = (server: string, kind: string, isRare: boolean) => boolean;

export const sameStep: Tactic = (scene, random) => {
  const servers = scene.targetsOf('power-loss');
  const counts = new Map<string, number>();
  let maxCount = 0;
  let rounds = 0;
  let calmMicros = 0;
  let round: Round | undefined;
  const anyWriteMicros = random.between(...ANY_WRITE_MICROS);
  const isDue = (isRare: boolean): boolean => {
    if (rounds === MAX_ROUNDS || scene.nowMicros < calmMicros) return false;
    if (isRare) return random.percent(RARE_WRITE_PERCENT);
    return rounds === 0 && scene.nowMicros >= anyWriteMicros;
  };
  return ({ name: { event, kind, node } }) => {
    if (event === 'write' && servers.includes(node)) {
      const count = (counts.get(kind) ?? 0) + 1;
      counts.set(kind, count);
      maxCount = Math.max(maxCount, count);
      const isRare = RARITY * count <= maxCount;
      if (round === undefined && isDue(isRare)) round = new Round(scene, random, drawStep(random, kind));
      round?.seeWrite(node, kind, isRare);
    }
    if (round === undefined || !round.endIfDue()) return;
    round = undefined;
    rounds++;
    calmMicros = scene.nowMicros + CALM_MICROS;
  };
};

/** A step at or after a kind of write. */
function drawStep(random: Random, first: string): Step {
  const laterWrites = random.percent(END_OF_JOB_PERCENT) ? undefined : random.between(0, MAX_LATER_WRITES);
  const writesSince = new Map<string, number>();
  return (server, kind, isRare) => {
    if (kind !== first && !writesSince.has(server)) return false;
    const writes = writesSince.get(server) ?? 0;
    writesSince.set(server, writes + 1);
    return laterWrites === undefined ? !isRare : writes === laterWrites;
  };
}

/** Cuts the power of each server at a step. */
class Round {
  readonly #scene: Scene;
  readonly #step: Step;
  readonly #restartMicros: number;
  /** The servers that still have power. */
  readonly #running: Set<string>;
  readonly #outages: (number | undefined)[] = [];
  #dueMicros: number;

  constructor(scene: Scene, random: Random, step: Step) {
    this.#scene = scene;
    this.#step = step;
    this.#restartMicros = random.between(...RESTART_MICROS);
    this.#running = new Set(scene.targetsOf('power-loss'));
    this.#dueMicros = scene.nowMicros + PATIENCE_MICROS;
  }

  seeWrite(server: string, kind: string, isRare: boolean): void {
    if (!this.#running.has(server) || !this.#step(server, kind, isRare)) return;
    if (this.#running.size === 1) {
      this.#dueMicros = 0;
      return;
    }
    this.#running.delete(server);
    this.#outages.push(
      this.#scene.strike({ kind: 'power-loss', targets: [server], durationMicros: MAX_STRIKE_MICROS }),
    );
  }

  /** Cuts the power of the last servers, and lets the others return. */
  endIfDue(): boolean {
    const scene = this.#scene;
    if (scene.nowMicros < this.#dueMicros) return false;
    scene.strike({ kind: 'power-loss', targets: [...this.#running], durationMicros: this.#restartMicros });
    for (const id of this.#outages) scene.end(id);
    return true;
  }
}
