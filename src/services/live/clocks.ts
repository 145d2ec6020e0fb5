import { execFileSync } from 'node:child_process';
import { readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { attempt } from '../../support/attempt.ts';
import { compileClockLibrary } from '../support/compile-c.ts';
import { writeFiles } from '../support/folder-image.ts';

/** Environment variable with the path of a node's offset file, which clock-offset.c reads. */
const VARIABLE = 'CAPCHECK_CLOCK';

/**
 * Shifts each node's wall clock while its servers run. Works for programs that read the clock through the C library,
 * and for Go programs built with the overlay from `writeGoOverlay`.
 */
export class ClockOffsets {
  readonly #folder: string;

  /** @param folder a folder that all servers can read */
  constructor(folder: string, nodes: readonly string[]) {
    this.#folder = folder;
    compileClockLibrary('src/services/live/clock-offset.c', this.#shim);
    for (const node of nodes) writeFileSync(this.#fileOf(node), Buffer.alloc(8));
  }

  /** Environment variables for the servers of a node. */
  environmentOf(node: string): Readonly<Record<string, string>> {
    return { LD_PRELOAD: this.#shim, [VARIABLE]: this.#fileOf(node) };
  }

  /** Sets the offset of a node's clock; positive means ahead. */
  set(node: string, offsetMicros: number): void {
    const offset = Buffer.alloc(8);
    offset.writeBigInt64LE(BigInt(offsetMicros));
    writeFileSync(this.#fileOf(node), offset, { flag: 'r+' });
  }

  get #shim(): string {
    return join(this.#folder, 'clock.so');
  }

  #fileOf(node: string): string {
    return join(this.#folder, `${node}.clock`);
  }
}

/** The equivalent of clock-offset.c for Go programs, as an extra file in package `time`. */
const GO_SHIM = `package time

import (
	"syscall"
	"unsafe"
)

var clockOffsetMicros *int64

func init() {
	path, _ := syscall.Getenv("${VARIABLE}")
	file, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return
	}
	defer syscall.Close(file)
	if mapped, err := syscall.Mmap(file, 0, 8, syscall.PROT_READ, syscall.MAP_SHARED); err == nil {
		clockOffsetMicros = (*int64)(unsafe.Pointer(&mapped[0]))
	}
}

func shiftClock(seconds int64, nanos int32) (int64, int32) {
	if clockOffsetMicros == nil {
		return seconds, nanos
	}
	micros := *clockOffsetMicros
	seconds += micros / 1e6
	shifted := int64(nanos) + micros%1e6*1e3
	if shifted < 0 {
		return seconds - 1, int32(shifted + 1e9)
	}
	return seconds + shifted/1e9, int32(shifted % 1e9)
}
`;

const GO_NOW = /^func Now\(\) Time \{\n\tsec, nsec, mono := \w+\(\)\n/m;

/**
 * Writes the overlay for `go build -overlay` that makes a program's clock adjustable: a copy of Go's source with one
 * extra line in `time.Now`.
 *
 * @returns the path to pass to `-overlay`
 * @throws Error if Go is missing, or this version implements `time.Now` differently
 */
export function writeGoOverlay(folder: string): string {
  const root = execFileSync('go', ['env', 'GOROOT'], { encoding: 'utf8' }).trim();
  const original = join(root, 'src', 'time', 'time.go');
  const source = readFileSync(original, 'utf8');
  const changed = source.replace(GO_NOW, (beginning) => `${beginning}\tsec, nsec = shiftClock(sec, nsec)\n`);
  if (changed === source) throw new Error(`cannot patch time.Now in ${original}: unexpected source`);
  const files = { 'time.go': changed, 'capcheck_clock.go': GO_SHIM };
  writeFiles(folder, files);
  const replace = Object.keys(files).map((name) => [join(root, 'src', 'time', name), resolve(folder, name)]);
  const overlay = resolve(folder, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replace) }));
  return overlay;
}

const DYNAMIC_LOADER = /\/ld[^/\n]*\.so/;

/**
 * Explains why the clock of one of the processes cannot be shifted, or returns undefined if every clock can. It
 * inspects the running processes, because a host's command may be just a wrapper script.
 */
export function whyClockIsFixed(pids: readonly number[]): string | undefined {
  const pidOf = new Map(pids.map((pid) => [attempt(() => readlinkSync(`/proc/${pid}/exe`)), pid]));
  for (const [program, pid] of pidOf) {
    const [content, maps] = ['exe', 'maps'].map((name) => attempt(() => readFileSync(`/proc/${pid}/${name}`)));
    if (program === undefined || !content || !maps?.length || content.includes(VARIABLE)) continue;
    if (content.includes('\xff Go buildinf:', 0, 'latin1'))
      return `${program} is written in Go; build it with --go-overlay`;
    if (!DYNAMIC_LOADER.test(maps.toString())) return `${program} is linked statically`;
  }
  return undefined;
}
