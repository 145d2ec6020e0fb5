import type { VNode } from 'preact';
import type { VerdictKind } from '../../checkers/core/verdict.ts';
import type { History } from '../../history/history.ts';
import { countOf, listText, partOf, shareText, words } from '../../history/text/plain-text.ts';
import { ScrollTable, VerdictMark } from './document.tsx';
import { documentText } from './page-html.ts';

/** Outcomes of sends that were invoked during the same faults. */
export interface Answers {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
}

/** Outcomes by active faults, such as `pause` or `partition and pause`; `no fault` if there were none. */
export type AnswersByFault = ReadonlyMap<string, Answers>;

export interface ComparedGuarantee {
  readonly name: string;
  readonly real: VerdictKind;
  /** Number of simulated runs that violate it. */
  readonly violated: number;
}

/** One scenario on a real store and on its model. */
export interface Comparison {
  readonly scenario: string;
  readonly description: string;
  /** The model, with its variant. */
  readonly system: string;
  /** Number of simulated runs. */
  readonly runs: number;
  readonly guarantees: readonly ComparedGuarantee[];
  readonly real: AnswersByFault;
  readonly simulated: AnswersByFault;
}

const NO_FAULT = 'no fault';
/** Maximum difference between two shares that count as equal, in percentage points. */
const ALIKE_POINTS = 15;

/** Counts the outcomes of sends by the faults at their invocation. */
export function countAnswers(histories: readonly History[]): AnswersByFault {
  const answers = new Map<string, { ok: number; fail: number; info: number }>();
  for (const history of histories) {
    const outcomes = new Map(history.of('send').map(({ invoke, outcome }) => [invoke.index, outcome]));
    const lasting: string[] = [];
    for (const { index, process, f } of history.operations) {
      if (process === 'nemesis') {
        if (f === 'heal') lasting.length = 0;
        if (f.startsWith('start-')) lasting.push(f.slice('start-'.length));
        if (f.startsWith('stop-') && lasting.includes(f.slice('stop-'.length)))
          lasting.splice(lasting.indexOf(f.slice('stop-'.length)), 1);
      }
      const outcome = outcomes.get(index);
      if (outcome === undefined) continue;
      const during = lasting.length === 0 ? NO_FAULT : listText([...new Set(lasting)].sort());
      const counted = answers.get(during) ?? { ok: 0, fail: 0, info: 0 };
      counted[outcome]++;
      answers.set(during, counted);
    }
  }
  return answers;
}

/** Differences between a model and the real store, one sentence each. */
export function differencesOf({ guarantees, runs, real, simulated }: Comparison): readonly string[] {
  const verdicts = guarantees.flatMap(({ name, real: verdict, violated }) => {
    if ((verdict === 'violated') === violated > 0) return [];
    return verdict === 'violated'
      ? [`${words(name)} is violated by the real store, but by the model in none of ${countOf(runs, 'run')}`]
      : [`${words(name)} is violated by the model in ${partOf(violated, runs, 'run')}, but not by the real store`];
  });
  const answers = [...real].flatMap(([during, there]) => {
    const here = simulated.get(during);
    if (here === undefined) return [];
    const [realShare, modelShare] = [there, here].map(({ ok, fail, info }) => (100 * ok) / (ok + fail + info));
    if (Math.abs(realShare! - modelShare!) < ALIKE_POINTS) return [];
    return [
      `during ${during}, the real store acknowledges ${realShare!.toFixed(0)} % of all sends, the model ${modelShare!.toFixed(0)} %`,
    ];
  });
  return [...verdicts, ...answers];
}

/** The page that shows a real store and its model side by side, as HTML. */
export function counterpartPage(store: string, comparison: Comparison): string {
  const { scenario, description, system, runs, guarantees, real, simulated } = comparison;
  const differences = differencesOf(comparison);
  return documentText(
    `${store} and its model under ${scenario} · capcheck`,
    <main id="content">
      <h1>
        {store} and its model under {scenario}
      </h1>
      <p class="lead">
        Scenario: {description}. It ran once against the real {store}, and with {countOf(runs, 'seed')} against the
        model {system}.
      </p>
      <section aria-labelledby="differences">
        <h2 id="differences">Differences</h2>
        {differences.length === 0 ? (
          <p>None: the model fails where the real store does, and is equally available.</p>
        ) : (
          <ul>
            {differences.map((difference) => (
              <li key={difference}>{difference}.</li>
            ))}
          </ul>
        )}
      </section>
      <section aria-labelledby="guarantees">
        <h2 id="guarantees">Guarantees</h2>
        <ScrollTable caption="Verdicts on the real store and on the model">
          <thead>
            <tr>
              <th scope="col">guarantee</th>
              <th scope="col">{store}</th>
              <th scope="col">model</th>
            </tr>
          </thead>
          <tbody>
            {guarantees.map(({ name, real: verdict, violated }) => (
              <tr key={name}>
                <th scope="row">{words(name)}</th>
                <td>
                  <VerdictMark verdict={verdict} />
                </td>
                <td>
                  <VerdictMark verdict={violated > 0 ? 'violated' : 'holds'} />{' '}
                  {violated > 0 && <span class="quiet">in {partOf(violated, runs, 'run')}</span>}
                </td>
              </tr>
            ))}
          </tbody>
        </ScrollTable>
      </section>
      <section aria-labelledby="answers">
        <h2 id="answers">Outcomes of sends</h2>
        <p class="quiet">
          Clients of the real store reach every server during a partition. Clients of the model are partitioned together
          with their local server.
        </p>
        <AnswersTable store={store} real={real} simulated={simulated} />
      </section>
    </main>,
  );
}

interface AnswersTableProps {
  readonly store: string;
  readonly real: AnswersByFault;
  readonly simulated: AnswersByFault;
}

function AnswersTable({ store, real, simulated }: AnswersTableProps): VNode {
  const rows = [...new Set([...real.keys(), ...simulated.keys()])].sort();
  return (
    <ScrollTable caption="Outcomes of sends, by the faults active at their invocation" class="numbers">
      <thead>
        <tr>
          <th scope="col" class="name">
            during
          </th>
          {[store, 'model'].flatMap((who) =>
            ['acknowledged', 'refused', 'unknown'].map((end) => (
              <th scope="col" key={`${who} ${end}`}>
                {who}: {end}
              </th>
            )),
          )}
        </tr>
      </thead>
      <tbody>
        {rows.map((during) => (
          <tr key={during}>
            <th scope="row">{during}</th>
            {[real, simulated].flatMap((answers, i) =>
              sharesOf(answers.get(during)).map((share, end) => <td key={`${i} ${end}`}>{share}</td>),
            )}
          </tr>
        ))}
      </tbody>
    </ScrollTable>
  );
}

function sharesOf({ ok, fail, info }: Answers = { ok: 0, fail: 0, info: 0 }): readonly string[] {
  return [ok, fail, info].map((count) => shareText(count, ok + fail + info));
}
