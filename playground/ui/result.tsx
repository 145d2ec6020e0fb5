import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { countOf, countText, listText } from '../../src/history/text/plain-text.ts';
import { VerdictMark } from '../../src/report/html/document.tsx';
import { ResultMark } from '../../src/report/html/overview/result-mark.tsx';
import { formatLink, type RunRequest } from '../link.ts';
import type { ExperimentOutcome, HistoryOptions, Outcome, ReportPage, RunFacts, Suggestion } from '../messages.ts';
import type { Status } from './engine.ts';

interface Props {
  readonly status: Status;
  /** The digest in the link that started the run. */
  readonly linkedDigest: string | undefined;
  readonly onCancel: () => void;
  readonly onReset: (() => void) | undefined;
  /** Checks the file again, with suggested flags. */
  readonly onApply: (options: HistoryOptions) => void;
  readonly onOpenRun: (request: RunRequest) => void;
}

/** The progress, error or verdict of the latest job. An earlier verdict is never shown beside newer settings. */
export function Result({ status, linkedDigest, onCancel, onReset, onApply, onOpenRun }: Props): VNode {
  return (
    <section class="result" aria-label="Result" aria-busy={status.kind === 'busy'}>
      <div role="status">
        {status.kind === 'done' && <Summary {...status} linkedDigest={linkedDigest} onApply={onApply} />}
        {status.kind === 'judged' && <ExperimentSummary {...status} onOpenRun={onOpenRun} />}
        {status.kind === 'cancelled' && <p class="message">Cancelled. Last step: {status.progress.text}.</p>}
        {status.kind === 'idle' && <p class="message">Choose a history and a check, or open an example.</p>}
      </div>
      {status.kind === 'busy' && (
        <div class="message">
          <p>{status.progress.text}…</p>
          <progress aria-label="Progress" key={status.progress.share === undefined} value={status.progress.share} />
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
        </div>
      )}
      {status.kind === 'failed' && (
        <div class="message">
          <p role="alert" class={hasAdvice(status) ? 'error advice' : 'error'}>
            <strong>{hasAdvice(status) ? 'One more step:' : 'Error:'}</strong>{' '}
            <Advice text={status.message} suggestions={status.suggestions} onApply={onApply} />
          </p>
          {onReset !== undefined && (
            <button type="button" onClick={onReset}>
              Show the default run
            </button>
          )}
        </div>
      )}
      {(status.kind === 'done' || status.kind === 'judged') && <Page {...status.outcome} />}
    </section>
  );
}

/** Whether a file was not read, but could be with the suggested flags. */
function hasAdvice({ suggestions = [] }: { readonly suggestions?: readonly Suggestion[] }): boolean {
  return suggestions.length > 0;
}

/** On a narrow screen, the result is below the controls. This bar shows it among them. */
export function ResultBar({ status }: Pick<Props, 'status'>): VNode | null {
  if (status.kind === 'idle') return null;
  return (
    <button type="button" class="result-bar" onClick={revealResult}>
      <span>
        {status.kind === 'done' && <VerdictMark verdict={status.outcome.standing ?? status.outcome.verdict} />}
        {status.kind === 'judged' && <ResultMark result={status.outcome.result} />}
        {status.kind === 'busy' && `${status.progress.text}…`}
        {status.kind === 'cancelled' && 'Cancelled'}
        {status.kind === 'failed' &&
          (hasAdvice(status) ? 'One more step' : <span class="verdict violated">Error</span>)}
      </span>
      Show the result ↓
    </button>
  );
}

/** Scrolls to the result, unless it is beside the controls. */
export function revealResult(): void {
  const result = document.querySelector('.playground .result')!;
  if (getComputedStyle(result).position !== 'sticky') result.scrollIntoView();
}

interface AdviceProps extends Pick<Props, 'onApply'> {
  readonly text: string;
  readonly suggestions: readonly Suggestion[] | undefined;
}

/** A text of the command, with a button after each command that it suggests. */
function Advice({ text, suggestions = [], onApply }: AdviceProps): ComponentChildren {
  return text.split(/(?<=\n)/).map((line) => {
    const suggestion = suggestions.find(({ command }) => line.trimEnd().endsWith(command));
    if (suggestion === undefined) return line;
    return (
      <>
        {line}
        <button type="button" class="primary apply" onClick={() => onApply(suggestion.options)}>
          Check with these flags
        </button>
      </>
    );
  });
}

interface ExperimentProps extends Pick<Props, 'onOpenRun'> {
  readonly outcome: ExperimentOutcome;
  readonly millis?: number;
}

