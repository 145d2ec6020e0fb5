/** The test of the running command. The command line sets these fields, and clears them when it ends. */
interface PresentCommand {
  /** `--bin` and the arguments after `--` as the user typed them. Printed commands repeat them. */
  bin?: { readonly path: string; readonly args: readonly string[] } | undefined;
  /** The flags that change or define the test, word by word. Printed commands repeat them. */
  testFlags?: readonly string[] | undefined;
  /** Those flags and the hashes of all loaded programs, if there are any. They are part of the code version. */
  testIdentity?: string | undefined;
}

export const presentCommand: PresentCommand = {};
