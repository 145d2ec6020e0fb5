#!/usr/bin/env bash
# kafkajs 2.2.4 and 2.2.3 (npm), with the mock broker of confluent-kafka 2.16.2 (PyPI).
#
# Seen:     after its first response, an idle connection of 2.2.4 sets a new timer about every millisecond: hundreds in one
#           second, each with a negative delay, which Node treats as 1 ms. With 2.2.3, no timer is set in that second.
# Expected: a connection without requests does nothing. The timer waits for the end of throttling, but is also set when the
#           broker has never throttled, and each expiry sets it again.
# Matters:  in virtual time, idle periods cannot be skipped: a minute costs 60,000 timer events for each connection.
set -euo pipefail
for tool in python3 npm; do
  command -v $tool > /dev/null || { echo "This finding needs $tool." >&2; exit 2; }
done
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
python3 -m venv venv
venv/bin/pip install --quiet --disable-pip-version-check confluent-kafka==2.16.2
echo '{ "private": true, "type": "module" }' > package.json
npm install --silent --no-audit --no-fund before@npm:kafkajs@2.2.3 after@npm:kafkajs@2.2.4

cat > run.js << 'EOF'
import { setTimeout as sleep } from 'node:timers/promises';

const delays = [];
const { setTimeout } = globalThis;
globalThis.setTimeout = (callback, delay) => (delays.push(delay), setTimeout(callback, delay));

async function timersWhileIdle(name) {
  const { Kafka } = await import(name);
  const admin = new Kafka({ brokers: [process.argv[2]], logLevel: 0 }).admin();
  await admin.connect();
  delays.length = 0;
  await sleep(1000);
  const seen = [...delays];
  await admin.disconnect();
  return seen;
}

const before = await timersWhileIdle('before');
const after = await timersWhileIdle('after');
console.log(`timers in an idle second: ${before.length} with 2.2.3, ${after.length} with 2.2.4`);
const asDescribed = before.length === 0 && after.length > 100 && after.every((delay) => delay < 0);
console.log(asDescribed ? 'As described above.' : 'CHANGED');
process.exit(asDescribed ? 0 : 1);
EOF
venv/bin/python - << 'EOF'
import subprocess
import sys

from confluent_kafka import Producer

cluster = Producer({"bootstrap.servers": "", "test.mock.num.brokers": 1, "log_level": 0})
[broker] = cluster.list_topics(timeout=30).brokers.values()
sys.exit(subprocess.call(["node", "run.js", f"{broker.host}:{broker.port}"]))
EOF
