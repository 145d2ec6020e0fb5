import type { VNode } from 'preact';
import { finalPhaseStart } from '../../../checkers/core/cluster/phases.ts';
import type { DesignComparison } from '../../comparison/compare-designs.ts';
import type { JudgedExperiment } from '../../comparison/judge-experiment.ts';
import type { PageContent } from '../case/case-page.tsx';
import type { CaseView } from '../case/case-view.ts';
import { Section } from '../document.tsx';
import { TimeScale } from '../plots/frame.tsx';
import { GoodputPlot } from '../plots/goodput-plot.tsx';
import { BarChart } from './bar-chart.tsx';
import { ComparisonTables, ReportLinks } from './comparison-page.tsx';
import { ProfileSection } from './profile.tsx';
import { ResultMark } from './result-mark.tsx';

/** One run of a design under a script. */
export interface PlottedRun {
  readonly label: string;
  readonly seed: number;
  readonly view: CaseView;
}

/** The page of an experiment. It belongs in the folder that has the pages of its failures. */
export function experimentPage(
  { name, statement, source, result, expected, findings }: JudgedExperiment,
  comparison: DesignComparison,
  plotted: readonly PlottedRun[],
  hasIndex: boolean,
): PageContent {
  const { system, method, designs } = comparison;
  const body = (
    <main id="content" class="index">
      <header>
        {hasIndex && <ReportLinks {...comparison} />}
        <p class="overline">
          capcheck experiment · {system} · {name}
        </p>
        <h1 class="sentence">“{statement}”</h1>
        <p class="lead">
          <ResultMark result={result} />
          {result !== expected && `, although it should be ${expected}`}. {method}
        </p>
        {source !== undefined && <p class="quiet">Source: {source}</p>}
      </header>
      <Section id="findings" title="Findings">
        <ul class="findings">
          {findings.map(({ result: own, text }) => (
            <li key={text}>
              <ResultMark result={own} /> {text}
            </li>
          ))}
        </ul>
        <div class="bar-charts">{findings.map(({ chart, text }) => chart && <BarChart key={text} {...chart} />)}</div>
      </Section>
      {plotted.length > 0 && <Incident plotted={plotted} />}
      {designs.length === 1 && <ProfileSection summary={designs[0]!.score} />}
      <Section id="designs" title={designs.length === 1 ? 'Verdict' : 'Side by side'}>
        <ComparisonTables {...comparison} />
      </Section>
    </main>
  );
  return { title: `${system}: experiment ${name}`, body };
}

function Incident({ plotted }: { readonly plotted: readonly PlottedRun[] }): VNode {
  const views = plotted.map(({ view }) => view);
  const x = new TimeScale([{ fromNanos: 0, toNanos: Math.max(1, ...views.map(endOfLoad)) }]);
  return (
    <Section id="incident" title={`One run: seed ${plotted[0]!.seed}`}>
      <p class="quiet">Shaded bands mark faults.</p>
      <div class="charts">
        {plotted.map(({ label, view }) => (
          <div key={label}>
            <h3>{label}</h3>
            <GoodputPlot view={view} x={x} beside={views} hasScript />
          </div>
        ))}
      </div>
    </Section>
  );
}

/**
 * Returns when the faults and the regular load end. Plots stop there, since the quiet phase would look like an outage
 * and the final reads like a recovery.
 */
function endOfLoad({ history, faults }: CaseView): number {
  const final = finalPhaseStart(history) ?? Infinity;
  const last = history.invocations.findLast(({ invoke }) => invoke.index < final);
  return Math.max(last?.invoke.time ?? 0, ...faults.map(({ toNanos }) => toNanos));
}
