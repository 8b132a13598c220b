// Starts foreign servers, in any language, through the original master's contract:
// `./process <id> <n> <port>` or `./process <config> <box> <port>` starts one, and `./stopall` in
// the same folder, if present, cleans up after all of them. Labs have arguments of their own, and
// perhaps other programs in that folder.

import { basename, dirname, join, resolve } from "@std/path";
import { quote } from "../core/text/wording.ts";
import { minimalEnvironment } from "./environment.ts";
import { FairClock } from "./fair_clock.ts";
import type { Jail } from "./jail.ts";
import {
  describeEnd,
  findProcesses,
  killProcess,
  type Launcher,
  RealProcess,
  temporaryFolder,
} from "./process.ts";
import { within } from "./wait.ts";

// The environment variable that marks a run's servers. A server may leave its process group, but it
// usually keeps its environment.
const runVariable = "OVID_MASTER_RUN";
const stopAllMsMax = 5000;
const sweepsMax = 10;

/**
 * Creates a launcher that runs the script `processFile` in its folder, or in the copy of its folder
 * in `jail`.
 *
 * @example
 * ```ts ignore
 * const report = await gradeFolder("tests", { launcher: foreignLauncher("./process") });
 * ```
 */
export function foreignLauncher(processFile: string, jail?: Jail): Launcher {
  const folder = jail?.folder ?? dirname(resolve(processFile));
  const file = join(folder, basename(processFile));
  const mark = crypto.randomUUID();
  const validateProgram = (program: string) => {
    const why = whyNotRunnable(program);
    return why && `Cannot run ${quote(program === file ? processFile : program)}: ${why}`;
  };
  return {
    needsPauses: true,
    folder,
    validate: () => validateProgram(file),
    launch({ dialect, box, count, masterPort, gridFile = "", lab }) {
      const isOther = lab !== undefined && lab.program !== "process";
      const program = isOther ? join(folder, lab.program) : file;
      const problem = validateProgram(program);
      if (problem !== undefined) throw new Error(problem);
      const place = dialect === "numeric"
        ? [box, String(count)]
        : [jail?.share(gridFile) ?? gridFile, box];
      const [command = "", ...args] = [
        ...jail?.prefix ?? [],
        `./${basename(program)}`,
        ...lab?.args ?? place,
        String(masterPort),
      ];
      return {
        command,
        args,
        cwd: folder,
        env: { ...environmentOfServers(), [runVariable]: mark },
        supervised: false,
      };
    },
    async finish() {
      // Kill first, so that no server can write again what ./stopall removes.
      await (jail === undefined ? killMarked(`${runVariable}=${mark}`) : jail.sweep());
      if (!await isFile(join(folder, "stopall"))) return [];
      const problem = await runStopAll({ folder, msMax: stopAllMsMax, jail });
      return problem === undefined ? [] : [problem];
    },
  };
}

/**
 * A minimal environment with a UTF-8 locale. Commands are in UTF-8, and some languages misread
 * them under another locale, such as that of most containers.
 */
function environmentOfServers(): Readonly<Record<string, string>> {
  const names = ["LC_ALL", "LC_CTYPE", "LANG"];
  const own = names.map((name) => Deno.env.get(name)).find((value) => value);
  return { ...minimalEnvironment(), .../utf-?8/i.test(own ?? "") ? {} : { LC_ALL: "C.UTF-8" } };
}

export async function isFile(path: string): Promise<boolean> {
  return await Deno.stat(path).then((found) => found.isFile, () => false);
}

/**
 * Why the system cannot run a script, where the shell's own message would be misleading; undefined
 * otherwise.
 *
 * @param isShellAssumed Whether a script without a shebang is run by the shell.
 */
