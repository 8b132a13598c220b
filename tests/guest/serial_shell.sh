#!/bin/bash
# The guest's side of machine.ts: runs each script that arrives on the second serial line, and answers with its output
# and exit code. A NUL ends a script. The pipes keep programs from taking the line for a terminal.

export HOME=~root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin
ip link set lo up
exec </dev/ttyS1 >/dev/ttyS1
stty raw -echo 115200
cat | {
  echo '@@ready'
  while IFS= read -r -d '' script; do
    bash -euo pipefail -c "$script" </dev/null 2>&1
    echo "@@exit $?"
  done
} | cat
