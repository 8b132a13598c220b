// A box as a child of a test, in Node or Deno. It ends when its standard input closes, so it cannot outlive the test.

// deno-lint-ignore-file ovid/no-flags -- It runs the command.

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { StartGridOptions } from "./options.ts";
import { isWindows, slashed, systemHas } from "../../box/system.ts";
import { sourceFlags } from "../../core/engine_flags.ts";

const linesMax = 30;

export class BoxProcess {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<void>;
  /** The last lines of the box's log. */
  readonly lines: string[] = [];
  /** How it has ended, in words; undefined while it runs. */
  end: string | undefined;

  constructor(name: string, args: readonly string[], options: StartGridOptions) {
    const [program = "", ...first] = options.command ?? ownCommand();
    const child = this.#child = spawn(program, [...first, "box", ...args, "--supervised"], {
      env: { ...process.env, NO_COLOR: "1", ...options.env },
    });
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on("line", (line) => {
        // Such lines are news for `ovid box GRID`.
        if (line.startsWith("\x1e")) return;
        if (this.lines.push(line) > linesMax) this.lines.shift();
        options.log?.(`${name} | ${line}`);
      });
    }
    this.#closed = new Promise<string>((resolve) => {
      child.on("error", ({ message }) => resolve(message));
      child.on("close", (code, signal) => resolve(`it has ended with ${signal ?? `code ${code}`}`));
    }).then((end) => void (this.end = end));
  }

  /** The process id; undefined unless the box runs. */
  get processId(): number | undefined {
    return this.end === undefined ? this.#child.pid : undefined;
  }

  async kill(signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    const child = this.#child;
    if (this.end === undefined && child.exitCode === null && child.signalCode === null) {
      const exited = new Promise((done) => child.once("exit", done));
      if (signal === "SIGTERM" && !systemHas.signals) child.stdin.end();
      else child.kill(signal);
      await Promise.race([exited, this.#closed]);
    }
    // A process that an activity has started may hold the other ends.
    for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy();
    await this.#closed;
  }
}

/** The program that this library belongs to: the npm package, the sources, or the executable that runs the test. */
function ownCommand(): string[] {
  const here = import.meta.url.startsWith("file:") ? slashed(fileURLToPath(import.meta.url)) : "";
  const [, installed] = /^(.*)\/lib\/node\/[^/]+$/.exec(here) ?? [];
  if (installed !== undefined) {
    return isWindows ? ["node", `${installed}/lib/windows.js`] : [`${installed}/entry/ovid.bin`];
  }
  const [, root] = /^(.*)\/admin\/test_grid\/[^/]+$/.exec(here) ?? [];
  if (root !== undefined && existsSync(join(root, "cli/main.ts"))) {
    const flags = ["--allow-all", "--quiet", sourceFlags, "--config", join(root, "deno.json")];
    return [Deno.execPath(), "run", ...flags, join(root, "cli/main.ts")];
  }
  return [process.env.OVID_EXE ?? "ovid"];
}
