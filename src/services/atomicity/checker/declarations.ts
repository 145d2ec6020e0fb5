// Some findings are harmless in one service and lose money in another. Only the user can tell, with a declaration.
import { type AcceptedDifference, isFlaw } from './accept.ts';
import { CallLog, isDenied } from './call-log.ts';
import { placesOf } from './differences.ts';
import { isRequest, operationsOf } from './experiment.ts';
import type { Finding } from './findings.ts';
import { isExtraEffectOfJob, isLostEffect, lostCallOfJob, mayBeSkippedNumber } from './lost-calls.ts';
import { cellAfter } from './outcome.ts';
import { ignoresKey } from './retries.ts';

/** Returns a sentence with the line of code that accepts a finding, if a correct service may have that finding. */
export function declarationFor(finding: Finding): string | undefined {
  const { trial, differences, diagnosis, specification } = finding;
  if (differences.some(isFlaw)) return undefined;
  const places = placesOf(differences).join(', ');
  const entries = (reason: string): string =>
    [...new Set(differences.map((one) => formatEntry(finding, one, reason)))].join(', ');
  const remedy = lostCallOfJob(trial)
    ? 'let a queue or a poller retry the job, and mark its work as done only after the effect'
    : 'store it in the same transaction, and let a worker send it (an outbox)';
  if (isLostEffect(finding))
    return `If the effect must not be lost, ${remedy}. If you can do without ${places}, add ${entries('may be lost')} to "accept".`;
  if (isExtraEffectOfJob(finding))
    return `If the effect must happen only once, send it with an id that the receiver remembers (an idempotency key). If one more ${places} is harmless, add ${entries('may be repeated')} to "accept".`;
  if (mayBeSkippedNumber(finding))
    return `If the retry only skipped a number, and ${places} hold no amounts, add ${entries('may have gaps')} to "accept".`;
  if (ignoresKey(finding))
    return `The request is idempotent, so its retry must not write again. If ${places} may record every attempt, add ${entries('records every attempt')} to "accept".`;
  const [skip] = specification.unacceptedSkipsIn(trial);
  // A skip explains a lost update only if the stale read is the lock or the skip itself.
  if (
    skip !== undefined &&
    (diagnosis.kind !== 'lost-update' || [skip.lock, skip.call].includes(diagnosis.calls[0]!))
  ) {
    const entry = formatEntry(finding, { table: skip.table, damage: 'skipped-row' }, 'any free row will do');
    return `A call passed over a locked row of ${skip.table}. If that loses no work, add ${entry} to "accept".`;
  }
  return refusalFor(finding);
}

/** Looks for a request that changed nothing, and for a field that sets its reply apart from the serial one. */
function refusalFor({ trial, differences, specification }: Finding): string | undefined {
  if (trial.experiment.kind !== 'race') return undefined;
  const log = new CallLog(trial.calls ?? []);
  const { replies } = specification.outcomeOf(trial);
  for (const [position, actor] of trial.actors.entries()) {
    if (!isRequest(actor) || actor.hasEffects || !log.writesOf(position).every(isDenied)) continue;
    if (!specification.isWrite(actor.operation)) continue;
    for (const { column, actual } of differences) {
      if (!column?.match(/^body(\.|$)/) || actual?.change !== replies.get(actor)!.change) continue;
      const { shape, generated, measures } = cellAfter(actual, column);
      if (!actual.has(column) || generated.length + measures.length > 0 || /^[[{]/.test(shape)) continue;
      return `If this reply tells the client that nothing was done, add this line to ${actor.operation}: if (${formatField(column)} === ${shape}) throw new Refused();`;
    }
  }
  return undefined;
}

/** Turns a column such as `body.credit-result.code` into an expression. Other replies may lack a nested object. */
function formatField(column: string): string {
  const steps = [...column.matchAll(/\.(?:("(?:\\.|[^"\\])*")|([^.]*))/g)].map(([all, quoted, name]) =>
    /^\.[a-z_]\w*$/i.test(all) ? all : `[${quoted ?? JSON.stringify(name)}]`,
  );
  return `body${steps.map((step, i) => (i === 0 ? step : step.replace(/^\.?/, '?.'))).join('')}`;
}

function formatEntry(
  { trial }: Finding,
  { table, column, damage }: Pick<AcceptedDifference, 'table' | 'column' | 'damage'>,
  reason: string,
): string {
  const names = operationsOf(trial.experiment).map((name) => `'${name}'`);
  const fields = Object.entries({ table, column, damage, reason }).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}: '${value}'`],
  );
  return `{ ${[...(names.length > 0 ? [`operations: [${names.join(', ')}]`] : []), ...fields].join(', ')} }`;
}
