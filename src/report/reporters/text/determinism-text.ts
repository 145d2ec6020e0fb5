import type { Nondeterminism, Pair } from '../../../search/determinism/prove-determinism.ts';
import type { LoggedEvent } from '../../../simulation/digest.ts';
import { nameSetting } from './reproduce.ts';

/** The longest event text shown. Long enough for the register dump of a stopped thread under the supervisor. */
const WIDEST = 400;

/** One line, such as `shop under default, seed 3: identical, holds`. */
export function describePair({ request, isSame, verdicts }: Pair): string {
  const outcomes = [...new Set(verdicts)].map((verdict) => verdict ?? 'error').join(' and ');
  return `${nameSetting(request)}, seed ${request.seed}: ${isSame ? 'identical' : 'NOT identical'}, ${outcomes}`;
}

/** Describes a plan whose runs differ between two processes, with the events around the first difference. */
export function describeNondeterminism({ request, errors, divergence, first }: Nondeterminism): string {
  const lines = [`${nameSetting(request)}, seed ${request.seed}: differs between two processes`];
  for (const [i, error] of errors.entries())
    if (error !== null) lines.push(`  process ${i + 1} failed: ${error.split('\n')[0] ?? ''}`);
  if (divergence !== null)
    lines.push(`  the digests diverge within events ${divergence.firstEvent} to ${divergence.lastEvent}`);
  const isFailure = divergence === null && errors.every((error) => error !== null);
  if (first !== null) {
    lines.push(
      `  ${isFailure ? 'it failed' : 'first difference'} in event ${first.event}`,
      ...showEvents('   ', first.before),
    );
    lines.push(...showSide(' 1 ', first.one), ...showSide(' 2 ', first.other));
  } else if (divergence !== null) lines.push('  a second pair of processes showed no difference, or was not run');
  return lines.join('\n');
}

/** Events of one process from the difference on; possibly none. */
function showSide(margin: string, events: readonly LoggedEvent[]): readonly string[] {
  return events.length === 0 ? [`${margin} (end of run)`] : showEvents(margin, events);
}

function showEvents(margin: string, events: readonly LoggedEvent[]): readonly string[] {
  return events.map(({ event, text }) => {
    const shown = text.length > WIDEST ? `${text.slice(0, WIDEST)}…` : text;
    return `${margin} ${event}  ${shown}`;
  });
}
