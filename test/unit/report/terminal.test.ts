import pc from 'picocolors';
import { expect, test } from 'vitest';
import { paint } from '../../../src/report/reporters/text/paint.ts';
import { withoutCommands, withoutControls } from '../../../src/report/terminal.ts';

test('escapes characters that move the cursor, set colours or reverse text', () => {
  expect(withoutControls('a\u001b[2Jb\u009b31m\u007f\r\u202ec\n\td')).toBe(
    'a\\u001b[2Jb\\u009b31m\\u007f\\u000d\\u202ec\n\td',
  );
});

test('only what this process has painted gets a colour', () => {
  const green = pc.createColors(true).green('holds');
  expect(withoutControls(`${paint('green', 'holds')}, ${green}`)).toBe(`${green}, \\u001b[32mholds\\u001b[39m`);
});

test('escaping preserves the meaning of a JSON document', () => {
  const values = ['\u007f', '\u2028', '\u202e', '##[group]x', '::error::x'];
  const text = JSON.stringify(values, undefined, 2);
  expect(JSON.parse(withoutCommands(withoutControls(text)))).toEqual(values);
});

test('no line begins a workflow command, and addresses stay as they are', () => {
  expect(withoutCommands('a\n  ::error title=x::y\nsee [::1] ##[error]z')).toBe(
    'a\n  \\u003a:error title=x::y\nsee [::1] \\u0023#[error]z',
  );
});
