#!/usr/bin/env bash
# mongodb 7.10.1 (npm), with MongoDB 8.3.7 as a replica set of one member.
#
# Seen:     after a write conflict, withTransaction() retries a callback that uses collection.bulkWrite(), and commits.
#           With the same update in client.bulkWrite(), it gives up after one attempt. The driver wraps the server's error
#           in a MongoClientBulkWriteError without labels; only its `cause` has TransientTransactionError.
# Expected: a retry in both cases, since handling write conflicts is the purpose of withTransaction().
# Matters:  moving to the newer bulk API passes every serial test, and turns ordinary contention into failed requests.
set -euo pipefail
for tool in npm mongod; do
  command -v $tool > /dev/null || { echo "This finding needs $tool." >&2; exit 2; }
done
dir=$(mktemp -d)
cd "$dir"
export PORT
PORT=$(node -e 'const s = net.createServer().listen(0, () => s.close(console.log("%s", s.address().port)))')
mongod --dbpath . --port "$PORT" --bind_ip 127.0.0.1 --nounixsocket --replSet set > mongod.log &
server=$!
trap 'kill -9 $server; wait $server 2> /dev/null || true; rm -rf "$dir"' EXIT
mkdir client && cd client
echo '{ "private": true, "type": "module" }' > package.json
npm install --silent --no-audit --no-fund mongodb@7.10.1

cat > run.js << 'EOF'
import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';

const host = `127.0.0.1:${process.env.PORT}`;
const client = new MongoClient(`mongodb://${host}/?directConnection=true`, { serverSelectionTimeoutMS: 120_000 });
await client.db('admin').command({ replSetInitiate: { _id: 'set', members: [{ _id: 0, host }] } });
while (!(await client.db('admin').command({ hello: 1 })).isWritablePrimary) await sleep(100);
const stock = client.db('shop').collection('stock');
await stock.insertOne({ _id: 1, sold: 0 });
const sale = { filter: { _id: 1 }, update: { $inc: { sold: 1 } } };

/** In the first attempt, another sale commits between the transaction's snapshot and its write. */
async function sell(name, write) {
  let attempts = 0;
  const error = await client.startSession().withTransaction(async (session) => {
    await stock.findOne({}, { session });
    if (++attempts === 1) await stock.updateOne(sale.filter, sale.update);
    await write({ session });
  }).catch((error) => error);
  const end = error ? `${error.name} [${error.errorLabels}] from [${error.cause?.errorLabels}]` : 'committed';
  console.log(`${name}: attempt ${attempts}, ${end}`);
  return `${attempts} ${end}`;
}

const older = await sell('collection', (options) => stock.bulkWrite([{ updateOne: sale }], options));
const newer = await sell('client', (options) => client.bulkWrite([{ namespace: 'shop.stock', name: 'updateOne', ...sale }], options));
const asDescribed = older === '2 committed' && newer === '1 MongoClientBulkWriteError [] from [TransientTransactionError]';
console.log(asDescribed ? 'As described above.' : 'CHANGED');
process.exit(asDescribed ? 0 : 1);
EOF
node run.js
