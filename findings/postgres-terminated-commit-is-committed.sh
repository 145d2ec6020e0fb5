#!/usr/bin/env bash
# pg 8.23.1 (npm), with PostgreSQL 15.
#
# Seen:     a backend is terminated while it executes COMMIT. With the extended query protocol, some of the commits that
#           throw 57P01 ("terminating connection due to administrator command") are committed. With the simple protocol,
#           none of them is. It is a race, so the script tries each protocol up to 500 times.
# Expected: an error that the server sends in response to COMMIT means a rollback. In the extended protocol the server
#           acknowledges the commit, and handles the signal before the Sync message. pg waits for the response to Sync,
#           gets the error, and discards the acknowledgement.
# Matters:  a fast shutdown or a failover sends this error. Code that retries after it applies a transaction twice.
set -euo pipefail
for tool in npm initdb pg_ctl; do
  command -v $tool > /dev/null || { echo "This finding needs $tool." >&2; exit 2; }
done
dir=$(mktemp -d)
as_user=()
if [ "$(id -u)" = 0 ]; then # the server refuses to run as root
  chown nobody "$dir"
  as_user=(setpriv --reuid=nobody --clear-groups)
fi
trap '"${as_user[@]}" pg_ctl --pgdata "$dir/data" --mode immediate stop > /dev/null; rm -rf "$dir"' EXIT
cd "$dir"
"${as_user[@]}" initdb --pgdata data --username test --auth trust > initdb.log
"${as_user[@]}" pg_ctl --pgdata data --log "$dir/log" --options "-k '$dir' -c listen_addresses=''" --wait start > start.log
export PGHOST=$dir PGUSER=test PGDATABASE=postgres
echo '{ "private": true, "type": "module" }' > package.json
npm install --silent --no-audit --no-fund pg@8.23.1

cat > run.js << 'EOF'
import pg from 'pg';

const admin = new pg.Client();
await admin.connect();
await admin.query('CREATE TABLE payments (id int)');
let id = 0;

/** Counts the commits that threw 57P01, and those of them that are stored. */
async function race(queryMode) {
  const seen = { thrown: 0, stored: 0 };
  for (let attempt = 0; attempt < 500 && seen.stored < 5; attempt++) {
    const client = new pg.Client().on('error', () => {});
    await client.connect();
    await client.query(`BEGIN; INSERT INTO payments VALUES (${++id})`);
    const commit = client.query({ text: 'COMMIT', queryMode }).catch((error) => error);
    await admin.query(`SELECT pg_terminate_backend(${client.processID})`);
    if ((await commit).code === '57P01') {
      seen.thrown++;
      seen.stored += (await admin.query(`SELECT FROM payments WHERE id = ${id}`)).rowCount;
    }
    await client.end();
  }
  console.log(`${queryMode}: ${seen.thrown} commits threw 57P01, and ${seen.stored} of them are stored`);
  return seen.stored;
}

const [simple, extended] = [await race('simple'), await race('extended')];
const asDescribed = simple === 0 && extended > 0;
console.log(asDescribed ? 'As described above.' : 'CHANGED');
process.exit(asDescribed ? 0 : 1);
EOF
node run.js
