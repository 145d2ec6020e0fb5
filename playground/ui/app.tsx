import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import {
  type ExperimentRequest,
  faultsSourceOf,
  formatExperimentLink,
  formatLink,
  type Link,
  parseExperimentLink,
  parseLink,
  type RunRequest,
} from '../link.ts';
import type { Choices, HistoryOptions, RunFacts } from '../messages.ts';
import { Engine, type Status } from './engine.ts';
import { DEFAULT_EXPERIMENT, DEFAULT_RUN } from './examples.ts';
import { ExperimentForm } from './experiment-form.tsx';
import { FaultEditor } from './fault-editor.tsx';
import { type HistoryChoice, HistoryForm, withFile } from './history-form.tsx';
import { Result, ResultBar } from './result.tsx';
import { RunForm } from './run-form.tsx';

export function App(): VNode {
  const [choices, setChoices] = useState<Choices>();
  const [status, setStatus] = useState<Status>({ kind: 'idle' });
  const [mode, setMode] = useState<'run' | 'experiment' | 'check'>('run');
  const [link, setLink] = useState<Link>({ request: DEFAULT_RUN });
  /** Of the latest finished run. The fault editor keeps showing it during the next one. */
  const [facts, setFacts] = useState<RunFacts>();
  const [experiment, setExperiment] = useState(DEFAULT_EXPERIMENT);
  const [checked, setChecked] = useState<HistoryChoice>({ options: {} });
  const [engine] = useState(() => new Engine(setChoices, receive));

  function receive(next: Status): void {
    setStatus(next);
    const run = next.kind === 'done' ? next.outcome.run : undefined;
    if (run === undefined) return;
    setFacts(run);
    setLink((before) => ({ ...before, request: run.request }));
    setFragment(formatLink(run));
  }

  function simulate(next: Link): void {
    setMode('run');
    setLink(next);
    engine.start({ kind: 'run', request: next.request });
  }

  function search(request: RunRequest): void {
    setLink({ request: link.request });
    engine.start({ kind: 'search', request });
  }

  function conduct(request: ExperimentRequest): void {
    setMode('experiment');
    setExperiment(request);
    setFragment(formatExperimentLink(request));
    engine.start({ kind: 'experiment', request });
  }

  function check(choice: HistoryChoice): void {
    setMode('check');
    setChecked(choice);
    setFragment('');
    const { file, options } = choice;
    if (file !== undefined && isComplete(options)) return engine.start({ kind: 'check', file, options });
    engine.cancel();
    setStatus({ kind: 'idle' });
  }

  useEffect(() => {
    const follow = (fallback?: Link): void => {
      try {
        const named = parseExperimentLink(location.hash);
        if (named !== undefined) return conduct(named);
        const linked = parseLink(location.hash) ?? fallback;
        if (linked !== undefined) simulate(linked);
      } catch (error) {
        engine.cancel();
        setStatus({ kind: 'failed', message: `invalid link: ${(error as Error).message}` });
      }
    };
    const onHashChange = (): void => follow();
    engine.load();
    follow(link);
    addEventListener('hashchange', onHashChange);
    return () => {
      removeEventListener('hashchange', onHashChange);
      engine.close();
    };
  }, []);

  const { request } = link;
  const change = (next: RunRequest): void => simulate({ request: next });
  const drop = (event: DragEvent): void => {
    event.preventDefault();
    const [file, ...others] = event.dataTransfer?.files ?? [];
    if (file === undefined || choices === undefined) return;
    if (others.length === 0) return check(withFile(checked, file, choices));
    engine.cancel();
    setStatus({ kind: 'failed', message: `${others.length + 1} files were dropped. Drop one history at a time.` });
  };
  return (
    <main class="playground" onDragOver={(event) => event.preventDefault()} onDrop={drop}>
      <div class="inputs">
        <div class="controls">
          <h1>Playground</h1>
          <p class="help">The simulator and checkers of capcheck, running in your browser. Nothing is uploaded.</p>
          <div class="modes" role="group" aria-label="Mode">
            <button type="button" aria-pressed={mode === 'run'} onClick={() => change(request)}>
              Simulate a system
            </button>
            <button type="button" aria-pressed={mode === 'experiment'} onClick={() => conduct(experiment)}>
              Run an experiment
            </button>
            <button type="button" aria-pressed={mode === 'check'} onClick={() => check(checked)}>
              Check a history
            </button>
          </div>
          {choices !== undefined && mode === 'run' && (
            <RunForm systems={choices.systems} request={request} onChange={change} onSearch={search} />
          )}
          {choices !== undefined && mode === 'experiment' && (
            <ExperimentForm systems={choices.systems} request={experiment} onChange={conduct} />
          )}
          {choices !== undefined && mode === 'check' && (
            <HistoryForm choices={choices} choice={checked} onChange={check} />
          )}
        </div>
        {mode === 'run' && facts !== undefined && (
          <FaultEditor
            facts={facts}
            request={request}
            isStale={!drawsSamePlan(facts.request, request)}
            onChange={change}
          />
        )}
        <ResultBar status={status} />
      </div>
      <Result
        status={status}
        linkedDigest={mode === 'run' ? link.digest : undefined}
        onCancel={() => engine.cancel()}
        onReset={mode === 'check' ? undefined : () => change(DEFAULT_RUN)}
        onApply={(options) => check({ ...checked, options })}
        onOpenRun={change}
      />
    </main>
  );
}

function isComplete({ spec, isolation, workload, claim }: HistoryOptions): boolean {
  return (spec ?? isolation ?? workload ?? claim) !== undefined;
}

/** The user's changes do not influence what a seed draws. */
function drawsSamePlan(one: RunRequest, other: RunRequest): boolean {
  const fields = ['system', 'variant', 'seed', 'preset', 'outsideFaultModel', 'operations'] as const;
  const [first, second] = [one, other].map((request) => ({ ...request, ...faultsSourceOf(request) }));
  return fields.every((field) => first![field] === second![field]);
}

/** The state belongs to the router of the site. */
function setFragment(fragment: string): void {
  history.replaceState(history.state, '', `${location.pathname}${location.search}${fragment}`);
}
