import type { Link } from '../../simulation/network.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { type MessageFault, messageFields } from './messages.ts';

const MILLION = 1_000_000;

/** Modelled after FoundationDB's clogging. */
export const CLOG: MessageFault<'clog'> = {
  kind: 'clog',
  nouns: ['clog', 'clogs'],
  effect: 'messages are held back',
  end: 'all of them are sent at once',
  family: 'link',
  frequency: 'rare',
  group: 'messages',
  ...messageFields([MILLION, MILLION], [0, 0]),
  begin(simulation, { targets }) {
    const { network } = simulation.kernel;
    const links = linksOf(simulation, targets);
    network.beginClog(links);
    return {
      resolved: { targets },
      heal: () => {
        network.endClog(links);
      },
    };
  },
  describe: ({ who }) => `Messages to and from ${who} are held back, then delivered all at once.`,
};

/** All links to or from the given servers, each once. */
function linksOf({ nodes }: Simulation, targets: readonly string[]): readonly Link[] {
  const names = nodes.map(({ name }) => name);
  return names.flatMap((from) =>
    names.flatMap((to) =>
      from !== to && (targets.includes(from) || targets.includes(to)) ? [[from, to] as const] : [],
    ),
  );
}

export const RESET: MessageFault<'reset'> = {
  kind: 'reset',
  nouns: ['connection reset', 'connection resets'],
  effect: 'connections break once: messages in flight are lost, later ones arrive',
  end: 'nothing: the fault is instantaneous',
  family: 'link',
  frequency: 'rare',
  group: 'messages',
  ...messageFields([MILLION, MILLION], [0, 0]),
  begin(simulation, { targets }) {
    const isHit = simulation.kernel.network.reset(
      (from, to) => from !== to && (targets.includes(from) || targets.includes(to)),
    );
    return {
      resolved: { targets },
      heal: () => undefined,
      ...(!isHit && { whyMissed: 'no message was in flight, and no connection was open' }),
    };
  },
  describe: ({ who }) => `Connections to and from ${who} break: messages in flight are lost.`,
};
