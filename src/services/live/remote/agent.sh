# shellcheck shell=sh
# The part of a live run that executes on a remote machine. Nothing is installed there: each connection sends this text
# in $CAPCHECK_AGENT, and calls one of its functions. A function prints "capcheck-ready" before it reads any input.
#
# Everything that a run starts lives in one PID namespace, whose first process serves the control connection. When that
# process exits, the kernel kills all the others, even paused processes and daemons.

PATH=$PATH:/usr/sbin:/sbin
# With `sh -c`, this calls a function of this file in a new process.
# shellcheck disable=SC2016
AGENT='eval "$CAPCHECK_AGENT"'

# session DISK SILENCE_SECONDS: claims the machine, serves the controller, and cleans up however the connection ends.
session() (
  disk=$1
  trap : HUP INT PIPE TERM
  # Unlike "add", "create" fails if the table exists, so two runs can never share a machine.
  if ! nft create table ip capcheck; then
    echo 'Another host or test run is using this machine. If not, run "nft delete table ip capcheck" there.' >&2
    exit 1
  fi
  (umask 022 && mkdir -p "$disk") && : > "$disk/undo" &&
    unshare --pid --mount --ipc --fork --kill-child sh -c "$AGENT" capcheck serve "$@"
  # The connection may be gone, and writing to it would kill the commands below.
  exec > /dev/null 2>&1
  tac "$disk/undo" | sh
  nft delete table ip capcheck
  rm -rf "$disk"
  rmdir "${disk%/*}"
)

# Runs one command for each line of input, until the input ends or stays silent for too long. Heartbeats have another
# writer than commands, so one may arrive in the middle of a long command.
serve() {
  disk=$1
  # Other connections need our PID as seen from outside, which only the old /proc has.
  read -r outer_pid _ < /proc/self/stat
  mount -t proc proc /proc && mount -t tmpfs tmpfs /dev/shm && cd "$disk" || exit
  echo "capcheck-ready $outer_pid"
  request=
  # shellcheck disable=SC2016
  while request=$request$(timeout "$2" sh -c 'IFS= read -r line && printf %s "$line"'); do
    case $request in
      *capcheck-heartbeat) request=${request%capcheck-heartbeat} ;;
      *)
        (set -e && eval "$(printf %b "$request")") < /dev/null 2>&1
        printf '\ncapcheck-status %s\n' $?
        request=
        ;;
    esac
  done
  echo "it has heard nothing from the controller for $2 s, or its input has ended" >&2
}

# Registers a command for the end of the session. The last one to be registered runs first.
on_cleanup() {
  printf '%s\n' "$1" >> "$disk/undo"
}

# Sends a signal to all server processes. They differ from our own helpers by their UTS namespace; see `supervise`.
signal_servers() {
  for process in /proc/[0-9]*; do
    # shellcheck disable=SC3013
    [ "$process/ns/uts" -ef /proc/1/ns/uts ] || kill -s "$1" "${process#/proc/}" 2> /dev/null || :
  done
}

# enter PID FUNCTION ARGUMENT…: calls a function inside the session.
enter() {
  target=$1
  shift
  exec nsenter -t "$target" -m -p -i sh -c "$AGENT" capcheck "$@"
}

# Runs $CAPCHECK_SCRIPT. It is not an argument, because it may contain secrets, and all users can see arguments.
run() {
  script=$CAPCHECK_SCRIPT
  unset CAPCHECK_AGENT CAPCHECK_SCRIPT
  echo "capcheck-ready $$"
  eval "$script"
}

# supervise FILE HOST: runs a server, and writes its exit code to FILE.code. The exit code of the connection would be
# ambiguous: a network failure must not look like the death of a server.
supervise() {
  # The shell would add "Killed" to the server's log.
  exec 3>&2 2> /dev/null
  (exec setsid unshare --uts sh -c "$AGENT" capcheck start_server "$@" 2>&3 3>&- < /dev/null)
  echo $? > "$1.code"
  kill -s KILL -- "-$(cat "$1.pid")"
}

start_server() {
  echo $$ > "$1.pid"
  echo "$2" > /proc/sys/kernel/hostname
  run
}

"$@"
