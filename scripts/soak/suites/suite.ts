export interface Result {
  readonly state: 'pass' | 'fail' | 'skip';
  /** Why the test did not pass. The last line is its summary. */
  readonly details: string;
}

/** By the name of the test. */
export type Results = ReadonlyMap<string, Result>;

/** Tests that run together, such as those of one file or package. */
export interface TestModule {
  /** Changes whenever the native results may change. */
  readonly version: string;
  runNatively(): Promise<Results>;
  /** Runs at least these tests. One that is missing in the results has failed. */
  runSimulated(tests: readonly string[]): Promise<Results>;
}

/** Another project's tests, which are read from its installation. */
export interface Suite {
  readonly name: string;
  readonly modules: readonly string[];
  /**
   * @param folder the installation, if the user has named one
   * @throws Error that says how to install the suite, if it is missing
   */
  open(module: string, folder: string | undefined): TestModule;
}
