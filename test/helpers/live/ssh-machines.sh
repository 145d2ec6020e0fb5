#!/bin/sh
# ssh-machines.sh FOLDER HIDDEN
# Runs in new namespaces, which become the controller's. Starts three machines, 10.88.0.1 to 10.88.0.3, each with its own
# network, processes, /var/tmp and sshd, and with a packet filter that is not ours. The folder HIDDEN is empty on them.
# Writes FOLDER/ssh_config, prints a line when they are up, and ends with its input.
set -eu
cd "$1"
ssh-keygen -q -t ed25519 -N '' -f key
# Login scripts often print something.
echo "printf Welcome" > .bashrc
cat > sshd_config << END
Port 2222
HostKey $1/key
AuthorizedKeysFile $1/key.pub
StrictModes no
PidFile /run/sshd.pid
SetEnv HOME=$1 PATH=$PATH
END
# The control connection of m3 crosses a link that partitions cut.
cat > ssh_config << END
Host m3
  ProxyJump m1
Host *
  Port 2222
  User root
  IdentityFile $1/key
  KexAlgorithms curve25519-sha256
  StrictHostKeyChecking no
  UserKnownHostsFile /dev/null
  LogLevel ERROR
END
mount -t tmpfs tmpfs /run
ip link set lo up
ip link add lan up type bridge
ip address add 10.88.0.254/24 dev lan
for i in 1 2 3; do
  printf 'Host m%s\n  HostName 10.88.0.%s\n' $i $i >> ssh_config
  ip netns add m$i
  ip link add port$i up master lan type veth peer name eth0 netns m$i
  ip netns exec m$i unshare --pid --fork --mount-proc --uts --ipc sh -ec "
    ip link set lo up; ip link set eth0 up; ip address add 10.88.0.$i/24 dev eth0
    nft 'table inet firewall { chain input { type filter hook input priority 0; tcp dport 23 drop; }; }'
    for folder in /var/tmp /run '$2'; do mount -t tmpfs tmpfs \"\$folder\"; done
    mkdir /run/sshd
    /usr/sbin/sshd -D -f sshd_config; exit" &
  until ip netns exec m$i ss -Hltn | grep -q 2222; do kill -0 $!; sleep 0.05; done
done
echo up
read -r _
