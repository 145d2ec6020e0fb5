#!/usr/bin/env bash
# go-dqlite 1.11.5 with libdqlite 1.11.1 (Debian 12), a healthy cluster of five nodes.
#
# Seen:     three nodes are voters, and name the leader when asked. The other two are standbys. They receive the
#           leader's log, yet answer the same request with an empty address, exactly as a node does during an election.
# Expected: five Raft nodes all vote, and every follower of a stable leader can name it.
# Matters:  a test client that is bound to one node, as in Jepsen, never finds the leader from two of the five, and
#           reports an outage that does not exist. And a "minority" of two nodes can be a majority of the voters.
set -euo pipefail
for tool in python3 ip unshare apt-get; do
  command -v $tool > /dev/null || { echo "This finding needs $tool." >&2; exit 2; }
done
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
apt-get download -qq 'go-dqlite=1.11.5-*' 'libdqlite0=1.11.1-*' libraft2 libuv1 libsqlite3-0 2> /dev/null ||
  { echo 'This finding needs the packages of Debian 12.' >&2; exit 2; }
for package in *.deb; do dpkg -x "$package" unpacked; done
LD_LIBRARY_PATH=$(echo "$dir"/unpacked/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH PATH=$dir/unpacked/usr/bin:$PATH

cat > run.py << 'EOF'
import socket, struct, subprocess, sys, time

for i in range(1, 6):
    join = ["--join", "127.0.0.1:9001"] if i > 1 else []
    subprocess.Popen(["dqlite-demo", "--dir", "data", "--db", f"127.0.0.1:900{i}", "--api", f"127.0.0.1:800{i}", *join])
    # The demo opens its HTTP port once the node has joined and taken its role.
    while socket.socket().connect_ex(("127.0.0.1", 8000 + i)) != 0:
        time.sleep(0.1)
time.sleep(5)

def leader_known_to(address):
    connection = socket.create_connection(tuple(address.split(":")))
    # Protocol version 1, then a request of type 0 ("leader") with one empty word.
    connection.sendall(struct.pack("<QIIQ", 1, 1, 0, 0))
    words, kind = struct.unpack("<IB3x", connection.recv(8, socket.MSG_WAITALL))
    assert kind == 1
    return connection.recv(8 * words, socket.MSG_WAITALL)[8:].split(b"\0")[0].decode()

seen = []
for member in subprocess.check_output(["dqlite", "-s", "127.0.0.1:9001", "demo", ".cluster"], text=True).split():
    _, address, role = member.split("|")
    leader = leader_known_to(address)
    print(f"{address} is a {role}, and says that the leader is {leader!r}")
    seen.append((role, leader != ""))
as_described = sorted(seen) == [("stand-by", False)] * 2 + [("voter", True)] * 3
print("As described above." if as_described else "CHANGED")
sys.exit(0 if as_described else 1)
EOF
unshare --map-root-user --net --pid --fork --kill-child sh -c 'ip link set lo up && timeout 120 python3 run.py'
