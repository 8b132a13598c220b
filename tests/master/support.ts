// Shared code of the tests of the master: folders of scripts, fake servers for them, and ports.

import { fromFileUrl, join } from "@std/path";
import { Master, type MasterOptions } from "../../master/master.ts";
import type { Launcher } from "../../master/process.ts";
import type { ScriptResult } from "../../master/script_run.ts";
import { freePorts as portsInARow } from "../ports.ts";

/** The behaviour of a fake server; `own` ends with its standard input. */
export type Mode =
  | "own"
  | "correct"
  | "hang"
  | "hang-up"
  | "late"
  | "garbage"
  | "exit"
  | "escape"
  | "respawn"
  | "slow"
  | "babble"
  | "brief"
  | "counted"
  | "pieces"
  | "crlf"
  | "unended"
  | "hopeful"
  | "unlinked"
  | "greedy"
  | "sluggish";

const fakeServer = fromFileUrl(new URL("./fake_server.ts", import.meta.url));

function fakeArgs(mode: Mode, basePort: number): string[] {
  return ["run", "-A", "-q", "--no-config", fakeServer, mode, String(basePort)];
}

/** The first of `count` free ports in a row. */
export function freePorts(count: number): number {
  return portsInARow(count)[0] ?? 0;
}

/** Starts fake servers in the way a master starts its own boxes. */
export function ownLauncher(mode: Mode = "own", basePort: number = freePorts(8)): Launcher {
  return {
    launch: ({ dialect, box, count, masterPort, gridFile = "" }) => ({
      command: Deno.execPath(),
      args: [
        ...fakeArgs(mode, basePort),
        ...dialect === "numeric"
          ? [box, String(count), String(masterPort)]
          : [gridFile, box, String(masterPort)],
      ],
      supervised: true,
    }),
  };
}

/** The output and the result of a master. */
export interface Ran extends ScriptResult {
  readonly out: readonly string[];
  readonly notes: readonly string[];
}

/** Runs a script with fake servers of the master's own. */
export async function runScript(
  script: string,
  options: Partial<MasterOptions> = {},
): Promise<Ran> {
  const out: string[] = [];
  const notes: string[] = [];
  const master = new Master({
    dialect: "numeric",
    launcher: ownLauncher(),
    timeoutMs: 20_000,
    out: (line) => out.push(line),
    note: (line) => notes.push(line),
    ...options,
  });
  return { ...await master.run(ReadableStream.from(script.split("\n"))), out, notes };
}

/** A temporary folder, removed when disposed. */
export class Folder implements Disposable {
  readonly path: string = Deno.makeTempDirSync({ prefix: "ovid-test-" });

  /** The path of a file in it. */
  file(name: string): string {
    return join(this.path, name);
  }

  /** Writes files, and creates their folders. */
  write(files: Readonly<Record<string, string>>): this {
    for (const [name, text] of Object.entries(files)) {
      Deno.mkdirSync(join(this.path, name, ".."), { recursive: true });
      Deno.writeTextFileSync(this.file(name), text);
    }
    return this;
  }

  /** Writes `process`, which starts a fake server in the background and returns, as the original's did. */
  writeProcess(mode: Mode, basePort: number = freePorts(8), last = ""): string {
    const words = [Deno.execPath(), ...fakeArgs(mode, basePort)].map((word) => `'${word}'`);
    // One that exits at once is run in the foreground, so that both ways are tested.
    const end = mode === "exit" ? "" : " &";
    this.write({ process: `#!/bin/sh\n${words.join(" ")} "$@"${end}\n${last}\n` });
    Deno.chmodSync(this.file("process"), 0o755);
    return this.file("process");
  }

  /** Writes an executable script. */
  writeScript(name: string, lines: string): void {
    Deno.writeTextFileSync(this.file(name), `#!/bin/sh\n${lines}\n`, { mode: 0o755 });
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.path, { recursive: true });
  }
}

/** The grader's standard error, without the lines that only a busy machine causes. */
export const withoutLoadNotices = (stderr: string): string =>
  stderr.replaceAll(/^ovid: \S+ did not pass while the machine was busy, and runs again\n/gm, "");
