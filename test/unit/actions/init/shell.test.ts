import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { commandsOf } from '../../../../src/actions/init/sources/shell.ts';

const ENV = { MODE: 'web', EMPTY: '' };
const ARGS = ['serve', 'a b'];

test
  .skipIf(process.platform === 'win32')
  .each([
    'run "${MODE:-x}" "${EMPTY:-y}" "${EMPTY-z}" ${NONE:-${MODE}s} ${MODE:+set} $EMPTY \'$MODE\'',
    'FLAGS="-a -b"; run $FLAGS "$FLAGS" \\\n last; : "${N:=4}"; run $N',
    'if [ "$MODE" = worker ]; then run 1; elif [ -z "$EMPTY" ]; then run 2; else run 3; fi',
    '[ "$MODE" != web ] && run 1 || run 2; run 3 && run 4 || run 5',
    'case "$1" in work) run 1;; web|serve) shift; run "$@";; *) run 3;; esac',
    'start() { run "$1" $#; }; start x; set -- y "$@"; run "$@"; exit 0; run never',
  ])('follows a script as sh does: %s', (script) => {
  const prelude = `run() { printf '<%s>' run "$@"; }\n`;
  const expected = execFileSync('/bin/sh', ['-c', prelude + script, 'sh', ...ARGS], { env: ENV, encoding: 'utf8' });
  const words = commandsOf(script, ARGS, ENV).flatMap(({ argv }) => argv);
  expect(words.map((word) => `<${word}>`).join('')).toBe(expected);
});

test('is not certain of the commands under a condition that it cannot evaluate', () => {
  const commands = commandsOf('if [ "$(id -u)" = 0 ]; then exec a; fi; [ -f x ] || b; c', [], {});
  expect(commands.map(({ isCertain }) => isCertain)).toEqual([false, false, true]);
});
