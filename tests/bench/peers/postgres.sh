#!/bin/sh
# Runs one PostgreSQL server on loopback, with its defaults, so it syncs before it answers.
#   postgres.sh FOLDER PORT PRIMARY_PORT SYNCHRONOUS_STANDBY_NAMES
set -eu
folder=$1 port=$2 primary=$3 standbys=$4

# PostgreSQL refuses to run as root, which every user is in the benchmark's namespace.
[ "$(id -u)" != 0 ] || exec unshare --ipc --map-user=nobody sh "$0" "$@"

if [ "$port" = "$primary" ]; then
  initdb --pgdata "$folder" --username postgres --auth trust --encoding UTF8 --no-locale >/dev/null
else
  export PGHOST=127.0.0.1 PGPORT="$primary" PGUSER=postgres
  until pg_isready --quiet; do sleep 0.1; done
  # One at a time: the checkpoint of one backup can remove the log that another still needs.
  flock "$(dirname "$folder")" pg_basebackup --pgdata "$folder" --write-recovery-conf \
    --checkpoint fast --create-slot --slot "port$port"
fi
# With mmap, a killed server leaves nothing outside its folder.
exec postgres -D "$folder" -h 127.0.0.1 -p "$port" -k "" -c log_min_messages=panic \
  -c dynamic_shared_memory_type=mmap -c "synchronous_standby_names=$standbys"
