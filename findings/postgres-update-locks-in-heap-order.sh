#!/usr/bin/env bash
# PostgreSQL 17.5, default isolation level.
#
# Seen:     a transfer updates wallet 1 and then wallet 2, while a single UPDATE adds interest to all wallets. On a fresh
#           table, both succeed. After one unrelated update of wallet 1, the same schedule ends in "deadlock detected".
# Expected: no deadlock, since the transfer locks in key order and the other party is a single statement. But UPDATE locks
#           rows in the order that it scans them, and the earlier update moved wallet 1 behind wallet 2 in the heap.
# Matters:  two databases with identical rows behave differently, so restoring the rows between trials does not restore
#           this behaviour. A service that looks correct deadlocks only after particular earlier writes.
set -euo pipefail
dir=$(mktemp -d)
chmod 755 "$dir"
as_user=()
trap '"${as_user[@]}" pg_ctl --pgdata "$dir/data" --mode immediate stop > /dev/null || true; rm -rf "$dir"' EXIT
cd "$dir"
micromamba create --quiet --yes --prefix "$dir/env" --channel conda-forge postgresql=17.5 > install.log
PATH=$dir/env/bin:$PATH
if [ "$(id -u)" = 0 ]; then # the server refuses to run as root
  chown nobody "$dir"
  as_user=(setpriv --reuid=nobody --clear-groups)
fi
"${as_user[@]}" initdb --pgdata data --username test --auth trust > initdb.log
"${as_user[@]}" pg_ctl --pgdata data --log "$dir/log" --options "-k '$dir' -c listen_addresses=''" --wait start > start.log
export PGHOST=$dir PGUSER=test PGDATABASE=postgres

# deadlocks SQL: the number of deadlock errors if SQL runs before the race
deadlocks() {
  psql --quiet 2>&1 << END | grep --count 'deadlock detected' || true
    DROP TABLE IF EXISTS wallets;
    CREATE TABLE wallets (id int PRIMARY KEY, balance int);
    INSERT INTO wallets VALUES (1, 100), (2, 100);
    $1;
    BEGIN;
    UPDATE wallets SET balance = balance - 10 WHERE id = 1;
    \! psql --command 'UPDATE wallets SET balance = balance + 1' &
    DO 'BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.01); END LOOP; END';
    UPDATE wallets SET balance = balance + 10 WHERE id = 2;
    COMMIT;
END
}
fresh=$(deadlocks SELECT)
touched=$(deadlocks 'UPDATE wallets SET balance = balance WHERE id = 1')
echo "deadlocks on a fresh table: $fresh"
echo "deadlocks after an update that changes no value: $touched"
[ "$fresh $touched" = '0 1' ] || { echo CHANGED; exit 1; }
echo 'As described above.'
