// The temporary folder of a test grid. A shell deletes it if the test's process ends first: no hook of that process would
// run after Ctrl-C, or when a test runner kills it. Windows has no such shell, so the folder stays then.

import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

// The boxes write until they have stopped. The wait has a limit, since a container without init keeps them as zombies.
const script = `while read -r line; do boxes=$line; done
waited=0
for box in $boxes; do
  while kill -0 "$box" && [ $((waited += 1)) -le 15 ]; do sleep 1; done
done
rm -rf -- "$1"`;

export class DataFolder {
  readonly path: string = mkdtempSync(join(tmpdir(), "ovid-grid-"));
  readonly #shell = spawn("/bin/sh", ["-c", script, "sh", this.path], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  readonly #closed = new Promise((done) => {
    this.#shell.on("error", done).on("close", done).stdin.on("error", done);
  });

  constructor() {
    this.#shell.unref();
  }

  /** Tells the shell which processes write to the folder. */
  setWriters(processIds: readonly number[]): void {
    this.#shell.stdin.write(`${processIds.join(" ")}\n`);
  }

  async remove(): Promise<void> {
    // Windows may close the files of a killed process late.
    rmSync(this.path, { recursive: true, force: true, maxRetries: 10 });
    this.#shell.ref();
    this.#shell.kill("SIGKILL");
    this.#shell.stdin.destroy();
    await this.#closed;
  }
}
