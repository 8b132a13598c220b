// The machines of a run. Each box has a folder of its own with its code, grid file and data, and so has the operator.

import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { assert } from "@std/assert";
import { join } from "@std/path";
import { ovidCommand, type ProcessResult, Running } from "../../e2e/shared/support.ts";
import { eventually } from "../../eventually.ts";
import { boxesOf, type Grid } from "./grid.ts";
import type { Release } from "./service/release.ts";

/** After this time a wait has failed. */
export const patienceMs = 120_000;

const service = new URL("./service/", import.meta.url);

export const folderNameOf = (machine: string): string => machine.replace(":", "_");
export const remove = (path: string): void => rmSync(path, { recursive: true, force: true });

export class Machines implements AsyncDisposable {
  /** The code that {@linkcode install} installs. */
  release: Release = { version: 1, bands: 2, flaw: "none" };
  /** The processes that must keep running: each box by its address, and "backup". */
  readonly #daemons = new Map<string, Running>();
  readonly #processes = new AsyncDisposableStack();
  readonly #failure = Promise.withResolvers<never>();

  /** @param program The executable of Ovid, if not that of the other tests. */
  constructor(readonly folder: string, public grid: Grid, readonly program: string | undefined) {
    this.#failure.promise.catch(() => {});
  }

  /** Rejects when a box or the backup ends by itself. */
  get failure(): Promise<never> {
    return this.#failure.promise;
  }

  get boxes(): string[] {
    return boxesOf(this.grid);
  }

  /** The boxes that run, whether the grid has them or not. */
  get running(): string[] {
    return [...this.#daemons.keys()].filter((name) => name !== "backup");
  }

  path(machine: string, ...parts: string[]): string {
    return join(this.folder, folderNameOf(machine), ...parts);
  }

  dataOf(box: string, machine = box): string {
    return this.path(machine, ".ovid", "grid", folderNameOf(box));
  }

  /** Gives a machine the present grid file and code. */
  install(machine: string): void {
    mkdirSync(this.path(machine), { recursive: true });
    Deno.writeTextFileSync(this.path(machine, "grid.json"), JSON.stringify({ agents: this.grid }));
    for (const { name } of Deno.readDirSync(service)) {
      let source = Deno.readTextFileSync(new URL(name, service));
      for (const [field, value] of Object.entries(this.release)) {
        source = source.replaceAll(`release.${field}`, JSON.stringify(value));
      }
      Deno.writeTextFileSync(this.path(machine, name), source);
    }
  }

  /** Starts a command. At its end, its output is added to the machine's log file. */
  spawn(args: readonly string[], machine = "operator"): Running {
    assert(!this.#processes.disposed, "no process starts after the end");
    const { command, args: line } = this.program === undefined
      ? ovidCommand(args)
      : { command: this.program, args };
    const heading = `${new Date().toISOString()} $ ovid ${args.join(" ")}`;
    const running = new Running([], { command, line, cwd: this.path(machine) });
    const logged = running.process.status.then(() => running.end()).then(({ code }) => {
      const output = `${running.stdout.slice(0, 20_000)}${running.stderr}`;
      appendFileSync(`${this.path(machine)}.log`, `${heading}\n${output}\nexit code ${code}\n\n`);
    });
    this.#processes.defer(() => logged);
    return this.#processes.use(running);
  }

  /** Runs a command of the operator, which may fail. */
  async attempt(...args: string[]): Promise<ProcessResult> {
    const running = this.spawn(args);
    const limit = setTimeout(() => running.kill("SIGKILL"), 2 * patienceMs);
    const { code } = await running.end();
    clearTimeout(limit);
    return { code, stdout: running.stdout, stderr: running.stderr };
  }

  /** Runs a command of the operator, which must succeed. Returns its output. */
  async ovid(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(...args);
    assert(
      code === 0,
      `ovid ${args.join(" ")} has exited with ${code}:\n${stdout.slice(-4000)}${stderr}`,
    );
    return stdout;
  }

  start(box: string, ...flags: string[]): void {
    this.#supervise(box, this.spawnBox(box, ...flags));
  }

  /** Starts a box that may end. The machines have no file in common, and so no secret. */
  spawnBox(box: string, ...flags: string[]): Running {
    this.install(box);
    return this.spawn(["box", "grid.json", box, "--insecure", ...flags], box);
  }

  startBackup(): void {
    this.#supervise("backup", this.spawn(["backup", "grid.json", "../points", "--every", "2s"]));
  }

  #supervise(name: string, running: Running): void {
    assert(!this.#daemons.has(name), `${name} runs only once`);
    this.#daemons.set(name, running);
    running.process.status.then(({ code }) => {
      if (this.#daemons.get(name) !== running) return;
      this.#failure.reject(
        new Error(`${name} has exited with ${code}:\n${running.stderr.slice(-2000)}`),
      );
    });
  }

  processOf(name: string): Running {
    const running = this.#daemons.get(name);
    assert(running !== undefined, `${name} is not running`);
    return running;
  }

  /** Stops a box or the backup, which must have logged no grave error. */
  async stop(name: string, signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    const running = this.processOf(name);
    this.#daemons.delete(name);
    running.kill(signal);
    const limit = setTimeout(
      () => this.#failure.reject(new Error(`${name} ignores ${signal}`)),
      patienceMs,
    );
    await running.end();
    clearTimeout(limit);
    const grave = /^.*(replicas?\.differ|workflow\.stuck|store\.lost|Uncaught).*/m.exec(
      running.stderr,
    );
    assert(grave === null, `${name} has logged: ${grave?.[0]}`);
  }

  async stopBoxes(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    await Promise.all(this.running.map((box) => this.stop(box, signal)));
  }

  async ready(box: string): Promise<void> {
    await this.ovid("status", "grid.json", box, "--ready", "--wait", `${patienceMs}`);
  }

  /** Waits until `ovid status` finds no trouble. */
  async healthy(): Promise<void> {
    await this.ovid("status", "grid.json", "--wait", `${patienceMs}`);
  }

  /** Returns a function that waits until a box has logged some text after this call. */
  followLog(box: string): (pattern: RegExp) => Promise<void> {
    const running = this.processOf(box);
    const from = running.stderr.length;
    return (pattern) =>
      this.until(`${box} logs ${pattern}`, () => pattern.test(running.stderr.slice(from)));
  }

  /** Waits for a condition, but not beyond the end of the run. */
  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    await eventually(what, () => {
      assert(!this.#processes.disposed, "the run has ended");
      return condition();
    }, patienceMs);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#daemons.clear();
    return this.#processes.disposeAsync();
  }
}
