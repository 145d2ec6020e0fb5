import { OTHER_CELLS, testCells } from '../helpers/table.ts';

// A model must exercise all of its many guarantees, and its runs are cheap.
testCells(OTHER_CELLS, (column) => (column === 'model' ? 60 : 4));
