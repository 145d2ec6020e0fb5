#!/usr/bin/env bash
# nftables 1.0.6 (Debian package nftables), a rule that drops every tenth packet of a TCP transfer.
#
# Seen:     5 MB at an MTU of 1,500 are about 3,450 segments, but the rule drops only about 9 "packets", of some 60 KB
#           each: the filter sees TCP's data before it is cut into segments. In the input hook, that causes about 380
#           retransmissions. The same rule in the output hook causes none, because TCP learns of the drop at once and
#           treats the data as not yet sent.
# Expected: about 345 single segments are lost and retransmitted, in either hook.
# Matters:  a fault injector that drops outgoing packets exercises none of TCP's loss recovery, and between namespaces or
#           containers, "10 % loss" means a few long bursts.
set -euo pipefail
PATH=$PATH:/usr/sbin
for tool in python3 ip unshare apt-get; do
  command -v $tool > /dev/null || { echo "This finding needs $tool." >&2; exit 2; }
done
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
apt-get download -qq 'nftables=1.0.6-*' 'libnftables1=1.0.6-*' libnftnl11 libjansson4 libedit2 2> /dev/null ||
  { echo 'This finding needs the packages of Debian 12.' >&2; exit 2; }
for package in *.deb; do dpkg -x "$package" unpacked; done
LD_LIBRARY_PATH=$(echo "$dir"/unpacked/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH PATH=$dir/unpacked/usr/sbin:$PATH

cat > run.py << 'EOF'
import re, socket, subprocess, sys, threading

SIZE = 5_000_000
listener = socket.create_server(("127.0.0.1", 9000))

def nft(command):
    return subprocess.check_output(["nft", command], text=True)

def retransmitted():
    names, values = [line.split() for line in open("/proc/net/snmp") if line.startswith("Tcp:")]
    return int(values[names.index("RetransSegs")])

def transfer(hook):
    sender = socket.create_connection(("127.0.0.1", 9000))
    receiver, _ = listener.accept()
    rule = "tcp dport 9000 numgen inc mod 10 == 9 counter drop"
    nft(f"table ip loss {{ chain c {{ type filter hook {hook} priority 0; {rule}; }}; }}")
    before = retransmitted()
    threading.Thread(target=sender.sendall, args=(bytes(SIZE),)).start()
    receiver.recv(SIZE, socket.MSG_WAITALL)
    packets, size = map(int, re.search(r"packets (\d+) bytes (\d+)", nft("list table ip loss")).groups())
    nft("delete table ip loss")
    again = retransmitted() - before
    print(f"{hook}: dropped {packets} packets of {size // packets} bytes; retransmitted {again} segments")
    return size // packets, again

(size_in, again_in), (size_out, again_out) = transfer("input"), transfer("output")
as_described = min(size_in, size_out) > 3_000 and again_in > 100 and again_out < 10
print("As described above." if as_described else "CHANGED")
sys.exit(0 if as_described else 1)
EOF
nft --version
unshare --map-root-user --net sh -c 'ip link set lo up mtu 1500 && python3 run.py'
