// The kernel attributes a message to the operation whose event sent it. That is wrong when one request wakes another
// (say, a commit that releases a lock), and for commands, whose threads all share one timer.
import type { TracedCall, TracedMessage } from '../../simulation/trace.ts';

/** A described message. A reply has the calls that it answers, at least in part. */
export interface Exchange extends TracedMessage {
  readonly connection?: string | undefined;
  readonly answers?: readonly TracedCall[];
}

/** A sequence of messages, each triggered by the previous one. A later message may reveal the chain's operation. */
interface Chain {
  operation: number;
  isGuessed: boolean;
  /** For a command's chain that hasn't led to a reply yet: the operations open on that host when it started. */
  start?: { readonly host: string; readonly open: readonly number[] } | undefined;
}

interface Arrival {
  readonly chain: Chain;
  /** The connection on which its receiver has continued the chain. */
  continuedOn?: string | undefined;
}

/** A request for an operation, from its arrival at a host until its reply. */
interface Service {
  readonly operation: number;
  readonly fromMicros: number;
  readonly toMicros: number;
}

/** A request that is never answered, for example after a crash, counts as open for this long. */
const MAX_UNANSWERED_MICROS = 5_000_000;

/**
 * Corrects which operation each message belongs to. A reply inherits from its request, and any other message from the
 * message that woke its sender. A command can only be working on requests that it hasn't answered yet.
 */
export function attributeMessages(
  messages: readonly Exchange[],
  isCommand: (host: string) => boolean,
): readonly TracedMessage[] {
  const answeredAt = new Map(
    messages.flatMap(({ answers = [], sentMicros }) => answers.map((call) => [call, sentMicros])),
  );
  const ofCalls = new Map<TracedCall | undefined, Chain>();
  const ofConnections = new Map<string | undefined, Chain>();
  /** By receiver, time, and the kernel's operation. */
  const arrived = new Map<string, Arrival>();
  const services = new Map<string, readonly Service[]>();

  /** The client of each operation, and the time of the reply to its latest request. */
  const clients = new Map<number, { readonly host: string; readonly untilMicros: number }>();

  const chainOfCommand = ({ from: host, sentMicros, connection }: Exchange, trigger: Arrival | undefined): Chain => {
    const unanswered = services.get(host)!.filter(({ toMicros }) => toMicros > sentMicros);
    services.set(host, unanswered);
    const open = unanswered.filter(({ fromMicros }) => fromMicros <= sentMicros).map(({ operation }) => operation);
    const isOwn = (chain: Chain): boolean =>
      chain.start?.host === host && (chain.operation < 0 || open.includes(chain.operation));
    // A second message after the same arrival may come from another thread.
    const cause = trigger && (trigger.continuedOn ??= connection) === connection ? trigger.chain : undefined;
    if (cause !== undefined && isOwn(cause)) return cause;
    if (cause !== undefined && open.includes(cause.operation)) return { ...cause, start: { host, open } };
    const likely = [ofConnections.get(connection)?.operation, trigger?.chain.operation];
    const operation = open.length === 1 ? open[0]! : (likely.find((one) => open.includes(one ?? -1)) ?? -1);
    return { operation, isGuessed: true, start: { host, open } };
  };

  const chainOf = (message: Exchange): Chain => {
    const { from, sentMicros, operation, answers, kind, connection } = message;
    const trigger = arrived.get(`${from} ${sentMicros} ${operation}`);
    const request = ofCalls.get(answers?.[0]);
    if (request !== undefined && trigger?.chain.start?.host === from) conclude(trigger.chain, request);
    // The reply to a worker's blocking call belongs to the operation that provides the work.
    const isAwaited = (chain: Chain): boolean =>
      chain.start !== undefined || sentMicros <= (clients.get(chain.operation)?.untilMicros ?? -1);
    if (request !== undefined && isAwaited(request)) return request;
    // Without requests in a known protocol, nothing more is known about a command.
    if (services.has(from) && (kind === 'request' || kind === 'connect')) return chainOfCommand(message, trigger);
    const earlier = kind === 'retransmission' || kind === 'response' ? ofConnections.get(connection) : undefined;
    // A handshake has no calls, and a server may answer it after a delay.
    return trigger?.chain ?? (earlier?.start === undefined ? { operation, isGuessed: false } : earlier);
  };

  const chains = messages.map((message) => {
    const { from, to, arrivals, operation, connection, calls = [] } = message;
    const chain = chainOf(message);
    ofConnections.set(connection, chain);
    for (const { micros, isLost } of arrivals) if (!isLost) arrived.set(`${to} ${micros} ${operation}`, { chain });
    for (const call of calls) {
      ofCalls.set(call, chain);
      if (chain.operation < 0) continue;
      const host = clients.get(chain.operation)?.host ?? from;
      if (host === from) clients.set(chain.operation, { host, untilMicros: answeredAt.get(call) ?? Infinity });
      if (!isCommand(to)) continue;
      const fromMicros = arrivals[0]?.micros ?? message.sentMicros;
      const toMicros = answeredAt.get(call) ?? fromMicros + MAX_UNANSWERED_MICROS;
      services.set(to, [...(services.get(to) ?? []), { operation: chain.operation, fromMicros, toMicros }]);
    }
    return chain;
  });
  return messages.map(({ answers: _, connection: __, ...message }, i) => {
    const { operation, isGuessed } = chains[i]!;
    return { ...message, operation, ...(isGuessed && operation >= 0 && { isGuessed }) };
  });
}

/** Called when a chain leads to a reply. The match is doubtful if it began with another request, or too early. */
function conclude(chain: Chain, { operation, isGuessed }: Chain): void {
  const wasOpen = chain.start!.open.includes(operation);
  chain.isGuessed = isGuessed || !wasOpen || (!chain.isGuessed && chain.operation !== operation);
  if (wasOpen) chain.operation = operation;
  chain.start = undefined;
}
