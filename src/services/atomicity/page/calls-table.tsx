import type { VNode } from 'preact';
import { countOf } from '../../../history/text/plain-text.ts';
import { shortText } from '../../../report/html/case/short-sql.ts';
import { ScrollTable, ValueCell } from '../../../report/html/document.tsx';
import type { Finding } from '../checker/findings.ts';
import type { Trial, TrialCall } from '../checker/trial.ts';
import { actorTitle, barsOf, type CallRow, callRowsOf, describeFate, GUESSED, isEcho, shownActors } from './steps.ts';

/** The calls of a trial in the order of execution, with a column for each request, attempt or job. */
export function CallsTable({ finding }: { readonly finding: Finding }): VNode {
  const { trial, diagnosis } = finding;
  const { experiment, calls = [], exchanges = [] } = trial;
  const actors = shownActors(trial);
  const steps = callRowsOf(finding);
  const bars = new Map(actors.map((actor) => [actor, barsOf(steps, actor)]));
  const caption = [
    'Calls, in execution order.',
    calls.some(({ transaction }) => transaction !== undefined)
      ? 'Each bar is one transaction.'
      : calls.some(({ isBatched }) => isBatched)
        ? 'Statements that are sent together form one transaction.'
        : 'None of the calls is in a transaction.',
    ...(experiment.steps.some(({ overlaps }) => overlaps)
      ? ['The held calls were released together, and overlapped in their store.']
      : []),
    ...(diagnosis.calls.length > 0 ? ['The outlined calls prove the anomaly.'] : []),
  ];
  return (
    <ScrollTable caption={caption.join(' ')} class="calls">
      <thead>
        <tr>
          {actors.map((actor) => (
            <th key={actor} scope="col">
              <b>{actorTitle(trial, actor)}</b>
              {calls
                .filter((call) => call.actor === actor)
                .slice(0, 1)
                .map(({ from }) => ` on ${from}`)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        <tr class="sent">
          {actors.map((actor) => (
            <td key={actor}>
              {exchanges[actor]?.map(({ method, url, body }, i) => (
                <div key={i}>
                  <code>{[method, url].join(' ')}</code> {body !== undefined && <ValueCell text={body} />}
                </div>
              ))}
            </td>
          ))}
        </tr>
        {steps.map((step, at) => (
          <tr key={at}>
            {actors.map((actor) => (
              <td key={actor} class={`step lanes-${Math.max(0, ...bars.get(actor)!.map(({ lane }) => lane + 1))}`}>
                {bars
                  .get(actor)!
                  .filter(({ first, last }) => first <= at && at <= last)
                  .map(({ first, last, lane }) => (
                    <span
                      key={lane}
                      class={`transaction lane-${lane}${first === at ? ' begins' : ''}${last === at ? ' ends' : ''}`}
                    />
                  ))}
                {step.actor === actor && <StepCell step={step} proof={diagnosis.calls} />}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
      <tfoot>
        <tr>
          {actors.map((actor) => (
            <td key={actor}>
              <Ending trial={trial} position={actor} />
            </td>
          ))}
        </tr>
      </tfoot>
    </ScrollTable>
  );
}

/** The full responses to a request, or the operation's result if it did not use HTTP. */
function Ending({ trial, position }: { readonly trial: Trial; readonly position: number }): VNode | null {
  const actor = trial.actors[position]!;
  if (!('outcome' in actor)) return null;
  const responses = trial.exchanges?.[position]?.flatMap(({ response }) => response ?? []) ?? [];
  const texts = responses.map(({ status, body }) => `${status} ${body}`);
  return (
    <>
      <b>{actor.outcome}</b>
      {(texts.length > 0 ? texts : [JSON.stringify(actor.body)]).map((text, i) => (
        <div key={i}>
          <ValueCell text={text} />
        </div>
      ))}
    </>
  );
}

function StepCell({ step, proof }: { readonly step: CallRow; readonly proof: readonly TrialCall[] }): VNode {
  const cells = step.calls.map((call, i) => <CallCell key={i} call={call} isProof={proof.includes(call)} />);
  if (step.isRelevant) return <>{cells}</>;
  return (
    <details>
      <summary>{countOf(cells.length, 'other call')}</summary>
      {cells}
    </details>
  );
}

function CallCell({ call, isProof }: { readonly call: TrialCall; readonly isProof: boolean }): VNode {
  const { text, to, reply, fate, source, isGuessed } = call;
  return (
    <div class={isProof ? 'call proof' : 'call'}>
      {source !== undefined && (
        <span class="source" title={source}>
          {source.split('/').slice(-2).join('/')}
        </span>
      )}
      {fate !== undefined && <span class="fate">{describeFate(call)}</span>}
      <code title={`to ${to}: ${text}`}>{shortText(call)}</code>
      {reply !== undefined && !isEcho(call) && (
        <code class={reply.isError ? 'reply bad' : 'reply quiet'} title={reply.labelledText ?? reply.text}>
          → {reply.labelledText ?? reply.text}
        </code>
      )}
      {isGuessed && <span class="fate">{GUESSED}</span>}
    </div>
  );
}
