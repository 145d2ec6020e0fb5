import { withoutPrice } from '../../definition/systems/designs.ts';
import { crc32 } from '../../history/bytes.ts';
import { fileNameOf } from '../../history/text/plain-text.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { faultsName } from '../../search/plans/setting.ts';
import type { DesignComparison } from '../comparison/compare-designs.ts';

const SAFE = /^[a-z0-9][a-z0-9+-]*$/;
const LONGEST = 48;

/** File name of a system's page. */
export function systemPageName(system: string): string {
  return `system-${safePart(withoutPrice(system))}.html`;
}

/** File name of the page that compares designs, such as `designs-store-readquorum.html`. */
export function designsPageName({ system, designs }: DesignComparison): string {
  const settings = new Set(designs.flatMap(({ label }) => label.split(' ').map((one) => one.split('=')[0]!)));
  return comparisonPageName('designs', system, ...settings);
}

export function comparisonPageName(kind: 'designs' | 'experiment' | 'compared', ...names: readonly string[]): string {
  return `${kind}-${safePart(names.join('-').toLowerCase())}.html`;
}

export function isComparisonPage(path: string): boolean {
  return /^(designs|experiment|compared)-[^/]+$/.test(path);
}

/** Marks the page of a run in which a limitation excused requests. */
export const EXCUSED_SUFFIX = '.excused';

/** A failure report's file name, which is valid on all file systems and in links. */
export function casePageName(result: RunResult, suffix = ''): string {
  const { system, variant, outsideFaultModel, seed } = result;
  const faults = outsideFaultModel === null ? faultsName(result) : `outside-${outsideFaultModel}`;
  const parts = [system, ...(variant === null ? [] : [variant]), faults].map(safePart);
  return `case-${parts.join('-')}-${seed}${suffix}.html`;
}

/** The report file name for an external history, such as `history-store-queue-edn.html` for `store/queue.edn`. */
export function historyPageName(name: string): string {
  const plain = name.replace(/[./]+/g, '-').replace(/^-/, '');
  return `history-${safePart(plain)}.html`;
}

/**
 * Makes a name safe to use in a file name. A name that is too long or has unsafe characters is sanitized, and gets a
 * hash suffix to keep it unique.
 */
function safePart(name: string): string {
  if (SAFE.test(fileNameOf(name)) && name.length <= LONGEST) return fileNameOf(name);
  const plain = name.toLowerCase().replace(/[^a-z0-9]+/g, '-');
  const digest = crc32(new TextEncoder().encode(name)).toString(16).padStart(8, '0');
  return `${plain.slice(0, LONGEST).replace(/^-+|-+$/g, '') || 'x'}-${digest}`;
}
