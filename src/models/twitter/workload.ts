import {
  buildTopology,
  type GeneratedOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedOperation,
  type PlannedServer,
  type SystemWorkload,
  type Topology,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';

const SERVERS = 5;
const USERS = 8;
/** The user whom everyone follows when the nemesis creates a hot key. */
const STAR = 'c1';
/** An account without a client, which a single user follows and blocks. */
const SILENT_USER = 'nobody';

/** Servers in separate zones. Each user has one local server. */
export function drawTopology(): Topology {
  const servers = Array.from({ length: SERVERS }, (_, i): PlannedServer => {
    const name = `s${i + 1}`;
    return { name, rack: `${name}-rack`, zone: `${name}-zone`, region: 'main', votes: true };
  });
  return buildTopology(servers, { clients: USERS });
}

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: 4_000_000,
  recoveryMicros: CLAIM.recoveryMicros,
});

/** Percentage of operations at the beginning that only create follows. */
const OPENING_PERCENT = 12;

/** Percentage of reads on a new device, which shows a server's answer without the help of its cache. */
const NEW_DEVICE_PERCENT = 25;

/** Two operation mixes: one with many follows and unfollows, and one with many deletions. */
const HABITS = [
  { tweet: 38, read: 32, follow: 12, unfollow: 8, delete: 8, block: 2 },
  { tweet: 28, read: 48, follow: 4, unfollow: 0, delete: 20, block: 0 },
] as const;

/**
 * Texts that many tweets share, and the percentage of tweets that use them. Other tweets use their tag as their text.
 */
const COMMON_TEXTS = ['hello', 'goal'];
const COMMON_PERCENT = 40;

type Drawn = readonly [f: string, value: object];

/** Redirects a follow to the `STAR` account. */
export function onStar(operation: PlannedOperation): PlannedOperation {
  const value = operation.value as { readonly user: string };
  return operation.f === 'follow' && value.user !== STAR
    ? { ...operation, value: { ...value, author: STAR } }
    : operation;
}

/**
 * Generates users who tweet, read, follow, unfollow and delete. At the end, each user tweets once more and reads on a
 * new device. The last user makes no earlier reads, which tests that a single read fully rebuilds a lost timeline.
 */
export const WORKLOAD: SystemWorkload = {
  name: 'timelines',
  ...VOCABULARY,
  guarantees: CLAIM.guarantees,
  generator(random, { topology: { clients }, count }) {
    const paceMicros = Math.floor((PHASES.quietMicros * clients.length) / Math.max(1, count));
    const users = clients.map(({ name }) => name);
    const written = new Map<string, string[]>();
    const followed = new Map<string, string[]>();
    const habit = random.pick(HABITS);
    const texts = random.stream('texts');
    const next = (id: number, client: number): GeneratedOperation => {
      const user = users[client]!;
      const tags = written.get(user) ?? [];
      const author = users.length === 1 ? SILENT_USER : random.pick(users.filter((other) => other !== user));
      const tweet = (): Drawn => {
        written.set(user, [...tags, `t${id}`]);
        return ['tweet', { tag: `t${id}`, ...(texts.percent(COMMON_PERCENT) && { text: texts.pick(COMMON_TEXTS) }) }];
      };
      const earlier = followed.get(user) ?? [];
      // Usually pick an author that the user has followed before, so that servers receive conflicting changes in
      // different orders.
      const known = earlier.length > 0 && random.percent(70) ? random.pick(earlier) : author;
      const follow = (whom: string): Drawn => {
        followed.set(user, [...earlier, whom]);
        return ['follow', { author: whom }];
      };
      const isOpening = id * 100 < count * OPENING_PERCENT;
      const [f, value] = isOpening
        ? follow(author)
        : mix<Drawn>(random, [
            [habit.tweet, tweet],
            [
              user === users.at(-1) ? 0 : habit.read,
              () => ['timeline', random.percent(NEW_DEVICE_PERCENT) ? { device: 3 + id } : {}],
            ],
            [habit.follow, () => follow(random.pick([author, known]))],
            [habit.unfollow, () => ['unfollow', { author: known }]],
            [habit.delete, () => (tags.length === 0 ? tweet() : ['delete-tweet', { tag: random.pick(tags) }])],
            [habit.block, () => ['block', { author: known }]],
          ]);
      return [f, { user, device: 1, ...value }, { thinkMicros: random.between(0, 2 * paceMicros) }];
    };
    const final = (i: number): readonly Drawn[] => [
      ['tweet', { user: users[i], device: 1, tag: `final-${i + 1}` }],
      ['timeline', { user: users[i], device: 1 }],
      ['timeline', { user: users[i], device: 2 }],
    ];
    return { next, final };
  },
};
