import { formatEdnHistory } from '../../../history/formats/edn/format-edn.ts';
import type { History } from '../../../history/history.ts';
import { formatOperation, parseJson } from '../../../history/json/exact-json.ts';
import { caseText, chromeTrace, shivizLog } from '../exports.ts';
import { type PageData, type PageSubject, unpackSubject } from '../page-data.ts';
import { element, elementById } from './dom.ts';
import { PageState } from './page-state.ts';
import { startPanels } from './panels.tsx';
import { startRowFilter } from './row-filter.ts';
import { startSequence } from './sequence.tsx';
import { startTimeline } from './timeline.tsx';

const OPERATION_LINK = /^#(?:op|near)-(\d+)$/;

async function start(): Promise<void> {
  addCopyButtons();
  openFoldsOnDemand();
  const rowFilter = document.getElementById('row-filter-place');
  if (rowFilter !== null) startRowFilter(rowFilter);
  const packed = document.getElementById('run-data')?.textContent ?? null;
  if (packed === null) return;
  const state = new PageState(await loadSubject(packed));
  const { sequence } = state.subject.checked;
  if (sequence !== undefined) startSequence(sequence);
  startTimeline(state);
  startPanels(state);
  // A download of an excerpt could be mistaken for the history.
  if (!state.subject.isExcerpt) startDownloads(elementById('downloads-place'), state);
  followLinks(state);
  document.documentElement.classList.add('ready');
}

function reveal(hash: string): void {
  const fold = document.getElementById(hash.slice(1))?.closest<HTMLDetailsElement>('.fold');
  if (fold) fold.open = true;
}

/** Opens the folded section that a link leads to, and all of them for printing. */
function openFoldsOnDemand(): void {
  document.addEventListener('click', ({ target }) => {
    if (target instanceof Element) reveal(target.closest('a[href^="#"]')?.getAttribute('href') ?? '');
  });
  addEventListener('beforeprint', () => {
    for (const fold of document.querySelectorAll<HTMLDetailsElement>('.fold')) fold.open = true;
  });
  reveal(location.hash);
}

/** Pins an operation, and shows it in the timeline, when a link to it is clicked. */
function followLinks(state: PageState): void {
  const follow = (): void => {
    const index = OPERATION_LINK.exec(location.hash)?.[1];
    if (index === undefined) return;
    reveal('#timeline');
    state.pinAndShow(Number(index));
    // The browser is about to scroll to the link's target, which is for readers without JavaScript.
    requestAnimationFrame(() => {
      elementById('timeline').scrollIntoView();
      // The keys work only where the focus is.
      elementById('timeline-place').querySelector<HTMLElement>('.timeline')!.focus({ preventScroll: true });
    });
  };
  addEventListener('hashchange', follow);
  document.addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a[href^="#"]') : null;
    if (link !== null && link.getAttribute('href') === location.hash) follow();
  });
  follow();
}

start().catch((error: unknown) => {
  const place = document.getElementById('tools-place');
  if (place !== null) place.textContent = `Could not make the page interactive: ${String(error)}`;
  throw error;
});

/** Unpacks the data of the run, which is part of the page. */
async function loadSubject(packed: string): Promise<PageSubject> {
  const text = atob(packed);
  // A loop, since `Uint8Array.from` with a function is ten times slower, which is noticeable for large runs.
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = text.charCodeAt(at);
  const inflated = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw'));
  return unpackSubject(parseJson(await new Response(inflated).text()) as PageData);
}

const SHOWN_MILLIS = 1600;

/** Adds a copy button to each command. If copying is not allowed, the button selects the text. */
function addCopyButtons(): void {
  for (const code of document.querySelectorAll<HTMLElement>('.reproduce code')) {
    const status = element('span', { class: 'copy-status', attributes: { role: 'status' } });
    const copy = element('button', { class: 'copy', attributes: { type: 'button' } }, 'Copy');
    copy.addEventListener('click', () => {
      copyText(code).then(
        () => showStatus(status, 'Copied'),
        () => showStatus(status, 'Selected; press Ctrl+C to copy'),
      );
    });
    code.after(copy, status);
  }
}

async function copyText(code: HTMLElement): Promise<void> {
  const text = code.textContent ?? '';
  try {
    await navigator.clipboard.writeText(text);
  } catch (error) {
    getSelection()?.selectAllChildren(code);
    throw error;
  }
}

function showStatus(place: HTMLElement, text: string): void {
  place.textContent = text;
  setTimeout(() => (place.textContent = ''), SHOWN_MILLIS);
}

interface Download {
  readonly name: string;
  readonly what: string;
  readonly type: string;
  /** Undefined if the page doesn't have this data. */
  text(state: PageState): (() => string) | undefined;
}

const DOWNLOADS: readonly Download[] = [
  {
    name: 'history.jsonl',
    what: 'one operation per line',
    type: 'application/jsonl',
    text: (state) => () => lines(historyOf(state).operations.map(formatOperation)),
  },
  {
    name: 'history.edn',
    what: 'for Elle and Knossos',
    type: 'application/edn',
    text: (state) => () => lines([...formatEdnHistory(historyOf(state))]),
  },
  {
    name: 'case.json',
    what: 'for capcheck replay',
    type: 'application/json',
    text: ({ view: { failure } }) => failure && (() => caseText(failure)),
  },
  {
    name: 'messages.shiviz.log',
    what: 'for ShiViz',
    type: 'text/plain',
    text: ({ view: { trace } }) => trace && (() => shivizLog(trace)),
  },
  {
    name: 'trace.json',
    what: 'for Perfetto or chrome://tracing',
    type: 'application/json',
    text:
      ({ view }) =>
      () =>
        chromeTrace(view),
  },
];

/** Buttons that save the page's data in formats of other tools. */
export function startDownloads(host: HTMLElement, state: PageState): void {
  for (const { name, what, type, text } of DOWNLOADS) {
    const write = text(state);
    if (write === undefined) continue;
    const onClick = (): void => save(name, type, write());
    const saveButton = element('button', { attributes: { type: 'button' }, onClick }, name);
    host.append(element('li', {}, saveButton, element('span', { class: 'quiet' }, ` ${what}`)));
  }
}

/** The recorded history. The page may show adjusted times. */
function historyOf({ subject: { checked } }: PageState): History {
  return 'run' in checked ? checked.run.history : checked.history;
}

function save(name: string, type: string, text: string): void {
  const address = URL.createObjectURL(new Blob([text], { type }));
  const link = element('a', { attributes: { href: address, download: `${prefix()}${name}` } });
  link.click();
  URL.revokeObjectURL(address);
}

/** Prefix of downloads: the page's name, so that files of several cases differ. Empty if the page is not a file. */
function prefix(): string {
  return /([^/]+\.)html$/.exec(location.pathname)?.[1] ?? '';
}

function lines(texts: readonly string[]): string {
  return texts.map((text) => `${text}\n`).join('');
}
