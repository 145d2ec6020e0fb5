/** Numbers of colours in a terminal's escape sequences. */
const CODES = { red: 31, green: 32, yellow: 33 } as const;

/** Random per process and never printed, so that text from a file or an argument cannot forge a colour mark. */
const SEAL = String(Math.floor(Math.random() * Number.MAX_SAFE_INTEGER));

const PAINTED = new RegExp(`\u001b\\[${SEAL};(\\d+)m([a-z]+)\u001b\\[${SEAL}m`);

/** Marks a lowercase word to be coloured. Text with such marks must go through `renderPaint`. */
export function paint(colour: keyof typeof CODES, word: string): string {
  return `\u001b[${SEAL};${CODES[colour]}m${word}\u001b[${SEAL}m`;
}

/** Converts the markers added by `paint` to terminal escape sequences, and passes all other text through `escape`. */
export function renderPaint(text: string, escape: (text: string) => string): string {
  // `split` yields text, colour, word, text and so on.
  const parts = text.split(PAINTED);
  return parts
    .map((part, i) => (i % 3 === 0 ? escape(part) : i % 3 === 1 ? `\u001b[${part}m` : `${part}\u001b[39m`))
    .join('');
}
