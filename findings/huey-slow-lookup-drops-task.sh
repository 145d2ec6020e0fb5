#!/usr/bin/env bash
# huey 3.6.1 with redis 6.4.0 and 8.2.1 (PyPI), and Redis 7.
#
# Seen:     Redis pauses for eight seconds just after a worker has taken a task with retries=3. With redis 6.4.0, the task
#           runs after the pause. With redis 8.2.1, it never runs, is in no queue or schedule, and has no result or signal.
# Expected: a retry, or at least the error signal. Huey asks Redis whether the task was revoked after it has removed the
#           task, but outside of its error handling. The newer client gives up on that question after five seconds.
# Matters:  after an upgrade of the client library, a short stall of Redis loses tasks, although no process has died.
set -euo pipefail
for tool in python3 redis-server redis-cli; do
  command -v $tool > /dev/null || { echo "This finding needs $tool." >&2; exit 2; }
done
dir=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null; wait; rm -rf "$dir"' EXIT
cd "$dir"
redis-server --port 0 --unixsocket "$dir/redis.sock" --save '' --dir "$dir" > redis.log &
until redis-cli -s redis.sock ping > ping 2>&1; do sleep 0.1; done

cat > run.py << 'EOF'
import os, time
import redis
from huey import RedisHuey

url = f"unix://{os.getcwd()}/redis.sock"
huey = RedisHuey(url=url)
signals = []
huey.signal()(lambda signal, *rest: signals.append(signal))


@huey.task(retries=3)
def invoice():
    return "sent"


huey.create_consumer(workers=1, periodic=False).start()
time.sleep(1)
# The pause begins in the same instant in which the waiting worker gets the task.
task = invoice.s()
both = redis.Redis.from_url(url).pipeline(transaction=False)
both.lpush(huey.storage.queue_key, huey.serialize_task(task)).client_pause(8_000).execute()
time.sleep(14)
print(huey.result(task.id), signals, huey.pending_count() + huey.scheduled_count(), flush=True)
os._exit(0)
EOF
for version in 6.4.0 8.2.1; do
  python3 -m pip install --quiet --no-compile --target $version huey==3.6.1 redis==$version 2> pip.log
  echo "$version: $(PYTHONPATH=$version python3 run.py 2> worker.log)" | tee -a seen
done
diff seen - << 'EOF' && echo "As described above."
6.4.0: sent ['executing', 'complete'] 0
8.2.1: None [] 0
EOF
