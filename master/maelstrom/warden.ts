// Kills the nodes of a run and all that they have started. It is a process of its own, so that this
// also happens if Ovid is killed.

const markVariable = "OVID_MAELSTROM_RUN";

// The warden's script. It reads the ids of process groups, and kills them when its input ends. A
// process that has left its group is found by its environment, on systems that have /proc.
const script = `
groups=" "
while read -r verb group; do
  case $verb in
    guard) groups="$groups$group " ;;
    release) groups="\${groups%% $group *} \${groups#* $group }" ;;
  esac
done
for group in $groups; do kill -9 -"$group"; done
for sweep in 1 2 3 4 5 6 7 8 9; do
  found=$(grep -ls "$1" /proc/[0-9]*/environ)
  [ -n "$found" ] || exit 0
  for file in $found; do
    pid=\${file#/proc/}
    kill -9 "\${pid%/environ}"
  done
done`;

/**
 * A separate shell process that kills the guarded process groups when the run ends, or when Ovid
 * dies.
 */
export class Warden {
  readonly #shell: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #mark = crypto.randomUUID();

  constructor() {
    this.#shell = new Deno.Command("sh", {
      args: ["-c", script, "sh", `${markVariable}=${this.#mark}`],
      detached: true,
      stdin: "piped",
      stdout: "null",
      stderr: "null",
    }).spawn();
    this.#input = this.#shell.stdin.getWriter();
  }

  /** The environment variables that mark a process as part of this run. */
  get env(): Readonly<Record<string, string>> {
    return { [markVariable]: this.#mark };
  }

  /** Guards the process group that `pid` leads. */
  async guard(pid: number): Promise<void> {
    await this.#input.write(new TextEncoder().encode(`guard ${pid}\n`));
  }

  /** Stops guarding a group that was killed, since the system may reuse its id. */
  async release(pid: number): Promise<void> {
    await this.#input.write(new TextEncoder().encode(`release ${pid}\n`));
  }

  /** Kills all guarded processes, and waits until that is done. */
  async finish(): Promise<void> {
    await this.#input.close();
    await this.#shell.status;
  }
}
