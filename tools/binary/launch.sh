# Runs the program in $folder/lib by $runtime, with its cache in $deno_dir; $self is the command that the user has started.

# Sets variable $1 to $2 for the runtime, unless the user has; the program unsets it again for what it starts.
give() {
  eval "[ \"\${$1+set}\" ]" && return
  export "$1=$2"
  OVID_UNSET="${OVID_UNSET} $1"
}

# Takes folder $1 for the cache, if it is this user's own: the code in a cache is run.
cache_in() {
  [ -d "$1" ] || (umask 077 && command -p mkdir -p "$1" 2>/dev/null)
  [ -d "$1" ] && [ ! -h "$1" ] && [ -O "$1" ] && [ -w "$1" ] && deno_dir=$1/deno
}

# The program may be read-only, as in an image or after root has installed it. Without a code cache
# that it can write, the runtime would compile it again for each start and each health probe.
if [ -d "$deno_dir" ]; then [ -w "$deno_dir" ]; else [ -w "${deno_dir%/*}" ]; fi ||
  [ "${DENO_DIR+set}" ] ||
  { [ -O "${HOME-}" ] && cache_in "$HOME/.cache/ovid"; } ||
  cache_in "${TMPDIR:-/tmp}/ovid-$(command -p id -u 2>/dev/null)" || :

OVID_EXE=$self
OVID_UNSET=OVID_UNSET
export OVID_EXE OVID_UNSET
give DENO_DIR "$deno_dir"
give DENO_NO_UPDATE_CHECK 1
give DENO_NO_PACKAGE_JSON 1
give DENO_DISABLE_NODE_SHIM 1
# The runtime finds packages in node_modules, and downloads none. It would let a sandbox read these folders, too.
# A simulation counts lines by a load hook, which the runtime skips for a file that it might take for CommonJS. Only
# workers of packages need that guess, and a simulation starts none.
case ${2-} in
--sandboxed=*) set -- --no-npm "$folder/lib/main.js" "$@" ;;
*)
  if [ "${1-}" = sim ]; then
    set -- --node-modules-dir=manual "$folder/lib/main.js" "$@"
  else
    set -- --node-modules-dir=manual --unstable-detect-cjs "$folder/lib/main.js" "$@"
  fi
  ;;
esac
exec "$runtime" run @ENGINE@ --allow-all --quiet --no-prompt --no-config --no-lock --no-remote \
  --import-map="$folder/lib/import_map.json" "$@"
exit 126
