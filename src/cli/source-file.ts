/** Whether an argument is the path of a JavaScript or TypeScript file. Names of systems contain no dots. */
export function isSourceFile(argument: string): boolean {
  return /\.[cm]?[jt]s$/.test(argument);
}
