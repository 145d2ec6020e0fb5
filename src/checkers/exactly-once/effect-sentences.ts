import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { isInvocation, withEvidence } from '../core/findings.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { resultOf } from '../core/operations/values.ts';
import type { Anomaly } from '../core/verdict.ts';
import { type Attempt, belongsIn, type Effects, type EffectWords, type Sighting } from './effects.ts';
import { acknowledgementOf, candidatesAmong, type LogicalRequest } from './logical-request.ts';

/** A request's effect, and the read or delivery in which it was seen. */
export interface Seen {
  readonly request: LogicalRequest;
  readonly sighting: Sighting;
}

/** Builds the anomaly sentences for reads or for deliveries. */
export class EffectSentences {
  readonly #words: EffectWords;
  readonly #shownOf: NonNullable<Effects['shownOf']>;
  /** Undefined for reads. */
  readonly #verb: Sentence | undefined;

  constructor(about: 'reads' | 'deliveries', { words = {}, shownOf = (content) => content }: Effects) {
    this.#words = words;
    this.#shownOf = shownOf;
    this.#verb = about === 'reads' ? undefined : (words.verb ?? sentence`delivered`);
  }

  get isAboutDeliveries(): boolean {
    return this.#verb !== undefined;
  }

  phantom(id: unknown, sighting: Sighting, request: LogicalRequest | undefined): Sentence {
    const seen = this.#seen(id, [sighting]);
    return request === undefined
      ? sentence`${seen}, but no client requested it.`
      : sentence`${seen} before it was first requested, by ${request.attempts[0]!.operation}.`;
  }

  failed({ request, sighting }: Seen, failed: readonly Attempt[]): Sentence {
    const outcomes = failed.map(({ operation }) => sentence`${operation} ${cite.outcome(operation)}`);
    const retry = failed.length < request.attempts.length ? sentence`, and no other attempt had begun yet` : sentence``;
    return sentence`${this.#seen(request.id, [sighting])}, although ${cite.list(outcomes)}${retry}.`;
  }

  /** The effect was seen even though the request got a final error, and every other attempt was just a retry of it. */
  refused({ request, sighting }: Seen, { operation }: Attempt): Sentence {
    return sentence`${this.#seen(request.id, [sighting])}, although ${operation} ${cite.outcome(operation)}, which is final.`;
  }

  /** The effect's own scope differs from the scope that it was read from or delivered to. */
  mislabeled({ request, sighting }: Seen, named: unknown): Sentence {
    return sentence`${this.#seen(request.id, [sighting])}, but says that it belongs to ${cite.key(named)}, not to ${cite.key(sighting.scope)}.`;
  }

  /** Two reads list the effect in different scopes. */
  moved({ request, sighting }: Seen, earlier: Sighting): Sentence {
    const under = (read: Sighting): Sentence =>
      this.#seen(request.id, [read], sentence` under ${cite.key(read.scope)}`);
    return sentence`${under(earlier)}, and ${under(sighting)}.`;
  }

