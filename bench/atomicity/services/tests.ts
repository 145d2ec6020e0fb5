// Correct services with two instances each. The variable WITHOUT names a guard to remove, and OPERATIONS
// selects some operations, separated by commas.
import { defineTest, http, mariadb, node, type NodeDefinition, postgres, redis, workloads } from 'capcheck';

/** The arguments of each operation, by its caller. */
type Requests = Readonly<Record<string, (caller: number) => string>>;

const SHOP: Requests = {
  withdraw: (caller) => `amount=${30 + caller}`,
  transfer: (caller) => `amount=${60 + caller}`,
  book: (caller) => `first=${1 + caller}&last=${3 + caller}`,
  leave: (caller) => `id=${caller}`,
  review: (caller) => `author=ada&stars=${4 + caller}`,
  describe: (caller) => (caller === 0 ? 'colour=red' : 'size=large'),
  move: () => 'category=2',
  archive: () => 'category=2',
  order: () => 'request=third',
  pay: () => '',
  cancel: () => '',
  refund: () => '',
  invoice: (caller) => `customer=${caller}`,
};

const TICKETS: Requests = {
  spend: (caller) => `amount=${30 + caller}`,
  sell: (caller) => `owner=${caller}`,
  addToCart: (caller) => `item=${caller}`,
  follow: () => '',
  unfollow: () => '',
  reward: (caller) => `amount=${500 + caller}`,
};

/**
 * A `polling` worker also changes balances all the time. A `waiting` one uses LISTEN or BLPOP. A `locking` one takes the locks
 * of requests, with the same calls.
 */
function service(program: string, requests: Requests, db: NodeDefinition, DATABASE_URL = '') {
  const { WITHOUT = '', OPERATIONS = '' } = process.env;
  const selected = Object.entries(requests).filter(([name]) => OPERATIONS.split(',').includes(name));
  return (WORKER: 'none' | 'polling' | 'waiting' | 'locking') =>
    defineTest({
      nodes: { db, api: node(program, { count: 2, env: { DATABASE_URL, WORKER, WITHOUT } }) },
      setup: () => http.post('http://api1:3000/setup'),
      workload: workloads.atomic(
        Object.fromEntries(
          (selected.length > 0 ? selected : Object.entries(requests)).map(([name, argumentsOf]) => [
            name,
            ({ pick, caller }) => http.post(`http://${pick('api')}:3000/${name}?${argumentsOf(caller)}`),
          ]),
        ),
      ),
    });
}

const onPostgres = service('./shop.js', SHOP, postgres({ engine: 'server' }), 'postgres://postgres@db/shop');
const onMariadb = service('./shop.js', SHOP, mariadb(), 'mysql://root@db/test');
const onRedis = service('./tickets.js', TICKETS, redis());

export const postgresPlain = onPostgres('none');
export const postgresPolling = onPostgres('polling');
export const postgresWaiting = onPostgres('waiting');
export const postgresLocking = onPostgres('locking');
export const mariadbPlain = onMariadb('none');
export const mariadbPolling = onMariadb('polling');
export const redisPlain = onRedis('none');
export const redisPolling = onRedis('polling');
export const redisLocking = onRedis('locking');
export const redisWaiting = onRedis('waiting');
