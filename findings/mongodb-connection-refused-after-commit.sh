#!/usr/bin/env bash
# mongodb 7.10.1 (npm), with MongoDB 8.3.7 as a replica set of one member.
#
# Seen:     the reply to a commit is lost, and the server is unreachable afterwards. commitTransaction() throws
#           "connect ECONNREFUSED" without any error label, although the transaction is committed. The client has
#           retryWrites: false. An insert with that option throws "connection closed" instead.
# Expected: the error of the attempt that was sent, or the label UnknownTransactionCommitResult. The driver always repeats
#           a commit, and throws the error of the second attempt, which found no server.
# Matters:  a refused connection usually means that nothing was sent. An application that runs the transaction again
#           applies it twice, and a test that records a failure reports an aborted read in a healthy database.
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
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';

const port = Number(process.env.PORT);
const open = (port, options) => new MongoClient(`mongodb://127.0.0.1:${port}/?directConnection=true`, options);
const direct = open(port, { serverSelectionTimeoutMS: 120_000 });
await direct.db('admin').command({ replSetInitiate: { _id: 'set', members: [{ _id: 0, host: `127.0.0.1:${port}` }] } });
while (!(await direct.db('admin').command({ hello: 1 })).isWritablePrimary) await sleep(100);
const stored = await direct.db('shop').createCollection('payments');

/** A client behind a proxy that shuts down in place of forwarding the reply to a command. */
async function losingReplyTo(command) {
  const sockets = [];
  const proxy = createServer((client) => {
    const server = connect(port, '127.0.0.1');
    let isLost = false;
    sockets.push(client, server);
    for (const socket of [client, server]) socket.on('error', () => {});
    client.on('data', (data) => {
      isLost ||= data.includes(`${command}\0`);
      server.write(data);
    });
    server.on('data', (data) => {
      if (!isLost) return client.write(data);
      proxy.close();
      for (const socket of sockets) socket.destroy();
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return open(proxy.address().port, { retryWrites: false, serverSelectionTimeoutMS: 5000 });
}

async function observe(_id, promise) {
  const error = await promise.then(() => new Error('no error'), (error) => error);
  const count = await stored.countDocuments({ _id });
  console.log(`${_id}: ${error.name} "${error.message}", labels [${error.errorLabels}]; documents stored: ${count}`);
  return { count, isRefused: error.message.includes('ECONNREFUSED'), labels: error.errorLabels ?? [] };
}

const plain = await losingReplyTo('insert');
const insert = await observe('insert', plain.db('shop').collection('payments').insertOne({ _id: 'insert' }));

const client = await losingReplyTo('commitTransaction');
const session = client.startSession();
session.startTransaction();
await client.db('shop').collection('payments').insertOne({ _id: 'commit' }, { session });
const commit = await observe('commit', session.commitTransaction());

const asDescribed =
  insert.count === 1 && !insert.isRefused && commit.count === 1 && commit.isRefused && commit.labels.length === 0;
console.log(asDescribed ? 'As described above.' : 'CHANGED');
process.exit(asDescribed ? 0 : 1);
EOF
node run.js
