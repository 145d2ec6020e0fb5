import { MAIN_CELLS, testCells } from '../helpers/table.ts';

testCells(MAIN_CELLS, '1', ['--operations', '60']);
