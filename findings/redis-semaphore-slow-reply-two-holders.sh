#!/usr/bin/env bash
# redis-semaphore 5.8.0 with ioredis 5.11.1 (npm) and Redis 7.
#
# Seen:     with a lock timeout of 4 s, one reply that takes 1.6 s gives a mutex two holders. Both see `isAcquired`, and
#           the first has had no call of `onLockLost`. No process pauses, and no connection breaks.
# Expected: a delay well below the lock timeout is harmless, since the holder refreshes its lock. But Redis counts the
#           timeout from the request, and the holder starts its refresh timer, 80 % of the timeout, at the reply. So any
#           delay above a fifth of the timeout lets the lock expire before its first refresh.
# Matters:  the safety margin of the default lock of 10 s is 2 s, which a few TCP retransmissions use up. A shorter
#           `refreshInterval` widens it.
set -euo pipefail
for tool in npm redis-server redis-cli; do
  command -v $tool > /dev/null || { echo "This finding needs $tool." >&2; exit 2; }
done
dir=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null; wait; rm -rf "$dir"' EXIT
cd "$dir"
echo '{ "private": true, "type": "module" }' > package.json
npm install --silent --no-audit --no-fund redis-semaphore@5.8.0 ioredis@5.11.1
redis-server --port 0 --unixsocket "$dir/redis" --save '' --dir "$dir" > redis.log &
until redis-cli -s redis ping > ping 2>&1; do sleep 0.1; done

cat > run.js << 'EOF'
import { connect, createServer } from 'node:net';
import Redis from 'ioredis';
import { Mutex } from 'redis-semaphore';

/** Passes everything on, but holds one reply back when asked to. */
let delayMillis = 0;
const link = createServer((client) => {
  const server = connect('redis');
  client.pipe(server);
  server.on('data', (data) => {
    setTimeout(() => client.write(data), delayMillis);
    delayMillis = 0;
  });
});
await new Promise((resolve) => link.listen('link', resolve));
const [slow, direct] = [new Redis({ path: 'link' }), new Redis({ path: 'redis' })];
await slow.ping();

async function holders(key, options) {
  let isLost = false;
  const first = new Mutex(slow, key, { lockTimeout: 4000, onLockLost: () => (isLost = true), ...options });
  const second = new Mutex(direct, key, { lockTimeout: 4000, acquireTimeout: 4000 });
  delayMillis = 1600;
  await first.acquire();
  await second.tryAcquire();
  const seen = `first ${first.isAcquired}, second ${second.isAcquired}, onLockLost called ${isLost}`;
  await Promise.all([first.release(), second.release()]);
  return seen;
}
const usual = await holders('a', {});
const frequent = await holders('b', { refreshInterval: 1000 });
console.log('isAcquired:', usual);
console.log('with a refreshInterval of 1 s:', frequent);

const asDescribed =
  usual === 'first true, second true, onLockLost called false' &&
  frequent === 'first true, second false, onLockLost called false';
console.log(asDescribed ? 'As described above.' : 'CHANGED');
process.exit(asDescribed ? 0 : 1);
EOF
node run.js
