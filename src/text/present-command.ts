/** The programs that the running command tests. The command line sets these fields, and clears them when it ends. */
interface PresentCommand {
  /** `--bin` and the arguments after `--` as the user typed them, and the flags of the test. Printed commands repeat them. */
  bin?: { readonly path: string; readonly args: readonly string[]; readonly testFlags: string } | undefined;
  /** The hashes and options of all loaded programs, which are part of the code version. */
  programs?: string | undefined;
}

export const presentCommand: PresentCommand = {};
