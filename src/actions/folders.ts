/** The directory of results without `--out`. */
export const DEFAULT_DIRECTORY = 'reports';

/** The folder in it for runs that are saved when they happen. */
export const RUNS_FOLDER = 'runs';

/** The folder in it for the attempts of `replay` and `shrink`, which are not part of a report. */
export const ATTEMPTS_FOLDER = 'attempts';

/** The folder in it for the pages of `replay`, which must not replace the shrunk cases of a report. */
export const REPLAYS_FOLDER = 'replays';
