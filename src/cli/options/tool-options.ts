// The flags that only one or two of the smaller commands have.
import { parseCount } from './arguments.ts';
import { count, inGroup, type Table, text, toggle, value } from './option.ts';

const MAX_PORT = 65_535;
const MAX_DEVIATIONS = 4;
const MAX_RANGE_SEEDS = 100_000;

export interface ToolFlags {
  readonly port: number;
  readonly path: string;
  readonly compare: string;
  readonly doctor: boolean;
  readonly goOverlay: string;
  readonly updateBaseline: boolean;
  readonly maxFaults: number;
  readonly nodeBinary: string;
  readonly markdown: string;
  readonly ranges: number;
  readonly rangeSize: number;
  readonly sample: number;
  readonly clean: number;
  readonly blackBox: boolean;
  readonly cases: string;
}

export const TOOL_OPTIONS: Table<ToolFlags> = {
  port: count('--port <n>', 'the port on which the service listens; also passed to it as $PORT', MAX_PORT),
  path: text('--path <path>', 'a path to request; best one that uses the database'),
  compare: text('--compare <dir>', 'compare with the results in another directory, on the index page'),
  doctor: toggle('--doctor', 'list the variants, and show how to install missing prerequisites'),
  goOverlay: text(
    '--go-overlay <dir>',
    'write the overlay files that give a Go server an adjustable clock (`go build -overlay`), and print their path',
  ),
  ...inGroup('Test:', {
    updateBaseline: toggle('--update-baseline', "accept today's findings of an atomicity test, in a file beside it"),
  }),
  ...inGroup('Search:', {
    maxFaults: value(
      '--max-faults <n>',
      'with --exhaustive: maximum number of faults in a schedule (default: 2)',
      (flag, given) => (given === '0' ? 0 : parseCount(flag, given, MAX_DEVIATIONS)),
    ),
  }),
  nodeBinary: text(
    '--node-binary <path>',
    'Node executable for the second process (default: this one, then each of node20, node22 … on the PATH)',
  ),
  markdown: text('--markdown <file>', 'write the tables as a Markdown page'),
  ranges: count('--ranges <n>', 'number of seed ranges in which each variant must be detected', 1_000),
  rangeSize: count('--range-size <n>', 'number of seeds in a range', MAX_RANGE_SEEDS),
  sample: count('--sample <n>', 'number of seeds of each variant on which its detections are counted', MAX_RANGE_SEEDS),
  clean: count('--clean <n>', 'number of seeds for the correct system under each preset', MAX_RANGE_SEEDS),
  blackBox: toggle('--no-black-box', 'do not search a second time with the black-box guarantees alone'),
  cases: text('--cases <dir>', 'save every shrunk case in this directory, and replay each in a separate process'),
};
