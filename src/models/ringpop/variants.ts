import type { RingHash } from '../parts/hash-ring.ts';
import type { Variant } from '../system.ts';
import { hashText } from '../../simulation/hash.ts';
import type { Host } from '../../simulation/host.ts';

/** The mechanisms that the claim depends on. Each variant replaces one by a wrong version. */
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
  /** Whether the trip store assigns only drivers without a trip. If not, their owners on the ring see to that. */
  readonly isConditional: boolean;
  /** Whether the driver of an ended trip can get another one. */
  readonly isDriverFreed: boolean;
  /** Whether a trip is acknowledged only once two replicas have it. */
  readonly isStandbySynchronous: boolean;
}

const CORRECT: Mechanisms = {
  ringHash: () => hashText,
  nextIncarnation: (_present, wallClockMillis) => wallClockMillis,
  hasSuspicion: true,
  hasHealer: true,
  isServedByOthers: true,
  isConditional: true,
  isDriverFreed: true,
  isStandbySynchronous: true,
};

interface RingpopVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly RingpopVariant[] = [
  {
    name: 'ring-decides',
    mistake:
      'Only the owner of a driver on the ring remembers that he is busy, and the trip store accepts every assignment.',
    anomaly: 'double dispatch',
    guarantee: 'no-double-dispatch',
    preset: 'double-dispatch-2010',
    mechanisms: { isConditional: false },
  },
  {
    name: 'no-healer',
    mistake: 'Nodes never look for members that they have declared faulty.',
    anomaly: 'two rings for ever',
    guarantee: 'ring-agreement',
    preset: 'partition-2016',
    mechanisms: { hasHealer: false },
  },
  {
    name: 'same-incarnation',
    mistake: 'A node that was declared dead contradicts without raising its incarnation number, so nobody believes it.',
    anomaly: 'live nodes dead for ever',
    guarantee: 'ring-agreement',
    preset: 'split-brain',
    mechanisms: { nextIncarnation: (present) => present },
  },
  {
    name: 'no-suspicion',
    mistake: 'A member that one probe did not reach is declared faulty at once.',
    anomaly: 'flapping members',
    guarantee: 'detector-accuracy',
    preset: 'doctor',
    mechanisms: { hasSuspicion: false },
  },
  {
    name: 'owner-or-nobody',
    mistake: 'A request about a map cell is not answered while the owner of the cell is away.',
    anomaly: 'unanswered although a live node was reached',
    guarantee: 'total-availability',
    preset: 'split-brain',
    mechanisms: { isServedByOthers: false },
  },
  {
    name: 'drivers-stay-busy',
    mistake: 'The end of a trip is recorded, but its driver stays marked as busy.',
    anomaly: 'riders without a driver beside drivers without a rider',
    guarantee: 'no-idle-driver',
    preset: 'none',
    mechanisms: { isDriverFreed: false },
  },
  {
    name: 'asynchronous-standby',
    mistake: 'A trip is acknowledged before the second replica of the store has it.',
    anomaly: 'lost trip',
    guarantee: 'no-lost-trip',
    preset: 'chaos-monkey',
    mechanisms: { isStandbySynchronous: false },
  },
  {
    name: 'hash-per-process',
    mistake:
      'Each process places keys on the ring by a hash with a random seed of its own, as the standard hashes of many languages have.',
    anomaly: 'nodes disagree on who owns a cell',
    guarantee: 'ring-agreement',
    preset: 'none',
    mechanisms: {
      ringHash: (host) => (text) => hashText(`${host.name}/${host.restarts}/${text}`),
    },
  },
];

export const RINGPOP_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
