import type { VNode } from 'preact';
import type { Finding } from '../../../checkers/atomicity/analysis.ts';
import type { TrialCall } from '../../../checkers/atomicity/experiment.ts';
import { countOf } from '../../../history/text/plain-text.ts';
import { ScrollTable } from '../document.tsx';
import { FATES, letterOf, shortText, type Step, stepsOf } from './steps.ts';

/** The calls of a trial in the order of execution, with a column for each request or attempt. */
export function CallsTable({ finding }: { readonly finding: Finding }): VNode {
  const { trial, diagnosis } = finding;
  const { experiment, replies, calls = [] } = trial;
  const steps = stepsOf(finding);
  const transactionsOf = (request: number, part: readonly Step[]): readonly number[] =>
    part.flatMap((step) =>
      step.request === request ? step.calls.flatMap(({ transaction }) => transaction ?? []) : [],
    );
  const isInTransaction = (request: number, at: number): boolean => {
    const later = new Set(transactionsOf(request, steps.slice(at)));
    return transactionsOf(request, steps.slice(0, at + 1)).some((transaction) => later.has(transaction));
  };
  const caption = [
    'The calls, in the order of execution.',
    calls.some(({ transaction }) => transaction !== undefined)
      ? 'A bar marks a transaction.'
      : 'None is in a transaction.',
    ...(diagnosis.calls.length > 0 ? ['Those in a frame prove the anomaly.'] : []),
  ];
  return (
    <ScrollTable caption={caption.join(' ')} class="calls">
      <thead>
        <tr>
          {replies.map(({ operation }, request) => (
            <th key={request} scope="col">
              <b>
                {letterOf(request)}: {operation}
              </b>
              {experiment.kind === 'interruption' && request > 0 && ', retried'}
              {calls
                .filter((call) => call.request === request)
                .slice(0, 1)
                .map(({ from }) => ` on ${from}`)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {steps.map((step, at) => (
          <tr key={at}>
            {replies.map((_, request) => (
              <td key={request} class={isInTransaction(request, at) ? 'transaction' : undefined}>
                {step.request === request && <StepCell step={step} proof={diagnosis.calls} />}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
      <tfoot>
        <tr>
          {replies.map(({ outcome, text }, request) => (
            <td key={request}>
              <b>{outcome}</b> <code>{text}</code>
            </td>
          ))}
        </tr>
      </tfoot>
    </ScrollTable>
  );
}

function StepCell({ step, proof }: { readonly step: Step; readonly proof: readonly TrialCall[] }): VNode {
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
  const { text, kind, to, reply, fate, source, isGuessed } = call;
  const isEcho = kind !== 'read' && kind !== 'write' && [text.toUpperCase(), 'OK'].includes(reply?.text ?? '');
  return (
    <div class={isProof ? 'call proof' : 'call'}>
      {source !== undefined && (
        <span class="source" title={source}>
          {source.split('/').slice(-2).join('/')}
        </span>
      )}
      {fate !== undefined && <span class="fate">{FATES[fate]}</span>}
      <code title={`to ${to}: ${text}`}>{shortText(call)}</code>
      {reply !== undefined && !isEcho && (
        <code class={reply.isError ? 'reply bad' : 'reply quiet'} title={reply.text}>
          → {reply.text}
        </code>
      )}
      {isGuessed && <span class="fate">either request may have sent this</span>}
    </div>
  );
}
