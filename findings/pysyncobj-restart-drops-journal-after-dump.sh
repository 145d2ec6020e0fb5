#!/usr/bin/env bash
# pysyncobj 0.3.17 (Python), with `journalFile` and `fullDumpFile`.
#
# Seen:     three nodes acknowledge and apply 20 writes, the last 10 of them while a dump is being written in the background.
#           All three are stopped by `destroy_synchronous` and started again. Every node now has only the first 10 writes.
#           If the dump is finished before the stop, all 20 are there. Output:
#             stopped after the dump:  20 acknowledged, after the restart [20, 20, 20]
#             stopped during the dump: 20 acknowledged, after the restart [10, 10, 10]
# Expected: 20 in both cases. The writes are in all three journals, and nothing crashed or lost power. But a forked child
#           puts the dump in place, and the parent trims the journal only on a later tick. At the next start, a journal
#           that does not begin exactly where the dump ends is emptied, including the entries that are newer than the dump.
# Matters:  an orderly restart loses acknowledged writes. The only sign is a logged warning, which blames a crash. Nodes
#           compact at the same log length, so they tend to dump together, and the window lasts as long as the dump takes.
set -euo pipefail
command -v python3 > /dev/null || { echo 'This finding needs python3.' >&2; exit 2; }
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
python3 -m venv venv && venv/bin/pip install --quiet --disable-pip-version-check pysyncobj==0.3.17 ||
  { echo 'Could not install pysyncobj.' >&2; exit 2; }

cat > main.py << 'EOF'
import multiprocessing, os, socket, sys, time
from pysyncobj import SyncObj, SyncObjConf, replicated


class Store(SyncObj):
    def __init__(self, me, others, prefix):
        conf = SyncObjConf(journalFile=prefix + '.journal', fullDumpFile=prefix + '.dump', connectionRetryTime=0.2)
        super().__init__(me, others, conf)
        self.items = []

    @replicated
    def add(self, item):
        self.items.append(item)

    @replicated
    def count(self):
        return len(self.items)


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, 'timed out'
        time.sleep(0.02)


def node(me, others, prefix, pipe):
    """Runs one node, and follows the orders that arrive on the pipe."""
    store = Store(me, others, prefix)
    wait_until(store.isReady)
    while True:
        order = pipe.recv()
        if order == 'grow':  # stands for a large state, which takes a few seconds to compress
            store.ballast = [bytes(b & 3 for b in os.urandom(1_500_000))]
            pipe.send(None)
        elif order == 'dump':
            store.forceLogCompaction()
            wait_until(lambda: os.path.exists(prefix + '.dump.tmp'))
            pipe.send(None)
        elif order == 'write':
            for item in range(9):
                store.add(item)
            store.add(9, sync=True, timeout=30)
            pipe.send(None)
        elif order == 'count':
            pipe.send(store.count(sync=True, timeout=30))
        elif order == 'stop':
            store.destroy_synchronous()
            pipe.send(os.path.exists(prefix + '.dump'))
            return


class Cluster:
    def __init__(self, addresses, prefixes):
        self.pipes, self.processes = [], []
        for me, prefix in zip(addresses, prefixes):
            ours, theirs = multiprocessing.Pipe()
            others = [address for address in addresses if address != me]
            process = multiprocessing.Process(target=node, args=(me, others, prefix, theirs), daemon=True)
            process.start()
            self.pipes.append(ours)
            self.processes.append(process)

    def ask(self, order, nodes=3):
        for pipe in self.pipes[:nodes]:
            pipe.send(order)
        assert all(pipe.poll(90) for pipe in self.pipes[:nodes]), 'no answer to ' + order
        return [pipe.recv() for pipe in self.pipes[:nodes]]

    def stop(self):
        have_dumps = self.ask('stop')
        for process in self.processes:
            process.join()
        return have_dumps


def free_addresses():
    listeners = [socket.create_server(('127.0.0.1', 0)) for _ in range(3)]
    addresses = ['127.0.0.1:%d' % listener.getsockname()[1] for listener in listeners]
    for listener in listeners:
        listener.close()
    return addresses


def restart(when):
    addresses, prefixes = free_addresses(), ['%s-%d' % (when, i) for i in range(3)]
    dumped = lambda: all(os.path.exists(prefix + '.dump') for prefix in prefixes)
    cluster = Cluster(addresses, prefixes)
    cluster.ask('grow')
    cluster.ask('write', nodes=1)
    assert cluster.ask('count') == [10] * 3
    cluster.ask('dump')
    cluster.ask('write', nodes=1)
    assert cluster.ask('count') == [20] * 3
    if when == 'after':
        wait_until(dumped)
        time.sleep(1)
    assert cluster.stop() == [when == 'after'] * 3, 'the dump was too quick'
    wait_until(dumped)
    cluster = Cluster(addresses, prefixes)
    counts = cluster.ask('count')
    cluster.stop()
    print('%-24s 20 acknowledged, after the restart %s' % ('stopped %s the dump:' % when, counts), flush=True)
    return counts


if __name__ == '__main__':
    matches = [restart('after'), restart('during')] == [[20] * 3, [10] * 3]
    print('As described above.' if matches else 'CHANGED')
    sys.exit(0 if matches else 1)
EOF
venv/bin/python main.py
