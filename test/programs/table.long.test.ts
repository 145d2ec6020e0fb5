import { OTHER_CELLS, testCells } from '../helpers/table.ts';

/** Where runs are cheap, they are also short, so it takes more of them to exercise every guarantee. */
const RUNS = { model: 60, node: 4, 'maelstrom-typescript': 20, 'maelstrom-python': 4, command: 4 };

testCells(OTHER_CELLS, (column) => RUNS[column]);
