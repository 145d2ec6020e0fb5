import { spawnSync } from 'node:child_process';
import { basename, extname } from 'node:path';
import { findProgram } from '../../../support/find-program.ts';
import { isExecutable } from '../../../support/probe-file.ts';
import { shellWord } from '../../../support/shell-words.ts';
import { ProgramFailure, type ProgramSpec } from '../../hosts/engine.ts';
import { isTypeScript } from '../../support/modules/project.ts';
import { nodeArgv } from '../../support/processes.ts';

const IS_WINDOWS = process.platform === 'win32';

/** The interpreter for each file extension, used if a file has no `#!` line. */
const INTERPRETERS: Readonly<Record<string, readonly string[]>> = {
  '.py': [IS_WINDOWS ? 'python' : 'python3'],
  '.js': [process.execPath],
  '.mjs': [process.execPath],
  '.cjs': [process.execPath],
  '.rb': ['ruby'],
  '.sh': ['sh'],
  '.jar': ['java', '-jar'],
};

/** Advice for source files that must be compiled before they can run. */
const BUILD_ADVICE: Readonly<Record<string, string>> = {
  '.rs': 'Build it with cargo or rustc, and pass the executable',
  '.java': 'Build it, and pass the .jar file or a script that starts it',
  '.c': 'Compile it, and pass the executable',
};

/** The command in a file's `#!` line. `env NAME` is reduced to `NAME`, so that a missing interpreter is noticed. */
function shebangOf(content: Buffer): readonly string[] | undefined {
  const words = /^#![ \t]*([/\w].*)/
    .exec(content.toString('utf8', 0, 256))?.[1]!
    .trim()
    .split(/\s+/);
  return words !== undefined && basename(words[0]!) === 'env' && /^\w[\w.-]*$/.test(words[1] ?? '')
    ? words.slice(1)
    : words;
}

const isPython = (path: string): boolean => /^python[\d.]*$/.test(basename(path));

/**
 * Finds the real Python executable behind a launcher such as pyenv's. Launchers are slower to start than Python itself,
 * and choose the version from the working directory, which for a node is a temporary folder.
 */
function skipPythonLauncher(interpreter: string): string {
  if (!isPython(interpreter)) return interpreter;
  const { status, stdout } = spawnSync(interpreter, ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' });
  return status === 0 && isExecutable(stdout.trim()) ? stdout.trim() : interpreter;
}

/**
 * The executable and the arguments that run a file. A script needs no execute permission: its interpreter follows from
 * its `#!` line, or else from its extension.
 *
 * @throws ProgramFailure if the file cannot be run, or its interpreter is not installed
 */
export function resolveCommand({ path, args }: ProgramSpec, content: Buffer): ProgramSpec {
  if (isPython(path) && isExecutable(path)) return { path: skipPythonLauncher(path), args };
  const byExtension = isTypeScript(path) ? nodeArgv(path).slice(0, -1) : INTERPRETERS[extname(path)];
  const [name, ...options] = (IS_WINDOWS ? byExtension : undefined) ?? shebangOf(content) ?? byExtension ?? [];
  if (name !== undefined) {
    const interpreter = findProgram(name, process.env['PATH']);
    if (interpreter === undefined)
      throw new ProgramFailure(
        `${path} needs ${name}, which is not installed. Install it, or choose another interpreter with a shebang line such as "#!/usr/bin/env python3".`,
      );
    return { path: skipPythonLauncher(interpreter), args: [...options, path, ...args] };
  }
  const advice = BUILD_ADVICE[extname(path)];
  if (advice !== undefined) throw new ProgramFailure(`${path} is a source file. ${advice}.`);
  if (!IS_WINDOWS && !content.subarray(0, 256).includes(0))
    throw new ProgramFailure(
      `${path} is a text file without an interpreter. Add a first line such as "#!/bin/sh" or "#!/usr/bin/env python3".`,
    );
  if (!isExecutable(path)) throw new ProgramFailure(`${path} is not executable. Run: chmod +x ${shellWord(path)}`);
  return { path, args };
}
