import type { RingHash } from 'capcheck/unstable/parts';
import { hashText, type Host, type VariantDefinition } from 'capcheck/unstable/simulation';

/** The mechanisms that the claim depends on. Each variant breaks one. */
export interface Mechanisms {
  /** The hash by which a node places nodes and keys on the ring. */
  ringHash(host: Host): RingHash;
  /** The incarnation with which a node refutes its suspicion. */
  nextIncarnation(present: number, wallClockMillis: number): number;
  /** Whether an unreachable member is suspected before it is declared faulty. */
  readonly hasSuspicion: boolean;
  /** Whether nodes look for lost members. */
  readonly hasHealer: boolean;
  /** Whether a node serves a request itself if the owner of its cell does not answer. */
  readonly isServedByOthers: boolean;
  /** Whether the trip store assigns only drivers without a trip. If not, their owners on the ring enforce that. */
  readonly isConditional: boolean;
  /** Whether the driver of an ended trip can get another one. */
  readonly isDriverFreed: boolean;
  /** Whether a trip is acknowledged only once two replicas have it. */
  readonly isStandbySynchronous: boolean;
}

export const CORRECT: Mechanisms = {
  ringHash: () => hashText,
  nextIncarnation: (_present, wallClockMillis) => wallClockMillis,
  hasSuspicion: true,
  hasHealer: true,
  isServedByOthers: true,
  isConditional: true,
  isDriverFreed: true,
  isStandbySynchronous: true,
};

export const VARIANTS: readonly VariantDefinition<Mechanisms>[] = [
  {
    name: 'ring-decides',
    bug: "Only a driver's owner on the ring remembers that the driver is busy, and the trip store accepts every assignment.",
    anomaly: 'double dispatch',
    guarantee: 'no-double-dispatch',
    preset: 'double-dispatch-2010',
    mechanisms: { isConditional: false },
  },
  {
    name: 'no-healer',
    bug: 'Nodes never try to contact members that they have declared faulty.',
    anomaly: 'the cluster stays split into two rings',
    guarantee: 'ring-agreement',
    preset: 'partition-2016',
    mechanisms: { hasHealer: false },
  },
  {
    name: 'same-incarnation',
    bug: 'A node that was declared dead refutes this without incrementing its incarnation number, so its peers ignore it.',
    anomaly: 'live nodes stay dead forever',
    guarantee: 'ring-agreement',
    preset: 'split-brain',
    mechanisms: { nextIncarnation: (present) => present },
  },
  {
    name: 'no-suspicion',
    bug: 'A member that misses a single probe is immediately declared faulty.',
    anomaly: 'flapping members',
    guarantee: 'detector-accuracy',
    preset: 'doctor',
    mechanisms: { hasSuspicion: false },
  },
  {
    name: 'owner-or-nobody',
    bug: "A request for a map cell is not answered while the cell's owner is unreachable.",
    anomaly: 'a request goes unanswered although a live node was reached',
    guarantee: 'total-availability',
    preset: 'partition-2016',
    mechanisms: { isServedByOthers: false },
  },
  {
    name: 'drivers-stay-busy',
    bug: 'The end of a trip is recorded, but its driver stays marked as busy.',
    anomaly: 'riders get no driver although drivers are free',
    guarantee: 'no-idle-driver',
    preset: 'none',
    mechanisms: { isDriverFreed: false },
  },
  {
    name: 'asynchronous-standby',
    bug: 'A trip is acknowledged before the second replica of the store has it.',
    anomaly: 'lost trip',
    guarantee: 'no-lost-trip',
    preset: 'chaos-monkey',
    mechanisms: { isStandbySynchronous: false },
  },
  {
    name: 'hash-per-process',
    bug: 'Each process places keys on the ring with a randomly seeded hash function, the default in many languages.',
    anomaly: 'nodes disagree on who owns a cell',
    guarantee: 'ring-agreement',
    preset: 'none',
    mechanisms: {
      ringHash: (host) => (text) => hashText(`${host.name}/${host.restarts}/${text}`),
    },
  },
];
