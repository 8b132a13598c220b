// A jail for a submission that is not trusted. Its programs run in a copy of its folder, as a user
// who owns nothing else. So they cannot read the grader's files, write a report, or signal other
// processes. This needs root, but no namespaces, which containers such as Gradescope's do not
// allow.

import { basename, join } from "@std/path";
import { pause } from "../transport/pause.ts";
import { findProcesses, killProcess } from "./process.ts";

/** The resource limits of a jail. `nproc` counts all processes and threads of the submission. */
const limits = { nproc: 500, data: 1024 ** 3, fsize: 100 * 1024 ** 2, core: 0 };

// The script that enters the jail. It makes these processes the first that the kernel kills when
// memory runs out. It keeps only PATH, since the environment may have the grader's secrets.
const enter = `echo 1000 >/proc/self/oom_score_adj
exec prlimit ${Object.entries(limits).map(([name, most]) => `--${name}=${most}`).join(" ")} \\
  setpriv --reuid="$0" --regid="$0" --clear-groups --no-new-privs \\
  env -i PATH="$PATH" HOME="$PWD" LANG=C.UTF-8 "$@"`;

// Folders in which every user may leave files.
const shared = ["/tmp", "/var/tmp", "/dev/shm"];
const sweepsMax = 100;
const sweepMs = 10;

export class Jail implements AsyncDisposable {
  /** The copy of the submission's folder. */
  readonly folder: string;
  /** The command prefix that runs a command inside this jail. */
  readonly prefix: readonly string[];
  readonly #home: string;
  readonly #user: number;

  private constructor(home: string, user: number) {
    this.#home = home;
    this.#user = user;
    this.folder = join(home, "submission");
    this.prefix = ["sh", "-c", enter, String(user)];
  }

  /**
   * Copies a submission into a new jail.
   *
   * @throws {Error} if this machine cannot provide a jail.
   */
  static async open(submission: string): Promise<Jail> {
    if (Deno.build.os !== "linux" || Deno.uid() !== 0) {
      throw new Error(
        "only root on Linux can run programs as another user. Use sudo or a container",
      );
    }
    const user = await drawUser();
    const home = await Deno.makeTempDir({ prefix: "ovid-jail-" });
    const jail = new Jail(home, user);
    try {
      await Deno.chown(home, 0, user);
      await Deno.chmod(home, 0o750);
      await Deno.mkdir(jail.folder);
      await outputOf("cp", "-RP", "--", `${submission}/.`, jail.folder);
      await outputOf("chown", "-hR", `${user}:${user}`, jail.folder);
      await outputOf(...jail.prefix, "true");
      return jail;
    } catch (error) {
      await jail[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Which of these files and folders the submission can open. */
  async reaches(paths: readonly string[]): Promise<string[]> {
    const test = 'for path; do [ ! -r "$path" ] && [ ! -x "$path" ] || echo "$path"; done';
    const found = await outputOf(...this.prefix, "sh", "-c", test, "sh", ...paths);
    return found.split("\n").filter((path) => path !== "");
  }

  /** Copies a file to a place where the submission can read it. */
  share(file: string): string {
    const copy = join(this.#home, basename(file));
    Deno.copyFileSync(file, copy);
    Deno.chmodSync(copy, 0o644);
    return copy;
  }

  /** Kills all processes of the submission, even those that have left their process group. */
  async sweep(): Promise<void> {
    // Skip zombies, which have already ended.
    const isOwn = (status: string) =>
      /^State:\t[^ZX]/m.test(status) && status.includes(`\nUid:\t${this.#user}\t`);
    for (let sweep = 0; sweep < sweepsMax; sweep++) {
      const pids = await findProcesses("status", isOwn);
      if (pids.length === 0) return;
      // `kill -1` as the jail's user reaches all processes at once, even if they fork. They might
      // kill the sender first, so each is also killed by its id.
      await new Deno.Command("sh", {
        args: ["-c", "kill -9 -1"],
        cwd: "/",
        uid: this.#user,
        gid: this.#user,
        stdin: "null",
        stdout: "null",
        stderr: "null",
      }).output();
      pids.forEach(killProcess);
      await pause(sweepMs);
    }
  }

  /** Ends the submission's processes, and removes all of its files. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.sweep();
    const own = ["-user", String(this.#user), "-prune", "-exec", "rm", "-rf", "--", "{}", "+"];
    const args = [...shared, ...own, "-o", "-type", "d", "!", "-perm", "-2", "-prune"];
    // The exit code is ignored, since `find` fails for folders that this system lacks.
    await new Deno.Command("find", { args, stdout: "null", stderr: "null" }).output();
    // Use rm, since Deno.remove would overflow the grader's stack on 60,000 nested folders.
    await outputOf("rm", "-rf", "--", this.#home);
  }
}

// Picks a random user id that this system does not have, and no other grader uses. Systems leave
// the numbers above 1879048192 unused (systemd, "Users, Groups, UIDs and GIDs"), but a container
// may have only the first 65,536.
async function drawUser(): Promise<number> {
  const [random = 0] = crypto.getRandomValues(new Uint32Array(1));
  const ranges = (await Deno.readTextFile("/proc/self/uid_map")).trim().split("\n");
  const [first = 0, , count = 0] = ranges.at(-1)?.trim().split(/ +/).map(Number) ?? [];
  return first + count > 2 ** 31 ? 1_879_048_192 + random % 2 ** 28 : 2000 + random % 50_000;
}

async function outputOf(...line: readonly string[]): Promise<string> {
  const [command = "", ...args] = line;
  const { success, stdout, stderr } = await new Deno.Command(command, { args }).output();
  const text = new TextDecoder();
  if (success) return text.decode(stdout);
  throw new Error(`${command} failed: ${text.decode(stderr).trim()}`);
}

const network = 0x4000_0000; // CLONE_NEWNET
const setFlags = 0x8914n; // SIOCSIFFLAGS
const up = 1; // IFF_UP
const inet = 2;
const datagram = 2; // AF_INET, SOCK_DGRAM
const flagsAt = 16; // In an ifreq, after the interface's name.

const symbols = {
  open: { parameters: ["buffer", "i32"], result: "i32" },
  unshare: { parameters: ["i32"], result: "i32" },
  setns: { parameters: ["i32", "i32"], result: "i32" },
  socket: { parameters: ["i32", "i32", "i32"], result: "i32" },
  ioctl: { parameters: ["i32", "usize", "buffer"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
} as const;

/**
 * Restricts this process and its children to the loopback network. Returns whether it succeeded:
 * this needs root on Linux, and most containers do not allow it. Must be called before anything
 * listens or connects.
 */
export function keepLoopbackOnly(): boolean {
  const { open, unshare, setns, socket, ioctl, close } = Deno.dlopen("libc.so.6", symbols).symbols;
  const before = open(new TextEncoder().encode("/proc/thread-self/ns/net\0"), 0);
  // `unshare` moves only the current thread, which is the one that opens sockets and starts
  // processes.
  if (unshare(network) !== 0) return false;
  const request = new Uint8Array(40);
  request.set(new TextEncoder().encode("lo"));
  request[flagsAt] = up;
  const any = socket(inet, datagram, 0);
  const isUp = ioctl(any, setFlags, request) === 0;
  if (!isUp) setns(before, network);
  close(any);
  close(before);
  return isUp;
}
