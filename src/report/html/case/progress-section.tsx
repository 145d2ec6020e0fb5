import type { VNode } from 'preact';
import type { Progress } from '../../../checkers/progress/measure-progress.ts';
import { progressNotes, progressTables } from '../../../checkers/progress/progress-text.ts';
import { ScrollTable, Section } from '../document.tsx';

/** The outcomes of each kind of operation, and the recovery from each fault. */
export function ProgressSection({ progress }: { readonly progress: Progress }): VNode | null {
  if (progress.operations.length === 0) return null;
  return (
    <Section id="progress" title="Progress">
      {progressNotes(progress).map((note) => (
        <p key={note}>Note: {note}.</p>
      ))}
      {progressTables(progress).map(({ caption, rows: [header = [], ...rows] }) => (
        <ScrollTable key={caption} caption={caption}>
          <thead>
            <tr>
              {header.map((name) => (
                <th key={name} scope="col">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(([name, ...cells]) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                {cells.map((cell, column) => (
                  <td key={header[column + 1]}>{cell}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </ScrollTable>
      ))}
    </Section>
  );
}