  /** Two reads list the effect with different contents. */
  changed({ request, sighting }: Seen, content: unknown): Sentence {
    const earlier = this.#seen(
      request.id,
      [request.listedBy!],
      sentence` with ${this.#content(request.listedContent)}`,
    );
    return sentence`${earlier}, but ${sourceOf(sighting)} lists it with ${this.#content(content)}.`;
  }

  misplaced({ request, sighting }: Seen): Sentence {
    const { id } = request;
    const requested = causesOf(request, sighting, (one) => belongsIn(one, sighting.scope)).map(
      ({ operation, scope }) => sentence`${operation} was for ${cite.key(scope)}`,
    );
    const where = this.#verb === undefined ? sentence` under ${cite.key(sighting.scope)}` : sentence``;
    return sentence`${this.#seen(id, [sighting], where)}, but ${cite.list(requested)}.`;
  }

  altered({ request, sighting }: Seen, content: unknown, matches: (attempt: Attempt) => boolean): Sentence {
    const requested = causesOf(request, sighting, matches).map((one) => {
      const where = belongsIn(one, sighting.scope) ? sentence`` : sentence` for ${cite.key(one.scope)}`;
      return sentence`${one.operation} specified ${this.#content(one.content)}${where}`;
    });
    const seen = this.#seen(request.id, [sighting], sentence` with ${this.#content(content)}`);
    return withAttempts(sentence`${seen}, but ${cite.list(requested)}.`, request);
  }

  /** @param sightings one for each copy */
  duplicate(id: unknown, sightings: readonly Sighting[], request: LogicalRequest | undefined): Omit<Anomaly, 'kind'> {
    const times = sightings.length === 2 ? sentence` twice` : sentence` ${cite.count(sightings.length, 'time')}`;
    const seen = this.#seen(id, [...new Set(sightings)], times);
    if (request === undefined) return sentence`${seen}.`;
    const { verb } = this.#words;
    const [first, ...retries] = request.attempts.map(({ operation }) => operation);
    const retried = retries.length === 0 ? sentence`` : sentence` and retried by ${cite.list(retries)}`;
    return {
      ...sentence`${seen}. It was requested by ${first!}${retried}.`,
      ...(verb !== undefined && { headline: sentence`${this.#name(id)} was ${verb}${times}.` }),
    };
  }

  /** `overtaking` was seen first, although `overtaken` had to precede it. */
  reordered(overtaking: Seen, { request, sighting }: Seen, isRealTime: boolean): Sentence {
    const seen = this.#seen(overtaking.request.id, [overtaking.sighting]);
    const entry = this.#verb === undefined ? sentence`` : entriesOf([sighting]);
    const later = overtaking.request.first.operation;
    const earlier = request.first.operation;
    const reason = isRealTime
      ? sentence`${acknowledged(request)} before ${later} began`
      : earlier === later
        ? sentence`${earlier} sent them in the opposite order`
        : sentence`${earlier} preceded ${later} from the same sender`;
    return withEvidence(sentence`${seen} before ${this.#name(request.id)}${entry}, although ${reason}.`, sighting.by);
  }

  /** A complete read lacks a request that was acknowledged, or that `earlier` had listed. */
  unlisted(request: LogicalRequest, read: Sighting, earlier: Sighting | undefined): Sentence {
    const promise = earlier === undefined ? acknowledged(request) : this.#seen(request.id, [earlier]);
    return sentence`${promise}, but ${sourceOf(read)}, which began later, does not list ${this.#name(request.id)}.`;
  }

  /** A request was never delivered, although a later one was, or although its scope was drained. */
  undelivered(request: LogicalRequest, scope: unknown, later: Seen | undefined, drain: Sighting | undefined): Sentence {
    const never = sentence`${acknowledged(request)}, but ${this.#name(request.id)} was never ${this.#verb!}${to(scope)}`;
    if (later !== undefined)
      return sentence`${never}, although the later ${this.#name(later.request.id)} was${entriesOf([later.sighting])}.`;
    return drain === undefined
      ? sentence`${never}.`
      : sentence`${never}, not even after ${sourceOf(drain)} had reached the end.`;
  }

  late({ request, sighting }: Seen): Sentence {
    return sentence`${acknowledged(request)} before ${this.#seen(request.id, [sighting])}.`;
  }

  #content(value: unknown): Sentence {
    const name = this.#words.content;
    const shown = cite.value(this.#shownOf(value));
    return name === undefined ? shown : sentence`${name} ${shown}`;
  }

  #name(id: unknown): Sentence {
    return sentence`${this.#words.noun ?? sentence`item`} ${Array.isArray(id) ? cite.literal(id) : cite.value(id)}`;
  }

  #seen(id: unknown, sightings: readonly Sighting[], how = sentence``): Sentence {
    const first = sightings[0]!;
    if (this.#verb === undefined) return sentence`${sourceOf(first)} lists ${this.#name(id)}${how}`;
    const seen = sentence`${this.#name(id)} was ${this.#verb}${to(first.scope)}${how}${entriesOf(sightings)}`;
    return withEvidence(seen, ...sightings.map(({ by }) => by));
  }
}

/**
 * Selects the attempts to cite against an unexpected effect. Normally these are the request's candidates. If a
 * candidate matches the effect but began too late to cause it, we cite the earlier attempts instead.
 */
function causesOf(
  { attempts }: LogicalRequest,
  { by }: Sighting,
  matches: (attempt: Attempt) => boolean,
): readonly Attempt[] {
  const candidates = candidatesAmong(attempts);
  if (!candidates.some(matches)) return candidates;
  return attempts.filter(({ operation }) => operation.outcome !== 'fail' && startOf(operation) < endOf(by));
}

function acknowledged(request: LogicalRequest): Sentence {
  const attempt = request.acknowledged!;
  return sentence`${attempt.operation} was acknowledged${cite.entries(acknowledgementOf(attempt)!)}`;
}

function sourceOf({ by }: Sighting): Sentence {
  return isInvocation(by) ? sentence`${by}` : sentence`the report from ${cite.node(by.process)}${cite.entries(by)}`;
}

function entriesOf(sightings: readonly Sighting[]): Sentence {
  return cite.entries(...sightings.map(({ by }) => (isInvocation(by) ? resultOf(by) : by)));
}

function to(scope: unknown): Sentence {
  return scope === undefined ? sentence`` : sentence` to ${cite.key(scope)}`;
}

function withAttempts(text: Sentence, { attempts }: LogicalRequest): Sentence {
  return withEvidence(text, ...attempts.map(({ operation }) => operation));
}