function ExperimentSummary({ outcome: { result, runs, violations }, millis = 0, onOpenRun }: ExperimentProps): VNode {
  return (
    <div class="summary">
      <p>
        <ResultMark result={result} />
      </p>
      <p class="help">
        {countOf(runs, 'run')} in {countText(Math.round(millis))} ms
      </p>
      {violations.map(({ label, request }) => (
        <p key={label} class="note">
          {label} violated a guarantee.{' '}
          <button type="button" class="link" onClick={() => onOpenRun(request)}>
            Show seed {request.seed}
          </button>
        </p>
      ))}
    </div>
  );
}

interface SummaryProps extends Pick<Props, 'linkedDigest' | 'onApply'> {
  readonly outcome: Outcome;
  readonly millis?: number;
}

function Summary({ outcome, millis = 0, linkedDigest, onApply }: SummaryProps): VNode {
  const { verdict, standing = verdict, guarantees, operations, notes, output, suggestions, run } = outcome;
  const deciding = guarantees.filter((one) => one.verdict === verdict).map(({ name }) => name);
  const isNamed = verdict === 'violated' || deciding.length <= 2;
  const others = (['unknown', 'holds', 'vacuous'] as const).flatMap((kind) => {
    const count = guarantees.filter((one) => one.verdict === kind).length;
    if (kind === verdict || count === 0) return [];
    return [
      `${count} ${{ unknown: 'undecided', holds: count === 1 ? 'holds' : 'hold', vacuous: 'not exercised' }[kind]}`,
    ];
  });
  return (
    <div class="summary">
      <p>
        <VerdictMark verdict={standing} />{' '}
        <strong>{isNamed ? listText(deciding) : `${deciding.length} guarantees`}</strong>
        {standing !== verdict && ' held.'}
        {others.length > 0 && <span class="help"> Other guarantees: {others.join(', ')}.</span>}
      </p>
      <p class="help">
        {countOf(operations, 'operation')}
        {run !== undefined && `, ${countOf(run.events, 'event')}`} in {countText(Math.round(millis))} ms
        {run !== undefined && (
          <>
            {' '}
            · digest <code class="digest">{run.digest}</code>
          </>
        )}
      </p>
      {linkedDigest !== undefined && linkedDigest !== run?.digest && (
        <p class="note">
          This is not the run that was shared, whose digest was <code>{linkedDigest}</code>. The link was edited, or
          made with another version of capcheck.
        </p>
      )}
      {notes.map((note) => (
        <p key={note} class="note">
          {note}
        </p>
      ))}
      {output !== undefined && (
        // The page below explains a violation better.
        <details class="output" open={verdict !== 'violated'}>
          <summary>Output of the command</summary>
          <pre tabIndex={0}>
            <Advice text={output} suggestions={suggestions} onApply={onApply} />
          </pre>
        </details>
      )}
    </div>
  );
}

function Page({ html, name, run }: ReportPage & Pick<Outcome, 'run'>): VNode {
  const page = useObjectUrl(html, 'text/html');
  return (
    <>
      <div class="actions">
        {run !== undefined && <CopyLink run={run} />}
        {run !== undefined && <CaseLink text={run.caseText} name={name} />}
        <a href={page} download={`${name}.html`}>
          Download page
        </a>
        {run !== undefined && (
          <span class="help">Download the case before you run a command that names {name}.json.</span>
        )}
      </div>
      {/* Not sandboxed, which would break the links within the page. Its own security policy allows only its script. */}
      <iframe key={page} title="Report page" src={page} onLoad={({ currentTarget }) => forwardDrops(currentTarget)} />
    </>
  );
}

/** Events don't bubble out of a frame. */
function forwardDrops(frame: HTMLIFrameElement): void {
  for (const type of ['dragover', 'drop'] as const)
    frame.contentDocument?.addEventListener(type, (event) => {
      event.preventDefault();
      frame.dispatchEvent(new DragEvent(type, { bubbles: true, dataTransfer: event.dataTransfer }));
    });
}

function CaseLink({ text, name }: { readonly text: string; readonly name: string }): VNode {
  return (
    <a href={useObjectUrl(text, 'application/json')} download={`${name}.json`}>
      Download case
    </a>
  );
}

function useObjectUrl(text: string, type: string): string {
  const url = useMemo(() => URL.createObjectURL(new Blob([text], { type })), [text, type]);
  useEffect(() => () => URL.revokeObjectURL(url), [url]);
  return url;
}

const FEEDBACK_MILLIS = 1600;

function CopyLink({ run }: { readonly run: RunFacts }): VNode {
  const [feedback, setFeedback] = useState<string>();
  const copy = async (): Promise<void> => {
    // The site's router may have removed the fragment.
    history.replaceState(history.state, '', formatLink(run));
    try {
      await navigator.clipboard.writeText(location.href);
      setFeedback('Copied');
    } catch {
      setFeedback('Copy it from the address bar');
    }
    setTimeout(() => setFeedback(undefined), FEEDBACK_MILLIS);
  };
  return (
    <button type="button" aria-live="polite" onClick={() => void copy()}>
      {feedback ?? 'Copy link'}
    </button>
  );
}
