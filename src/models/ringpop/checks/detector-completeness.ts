import {
  affects,
  cite,
  Cluster,
  disruptionsBetween,
  type EffectName,
  faultsWith,
  Findings,
  type Guarantee,
  hasOnlyEffects,
  type History,
  plannedSetting,
  sentence,
  type Verdict,
} from 'capcheck/unstable/checkers';
import { Component } from 'capcheck/unstable/parts';
import { SPARING_PROBES } from './detector-accuracy.ts';
import { type MemberChange, readMemberChanges } from './member-changes.ts';

type Deadlines = {
  /** On a healthy network, some node must notice within this time that a member has stopped or left. */
  readonly noticeMicros: number;
  /** Time by which a timer or a command may be late on a running node. */
  readonly marginMicros: number;
};

export function detectorCompleteness(deadlines: Deadlines): Guarantee {
  return {
    name: 'detector-completeness',
    promise: 'A node that stops is soon suspected and then declared dead. A node that is ordered to leave does so.',
    evidence: 'white-box',
    parameters: deadlines,
    anomalies: {
      'unnoticed-absence': 'A node had stopped or left, but all others still considered it alive.',
      'endless-suspicion': 'A suspicion was neither refuted nor confirmed in time.',
      'ignored-leave': 'A running node stayed in the ring although it was ordered to leave.',
    },
    check: (history) => new Completeness({ history, deadlines }).check(),
  };
}

const NANOS_PER_MICRO = 1000;

/** Effects that neither lose nor delay messages between running nodes. */
const SPARING_THE_NETWORK: readonly EffectName[] = ['down', 'paused', 'restarting', 'removed', ...SPARING_PROBES];
/**
 * A node suspects a member only if one of its helpers answers, or if it has fewer than three helpers. With four running
 * nodes, there is always a helper that answers.
 */
const MIN_WITNESSES = 4;

/** Completeness of a failure detector (Chandra and Toueg, JACM 1996), with deadlines. O((changes + faults)²). */
class Completeness extends Component<{ history: History; deadlines: Deadlines }> {
  readonly #cluster = Cluster.of(this.history);
  /** Membership changes, keyed by the observing node and the member. */
  readonly #changes = Map.groupBy(this.history.view(readMemberChanges), ({ by, member }) => `${by} ${member}`);
  readonly #findings = new Findings();

  check(): Verdict {
    const exercised = {
      absences: this.#checkAbsences(),
      suspicions: this.#checkSuspicions(),
      orders: this.#checkOrders(),
    };
    const isIdle = exercised.absences + exercised.suspicions + exercised.orders === 0;
    return this.#findings.verdict(exercised, isIdle ? 'no node was suspected or absent for long' : undefined);
  }

  #checkAbsences(): number {
    const { noticeMicros } = this.deadlines;
    const servers = this.#cluster?.topology.servers.map(({ name }) => name) ?? [];
    let due = 0;
    for (const event of this.history.nemesis().filter(({ f }) => /^(start|stop)-/.test(f))) {
      const from = event.time;
      const until = event.time + noticeMicros * NANOS_PER_MICRO;
      const running = servers.filter((name) => this.#isThroughout(name, 1, from, until));
      const faults = disruptionsBetween(this.history, from + 1, until);
      if (faults.some((fault) => !hasOnlyEffects(fault, ...SPARING_THE_NETWORK) && affects(fault, running))) continue;
      const hasLeft = (name: string): boolean => this.#keeps(name, name, 'leave', from, until);
      const witnesses = running.filter((name) => !hasLeft(name));
      if (witnesses.length < MIN_WITNESSES) continue;
      for (const member of servers.filter((name) => this.#isThroughout(name, 0, from, until) || hasLeft(name))) {
        due++;
        if (witnesses.every((name) => this.#keeps(name, member, 'alive', from, until)))
          this.#findings.add(
            'unnoticed-absence',
            () =>
              sentence`${cite.node(member)} had stopped or left for ${cite.duration(noticeMicros)}${cite.entries(event)}, but ${cite.list(witnesses.map(cite.node))} still considered it alive.`,
          );
      }
    }
    return due;
  }

  #checkSuspicions(): number {
    const suspicions = this.history.view(readMemberChanges).filter(({ status }) => status === 'suspect');
    if (suspicions.length === 0) return 0;
    const micros = plannedSetting(this.history, 'suspicionMicros') + this.deadlines.marginMicros;
    const due = suspicions.filter(({ by, report: { time } }) =>
      this.#isResponsive(by, time, time + micros * NANOS_PER_MICRO),
    );
    for (const { by, member, report } of due) {
      const next = this.#changes.get(`${by} ${member}`)?.find((change) => change.report.index > report.index);
      if ((next?.report.time ?? Infinity) > report.time + micros * NANOS_PER_MICRO)
        this.#findings.add(
          'endless-suspicion',
          () =>
            sentence`${cite.node(by)} suspected ${cite.node(member)}${cite.entries(report)} for more than ${cite.duration(micros)}.`,
        );
    }
    return due.length;
  }

  #checkOrders(): number {
    let due = 0;
    for (const { start: order, targets = [] } of faultsWith(this.history, 'removed')) {
      const from = order.time;
      const until = order.time + this.deadlines.marginMicros * NANOS_PER_MICRO;
      for (const node of targets.filter((name) => this.#isResponsive(name, from, until))) {
        due++;
        // Look from just before the order, since the node may be told to join again in the same instant.
        if (!this.#entriesDuring(node, node, from - 1, until).some((change) => change?.status === 'leave'))
          this.#findings.add(
            'ignored-leave',
            () => sentence`${cite.node(node)} was ordered to leave${cite.entries(order)}, but stayed in its own ring.`,
          );
      }
    }
    return due;
  }

  /** Whether a node ran at full speed during an interval that the history covers. */
  #isResponsive(node: string, from: number, until: number): boolean {
    const isSlow = disruptionsBetween(this.history, from, until).some(
      (fault) => fault.effects.includes('slow') && affects(fault, [node]),
    );
    return !isSlow && this.#isThroughout(node, 1, from, until);
  }

  /** Whether a node was running (1) or stopped (0) during an interval that the history covers. */
  #isThroughout(node: string, live: 0 | 1, from: number, until: number): boolean {
    if (this.#cluster === undefined || until > (this.history.operations.at(-1)?.time ?? 0)) return false;
    const number = this.#cluster.topology.servers.findIndex(({ name }) => name === node);
    return this.#cluster.states.every(
      (state) => state.untilNanos <= from || state.fromNanos > until || state.live[number] === live,
    );
  }

  #keeps(node: string, member: string, status: MemberChange['status'], from: number, until: number): boolean {
    return this.#entriesDuring(node, member, from, until).every((change) => change?.status === status);
  }

  /**
   * Returns the node's entry for a member at the start of an interval (undefined if it had none), followed by all
   * changes during the interval.
   */
  #entriesDuring(node: string, member: string, from: number, until: number): readonly (MemberChange | undefined)[] {
    const changes = this.#changes.get(`${node} ${member}`) ?? [];
    const start = this.history.observations('start').findLast(({ process, time }) => process === node && time <= from);
    const first = changes.findLast(({ report }) => report.time <= from && report.index > (start?.index ?? -1));
    return [first, ...changes.filter(({ report: { time } }) => time > from && time <= until)];
  }
}
