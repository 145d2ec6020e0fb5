import { describe } from 'vitest';
import { testRedisVerdicts } from '../helpers/stores/redis-verdicts.ts';

describe('with the embedded Redis', () => {
  testRedisVerdicts('embedded');
});
