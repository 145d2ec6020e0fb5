import { MAIN_STORE_CASES } from '../helpers/live/store-cases.ts';
import { testStores } from '../helpers/live/test-stores.ts';

testStores(MAIN_STORE_CASES);
