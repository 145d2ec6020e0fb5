import { stringifyJson } from '../../src/history/json/exact-json.ts';
import type { PageContent } from '../../src/report/html/case/case-page.tsx';
import { type PageAssets, renderDocument } from '../../src/report/html/document.tsx';

/** Defined by `bundle.ts`. */
declare const PAGE_ASSETS: PageAssets;

/** The same page as the command writes. */
export async function htmlOf({ title, body, data }: PageContent): Promise<string> {
  if (data === undefined) return renderDocument(PAGE_ASSETS, title, body);
  const deflated = new Blob([stringifyJson(data)]).stream().pipeThrough(new CompressionStream('deflate-raw'));
  const bytes = new Uint8Array(await new Response(deflated).arrayBuffer());
  return renderDocument(
    PAGE_ASSETS,
    title,
    body,
    btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')),
  );
}
