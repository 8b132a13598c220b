# Usage: container.sh PID_FILE IMAGE HOSTS_FILE [SOURCE TARGET ro|rw]... -- COMMAND...
# Runs a command in a root of its own, which has the image in /app, the mounts, and otherwise the host's folders.
# The caller gives it a mount namespace, so the host sees none of these mounts.
set -eu
pid_file=$1 image=$2 hosts=$3
shift 3
mkdir -p root
mount -t tmpfs tmpfs root
mkdir root/app
[ ! -d "$image" ] || cp -a "$image/." root/app
while [ "$1" != -- ]; do
  if [ -d "$1" ]; then mkdir -p "root$2"; else install -D /dev/null "root$2"; fi
  mount --bind -o "$3" "$1" "root$2"
  shift 3
done
shift
for folder in /*/; do
  [ -e "root$folder" ] || mount --mkdir --rbind "$folder" "root$folder"
done
mount --bind "$hosts" root/etc/hosts
echo $$ >"$pid_file"
exec unshare --root root --wd /app "$@"
