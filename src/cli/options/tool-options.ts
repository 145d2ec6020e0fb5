// The flags that only one or two of the smaller commands have.
import { UsageError } from '../../support/errors.ts';
import { inGroup, integerOption, repeated, text, toggle, value } from './option.ts';

const MAX_PORT = 65_535;
const MAX_RANGE_SEEDS = 100_000;

export const TOOL_OPTIONS = {
  start: text('--start <command>', 'the command line that starts the service'),
  port: integerOption('--port <n>', 'the port on which the service listens; also passed to it as $PORT', MAX_PORT),
  stores: repeated(
    text('--stores <names>', 'a comma-separated list of postgres, mariadb, mongodb, redis, nats and kafka; or none'),
  ),
  path: value('--path <path>', 'a GET route that returns 2xx, ideally after querying the stores', (flag, given) => {
    if (!given.startsWith('/')) throw new UsageError(`${flag} must begin with a slash, as in /health; got "${given}".`);
    return given;
  }),
  schema: text('--schema <path>', 'an SQL file, or a folder of SQL migrations, that creates the tables'),
  migrate: repeated(text('--migrate <command>', 'a command line to run before the first start; can be repeated')),
  compare: text('--compare <dir>', 'add a comparison with the results in this directory to the overview'),
  doctor: toggle('--doctor', 'list the variants, and show how to install missing prerequisites'),
  goOverlay: text(
    '--go-overlay <dir>',
    'write the overlay files that give a Go server an adjustable clock (`go build -overlay`), and print their path',
  ),
  ...inGroup('Atomicity tests:', {
    updateBaseline: toggle(
      '--update-baseline',
      "accept an atomicity test's current findings, and save them in a baseline file next to the test",
    ),
  }),
  nodeBinary: text(
    '--node-binary <path>',
    'Node executable for the second process (default: this one, then each of node26, node27 … on the PATH)',
  ),
  markdown: text('--markdown <file>', 'write the tables as a Markdown page'),
  ranges: integerOption('--ranges <n>', 'number of seed ranges in which each variant must be detected', 1_000),
  rangeSize: integerOption('--range-size <n>', 'number of seeds in a range', MAX_RANGE_SEEDS),
  sample: integerOption(
    '--sample <n>',
    "number of seeds used to measure each variant's detection rate",
    MAX_RANGE_SEEDS,
  ),
  clean: integerOption('--clean <n>', 'number of seeds for the correct system under each preset', MAX_RANGE_SEEDS),
  blackBox: toggle('--no-black-box', 'skip the second search, which uses only black-box guarantees'),
  cases: text('--cases <dir>', 'save every shrunk case in this directory, and replay each in a separate process'),
};
