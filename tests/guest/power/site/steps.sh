# The guest's side of the power cuts. Ovid's processes share a cgroup, which is frozen just before a cut. A system call
# that is under way goes on, but none returns. So a phase that is seen after the freeze lasts until the cut.

shopt -s nullglob extglob
export OVID_CACHE=/data/cache NO_COLOR=1
# The emulator would have to translate all code that V8 compiles.
export DENO_V8_FLAGS=--no-opt,--no-maglev,--no-sparkplug
cd /data/site
journal=.ovid/grid/127.0.0.1_5700/journal
group=/sys/fs/cgroup/ovid

ovid() (
  echo $BASHPID >$group/cgroup.procs
  exec nice -n "${niceness-0}" /data/ovid "$@"
)

# Waits $1 milliseconds. To start `sleep` would take longer than some phases.
rest() {
  printf -v seconds %d.%03d $(($1 / 1000)) $(($1 % 1000))
  read -rt "$seconds" <>/run/silent || true
}

has_text() {
  local text=
  read -rd '' text 2>/dev/null <"$1"
  [[ $text == *"$2"* ]]
}

start_box() {
  mount -t cgroup2 none /sys/fs/cgroup
  mkdir $group
  mkfifo /run/silent
  # With a low priority, the busy box delays neither other commands nor the watch for a phase.
  niceness=10 ovid box grid.json 127.0.0.1:5700 "$@" &>/run/box.log &
  until has_text /run/box.log 'listens at'; do
    kill -0 $! || { cat /run/box.log; return 1; }
    rest 200
  done
  # The next boot is quicker with the code cache.
  sync $OVID_CACHE/*/deno/*
}

# Sends the writes of file $1 in the background, and prints each answer. Returns when $2 are acknowledged.
start_writes() {
  : >/run/answers
  {
    curl --no-progress-meter --parallel --parallel-max 4 -K "$1" 2>&1 >/dev/null &
    echo $! >/run/client
    wait
    : >/run/ended
  } | grep --line-buffered . | tee /run/answers &
  until (($(grep -c ' 200$' /run/answers) >= $2)); do
    is_writing
    rest 300
  done
}

# Each of the next conditions describes what it has found in $evidence.

is_writing() {
  evidence='the client has unanswered writes'
  [[ ! -e /run/ended ]]
}

is_syncing_journal() {
  local fdatasync=75
  read -r box <$journal/lock
  for thread in /proc/$box/task/*; do
    read -r call descriptor _ <"$thread/syscall" && [[ $call == "$fdatasync" ]] || continue
    for file in $journal/journal-+([0-9]); do
      evidence="a thread is in fdatasync of ${file##*/}"
      [[ /proc/$box/fd/$((descriptor)) -ef $file ]] && return
    done
  done 2>/dev/null
  return 1
}

# Whether SQLite has locked exactly the bytes $1 of a store's -shm file. 120 is for the writer, 121 for a checkpoint.
has_lock() {
  read -rd '' locks </proc/locks
  [[ $locks$'\n' =~ WRITE\ [0-9]+\ [0-9a-f:]+\ ($1)$'\n' ]] && evidence="SQLite locks bytes ${BASH_REMATCH[1]/ /-}"
}

# Whether a store's log is in the state $1 of a paced flush. Its -shm file counts the frames of the log at byte 16, and
# those that were copied at byte 96. The transaction that syncs the log writes only page 1.
is_pacing() {
  for shm in $journal/*.sqlite-shm; do
    words=($(od -An -v -tu4 -N100 "$shm"))
    local frames=${words[4]-0} copied=${words[24]-0}
    ((frames > 100)) || continue
    if [[ $1 == copied ]]; then
      evidence="$copied of $frames frames are copied"
      ((copied == frames - 1)) && return
    elif ((copied == 0)); then
      evidence="$frames frames are committed, and their sync is still to come"
      (($(od -An -tu4 --endian=big -j$((32 + (frames - 1) * 4120)) -N4 "${shm%shm}wal") > 1)) && return
    fi
  done 2>/dev/null
  return 1
}

# Whether a file matches the pattern $1.
has_file() {
  set -- $1
  [[ -e ${1-} ]] && evidence="${1#$journal/} exists"
}

# Freezes Ovid $1 milliseconds after the condition in the other arguments has begun to hold. If that is too late, it takes
# the next occasion, with a shorter delay.
freeze_when() {
  for ((delay = $1; ; delay /= 4)); do
    until "${@:2}"; do
      is_writing || { echo "The writes or a repeated command ended before this held: ${*:2}"; return 1; }
      rest 15
    done
    rest $delay
    echo 1 >$group/cgroup.freeze
    "${@:2}" && break
    echo 0 >$group/cgroup.freeze
  done
  echo "frozen: $evidence"
}

# Runs a command again and again in the background. Its failure ends the wait for a phase.
repeat() {
  { while "$@"; do :; done; : >/run/ended; } &
}

# A box flushes large changes when the writes pause for a second, and for another with each MB of its last flush.
pause_writes() {
  kill -STOP "$(</run/client)"
  for agent in plain replicated; do
    for key in a b; do curl -sS -o /dev/null --json "{\"key\":\"$key\"}" 127.0.0.1:5780/$agent/fill; done
  done
  rest 5500
  kill -CONT "$(</run/client)"
  rest 500
}

back_up_once() {
  rm -rf single single-*
  ovid backup grid.json single --wait 5m
}

# Returns when the backup has reported a point.
back_up_continuously() {
  ovid backup grid.json continuous --every 200 &>/run/backup.log &
  until has_text /run/backup.log 'saved the point'; do
    kill -0 $! || { cat /run/backup.log; return 1; }
    rest 300
  done
}

# The box is suspended first, since each of its syncs would also commit the renames of the restore.
restore_elsewhere() {
  kill -STOP "$(<$journal/lock)"
  mkdir elsewhere
  cp grid.json register.ts elsewhere
  ovid restore elsewhere/grid.json single
}