export function whyNotRunnable(file: string, isShellAssumed = true): string | undefined {
  let interpreter: string | undefined;
  try {
    const found = Deno.statSync(file);
    if (!found.isFile) return "it is not a file";
    if (found.mode !== null && (found.mode & 0o111) === 0) return "it needs chmod +x";
    const start = startOf(file);
    interpreter = /^#![ \t]*(\/[^ \t\n]*)/.exec(start)?.[1];
    if (!isShellAssumed && interpreter === undefined && /^[\s!-~]/.test(start)) {
      return "its first line must name its interpreter, as in #!/usr/bin/env python3";
    }
    if (/^#![^\n]*\r\n/.test(start)) return "its lines end in CR LF, the shell needs LF";
    if (interpreter !== undefined) Deno.statSync(interpreter);
  } catch (error) {
    // The shell reports any other error itself.
    if (!(error instanceof Deno.errors.NotFound)) return undefined;
    return interpreter === undefined
      ? "there is no such file"
      : `its first line names ${interpreter}, which is not installed`;
  }
  return undefined;
}

function startOf(file: string): string {
  using opened = Deno.openSync(file);
  const bytes = new Uint8Array(256);
  return new TextDecoder().decode(bytes.subarray(0, opened.readSync(bytes) ?? 0));
}

/**
 * Kills the processes that have `entry` in their environment: servers that escaped from their
 * groups. This works only on systems that show environments as files, such as Linux. It repeats the
 * search, since a server may have started children meanwhile.
 */
async function killMarked(entry: string): Promise<void> {
  const isMarked = (environment: string) => environment.split("\0").includes(entry);
  for (let sweep = 0; sweep < sweepsMax; sweep++) {
    const pids = await findProcesses("environ", isMarked).catch(() => []);
    if (pids.length === 0) return;
    pids.forEach(killProcess);
  }
}

// Options for running ./build and ./stopall, which are kept from seeing other processes. Most
// stopall scripts kill by name, as with `pkill -f ./process`, which would also kill the grader and
// other users' programs. All servers have ended by then, so only files remain to be cleaned up.

export interface ContractScriptOptions {
  readonly folder: string;
  readonly msMax: number;
  readonly signal?: AbortSignal | undefined;
  /** The jail of the servers, if they are not trusted. */
  readonly jail?: Jail | undefined;
}

// Commands that show or kill processes by name or port. Stubs shadow the real ones and find
// nothing.
const hidden = [
  "fuser",
  "kill",
  "killall",
  "killall5",
  "lsof",
  "netstat",
  "pgrep",
  "pidof",
  "pkill",
  "ps",
  "skill",
  "ss",
  "top",
];
const findsNothing = "#!/bin/sh\nexit 1\n";
// The command that runs a script in its own PID namespace, where the system allows that, so that it
// cannot even name other processes. Root needs no user namespace for this, and in one would lose
// its access to other users' files.
const unshareCommand = [
  "unshare",
  "--pid",
  "--fork",
  "--kill-child",
  "--mount-proc",
  ...Deno.uid() === 0 ? [] : ["--user", "--map-current-user"],
];

/** Runs ./build. Returns the error; undefined if it ended with code 0. */
export async function runBuild(options: ContractScriptOptions): Promise<string | undefined> {
  return await runContractScript([], "./build", options, (code) => code === 0);
}

/**
 * Runs ./stopall. Returns why it could not run or end. Its exit code is ignored, since `pkill`
 * returns 1 for no match.
 */
async function runStopAll(options: ContractScriptOptions): Promise<string | undefined> {
  const isApart = await new Deno.Command("sh", {
    args: ["-c", '"$@"', "sh", ...unshareCommand, "true"],
  })
    .output();
  const hasRun = (code: number) => code !== 126 && code !== 127;
  return await runContractScript(
    isApart.success ? unshareCommand : [],
    "./stopall",
    options,
    hasRun,
  );
}

async function runContractScript(
  wrapper: readonly string[],
  name: string,
  { folder, msMax, signal, jail }: ContractScriptOptions,
  isFine: (exitCode: number) => boolean,
): Promise<string | undefined> {
  const why = whyNotRunnable(join(folder, name));
  if (why !== undefined) return `${name} cannot be run: ${why}`;
  using commands = temporaryFolder("ovid-commands-");
  for (const name of hidden) {
    await Deno.writeTextFile(join(commands.path, name), findsNothing, { mode: 0o755 });
  }
  const [command = "", ...args] = [...wrapper, ...jail?.prefix ?? [], name];
  const script = new RealProcess({
    command,
    args,
    cwd: folder,
    env: { ...environmentOfServers(), PATH: `${commands.path}:${Deno.env.get("PATH") ?? ""}` },
    supervised: false,
    // Capture standard output too, since compilers print errors on either stream.
  }, { onLine: () => {} });
  using clock = new FairClock();
  clock.watch(script.pid, false);
  const exit = await within(script.returned, msMax, { signal, clock });
  const output = exit?.signal === null && isFine(exit.code) ? undefined : await script.lastOutput();
  await script.kill();
  await jail?.sweep();
  if (output === undefined) return undefined;
  return `${name} ${exit ? describeEnd(exit) : `did not end within ${msMax / 1000} s`}` +
    (output === "" ? "" : `; its last words:\n${output.replaceAll(/^/gm, "  ")}`);
}
