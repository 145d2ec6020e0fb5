import type { VNode } from 'preact';
import type { Plan } from '../../definition/plan.ts';
import type { Exaggeration } from '../../definition/systems/system.ts';
import { ScrollTable, Section, TableHead } from './document.tsx';
import type { FailureCase, SystemFacts } from './report-view.ts';

/**
 * Returns the settings that a model exaggerates to make rare events frequent. If `plan` is given, omits settings that
 * don't apply to it.
 */
export function exaggerationsOf(system: SystemFacts | undefined, plan?: Plan): readonly Exaggeration[] {
  return (system?.original?.exaggerations ?? []).filter((one) => plan === undefined || one.appliesTo?.(plan) !== false);
}

interface NeededProps {
  readonly failure: FailureCase;
  readonly system: SystemFacts | undefined;
}

/** Names the exaggerations that a failure needs: those that shrinking has tried to turn off, without success. */
export function NeededExaggerations({ failure: { run, shrunk }, system }: NeededProps): VNode | null {
  const needed = exaggerationsOf(system, run.plan).filter((one) => 'appliesTo' in one && 'without' in one);
  if (shrunk?.end !== 'minimal') return null;
  return (
    <>
      {needed.map(({ setting, value, real }) => (
        <p key={setting} class="quiet">
          This case depends on an <a href="#exaggerations">exaggerated setting</a>: {setting}. In the model: {value}.
          {real !== undefined && ` In reality: ${real}.`}
        </p>
      ))}
    </>
  );
}

export function Exaggerations({ rows }: { readonly rows: readonly Exaggeration[] }): VNode | null {
  if (rows.length === 0) return null;
  return (
    <Section id="exaggerations" title="Exaggerated settings">
      <p class="quiet">
        A run has few servers, clients and keys, short timeouts, and far more faults than production. The frequency of
        an anomaly here says nothing about the real system.
      </p>
      <ScrollTable caption="Settings that make rare events frequent" class="stacked">
        <TableHead titles={['setting', 'in the model', 'in reality', 'why']} />
        <tbody>
          {rows.map(({ setting, value, real, reason }) => (
            <tr key={setting}>
              <th scope="row">{setting}</th>
              <td data-label="in the model">{value}</td>
              <td data-label="in reality">{real ?? <span class="quiet">not known</span>}</td>
              <td>{reason}</td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </Section>
  );
}
