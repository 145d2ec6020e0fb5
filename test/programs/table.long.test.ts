import { OTHER_CELLS, testCells } from '../helpers/table.ts';

testCells(OTHER_CELLS, '1..4');
