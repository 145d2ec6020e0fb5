import { inflateRawSync } from 'node:zlib';
import { parseJson } from '../../../src/history/json/exact-json.ts';
import type { FailureCase, Measured, SystemFacts } from '../../../src/report/html/report-view.ts';
import { linkCases, type Page, renderPages } from '../../../src/report/html/write-report.ts';
import type { RunResult } from '../../../src/search/plans/run-result.ts';

/** The pages that `writeReport` writes into an empty folder. */
export function renderReport(
  systems: readonly SystemFacts[],
  results: readonly RunResult[],
  failures: readonly FailureCase[],
  measured: Measured = {},
): readonly Page[] {
  return renderPages(systems, results, linkCases(systems, failures), measured, () => undefined);
}

/** The data that a page carries for its script. */
export function decompress(text: string): unknown {
  return parseJson(inflateRawSync(Buffer.from(text, 'base64')).toString('utf8'));
}
