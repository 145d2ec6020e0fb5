import type { VNode } from 'preact';
import { describeSync, type LostChanges, lostChangesOf } from '../../../history/lost-changes.ts';
import { millisText, printable } from '../../../history/text/plain-text.ts';
import { adviseOnFileSystem } from '../../../search/shrink/shrunk-from.ts';
import { ScrollTable, Section } from '../document.tsx';
import type { CaseView } from './case-view.ts';

const MAX_ROWS = 30;

/** Lists the file changes discarded by power losses and failed syncs, and the syncs that would have saved them. */
export function LostChangesSection({ view }: { readonly view: CaseView }): VNode | null {
  const shrunk = view.failure?.shrunk;
  const decisive = new Set(shrunk?.decisive);
  const all = lostChangesOf(view.history).toSorted((a, b) => Number(decisive.has(b.id)) - Number(decisive.has(a.id)));
  if (all.length === 0) return null;
  const omitted = all.length > MAX_ROWS ? `: the first ${MAX_ROWS} of ${all.length}; see the history for the rest` : '';
  return (
    <Section id="lost-writes" title="Lost writes">
      {decisive.size > 0 && <p>The failure disappears if any change marked as decisive survives.</p>}
      {adviseOnFileSystem(shrunk).map((advice) => (
        <p key={advice}>{advice}</p>
      ))}
      <ScrollTable caption={`File changes that were not durable${omitted}`}>
        <thead>
          <tr>
            {['time (ms)', 'host', 'file or folder', 'lost', 'why'].map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {all.slice(0, MAX_ROWS).map((lost, i) => (
            <tr key={i}>
              <td class="number">{millisText(lost.nanos)}</td>
              <td>{lost.host}</td>
              <td>
                <code>{printable(lost.path)}</code>
              </td>
              <td>
                <Changes lost={lost} isDecisive={decisive.has(lost.id)} />
              </td>
              <td>{describeSync(lost)}</td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </Section>
  );
}

function Changes({ lost, isDecisive }: { readonly lost: LostChanges; readonly isDecisive: boolean }): VNode {
  const [first, ...others] = lost.changes.map((change) => printable(change));
  const unlisted = lost.count - lost.changes.length;
  return (
    <>
      {isDecisive ? <strong>decisive: {first}</strong> : first}
      {[...others, ...(unlisted > 0 ? [`${unlisted} more`] : [])].map((text) => `; ${text}`)}
    </>
  );
}
