const userFiles = new Set<string>();

/** The folder of the reference systems, as it appears in stack traces with source maps. */
const MODELS = ['/src/models/', '\\src\\models\\'];

/** Records the absolute path of a module that the user has named. */
export function addUserFile(path: string): void {
  userFiles.add(path);
}

/** An extra message line with the location at which the user's module threw; empty if it was thrown elsewhere. */
export function placeInUserCode(error: unknown): string {
  return firstFrameIn(error, [...userFiles]);
}

/** Like `placeInUserCode`, for an error of any model: the user's or a reference system. */
export function placeInModel(error: unknown): string {
  return firstFrameIn(error, [...userFiles, ...MODELS]);
}

function firstFrameIn(error: unknown, paths: readonly string[]): string {
  const frames = error instanceof Error ? (error.stack ?? '').replace(error.message, '').split('\n') : [];
  const frame = frames.find((line) => paths.some((path) => line.includes(path)));
  return frame === undefined ? '' : `\n  ${frame.trim()}`;
}
