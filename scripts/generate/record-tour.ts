import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { wrapLine } from '../../src/report/reporters/text/table.ts';

// Writes docs/images/tour.svg: a recording of what `npm start` prints, with the real time of each line in the margin. Needs a build.

const IMAGE = fileURLToPath(new URL('../../docs/images/tour.svg', import.meta.url));
const MAIN = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));
const COLUMNS = 116;
const [LINE_HEIGHT, LETTER_WIDTH, MARGIN] = [17, 7.25, 16];
/** Pauses in the recording are capped at this length. */
const LONGEST_PAUSE_SECONDS = 1.5;

interface Line {
  readonly text: string;
  readonly seconds: number;
}

/** Runs the tour in an empty directory, and records the time of each line. */
function record(): Promise<readonly Line[]> {
  const cwd = mkdtempSync(join(tmpdir(), 'capcheck-'));
  const child = spawn(process.execPath, [MAIN, 'tour'], { cwd, env: { ...process.env, NO_COLOR: '1' } });
  const begun = performance.now();
  const lines: Line[] = [];
  let rest = '';
  child.stdout.on('data', (chunk: Buffer) => {
    const seconds = (performance.now() - begun) / 1000;
    const [last = '', ...whole] = (rest + chunk.toString()).split('\n').reverse();
    rest = last;
    lines.push(...whole.reverse().map((text) => ({ text, seconds })));
  });
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => {
      rmSync(cwd, { recursive: true, force: true });
      if (code === 0) resolve(lines);
      else reject(new Error(`capcheck tour exited with ${String(code)}`));
    });
  });
}

/** Wraps a long line between words, with a hanging indent. */
function wrap({ text, seconds }: Line): readonly Line[] {
  const indent = text.length - text.trimStart().length;
  return wrapLine(text, COLUMNS, indent + 2).map((part) => ({ text: part, seconds }));
}

function escape(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}

function draw(lines: readonly Line[]): string {
  const width = Math.ceil((COLUMNS + 8) * LETTER_WIDTH + 2 * MARGIN);
  const height = lines.length * LINE_HEIGHT + 2 * MARGIN;
  let delay = 0;
  let before = 0;
  const rows = lines.map(({ text, seconds }, i) => {
    const isLater = seconds - before > 0.5;
    delay += Math.min(seconds - before, LONGEST_PAUSE_SECONDS);
    before = seconds;
    const y = MARGIN + (i + 0.8) * LINE_HEIGHT;
    const clock = isLater ? `<text class="clock" x="${width - MARGIN}" y="${y}">${Math.round(seconds)} s</text>` : '';
    return `<g style="animation-delay:${delay.toFixed(2)}s"><text x="${MARGIN}" y="${y}">${escape(text)}</text>${clock}</g>`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}">
<style>
text { font: 12px ui-monospace, Menlo, Consolas, monospace; fill: #e6e6e0; white-space: pre }
.clock { fill: #8f8f86; text-anchor: end }
g { animation: appear 0.01s backwards }
@keyframes appear { from { opacity: 0 } }
@media (prefers-reduced-motion) { g { animation: none } }
</style>
<rect width="100%" height="100%" rx="8" fill="#1d1f21"/>
${rows.join('\n')}
</svg>
`;
}

const lines = await record();
writeFileSync(IMAGE, draw([{ text: '$ npm start', seconds: 0 }, ...lines].flatMap(wrap)));
