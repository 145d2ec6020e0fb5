import { readFileSync } from 'node:fs';
import type { VerdictKind } from '../../../src/checkers/core/verdict.ts';
import { linearizable } from '../../../src/checkers/linearizability/linearizable.ts';
import type { SpecName } from '../../../src/checkers/linearizability/specs/catalogue.ts';
import type { History } from '../../../src/history/history.ts';
import { readHistory } from '../../../src/history/read.ts';
import { findCorpus } from '../corpora.ts';
import { monitorAll } from '../online.ts';

/** A history of Knossos's or Porcupine's corpus. */
export interface LabelledHistory {
  readonly file: string;
  readonly spec: SpecName | 'string-kv-append';
  readonly initial?: unknown;
  readonly linearizable: boolean;
}

/** The histories of both corpora, as far as they are present. */
export function labelledHistories(): readonly LabelledHistory[] {
  return ['knossos', 'porcupine'].flatMap((name) => {
    const { path, missing } = findCorpus(name);
    if (missing !== undefined) return [];
    const { histories } = JSON.parse(readFileSync(`${path}/manifest.json`, 'utf8')) as { histories: LabelledHistory[] };
    return histories.map((history) => ({ ...history, file: `${path}/${history.file}` }));
  });
}

/** The verdict of an online check that releases operations early, and the one that the label implies. */
export async function checkLabelledOnline(
  labelled: LabelledHistory,
): Promise<{ readonly found: VerdictKind; readonly expected: VerdictKind }> {
  const history = await readHistory(labelled.file);
  const spec = labelled.spec === 'string-kv-append' ? 'key-value' : labelled.spec;
  const initial = spec === 'multi-register' ? { x: 0, y: 0 } : labelled.initial;
  const { verdict } = monitorAll(linearizable({ spec, initial }), history.operations, { window: 16, checkEvery: 100 });
  return { found: verdict.verdict, expected: expectedVerdict(history, labelled.linearizable, false) };
}

/**
 * Other checkers call a history linearizable even if nothing succeeded, or one kind of operation was always refused.
 *
 * @param checksRefusals whether the check sees the whole history, and so finds that each `cas` was rightly refused
 */
export function expectedVerdict({ invocations }: History, isLinearizable: boolean, checksRefusals = true): VerdictKind {
  if (!isLinearizable) return 'violated';
  const kindsWith = (wanted: string) =>
    invocations.flatMap(({ invoke, outcome }) => (outcome === wanted ? invoke.f : []));
  const succeeded = new Set(kindsWith('ok'));
  return succeeded.size > 0 && kindsWith('fail').every((f) => succeeded.has(f) || (checksRefusals && f === 'cas'))
    ? 'holds'
    : 'vacuous';
}
