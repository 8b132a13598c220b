// Three real boxes of one grid file, which a test starts, kills and robs of their disks one by one.

import { assert, assertEquals } from "@std/assert";
import { join } from "@std/path";
import { dataFolder } from "../../box/admin/folders.ts";
import { storePattern } from "../../box/store/folder.ts";
import { parseBox } from "../../core/config/address.ts";
import { freePorts, ovidCommand, Running } from "./support.ts";

/** Gives the command line that runs one build of Ovid. */
export type Build = (args: readonly string[]) => { command: string; args: readonly string[] };

export class ThreeBoxes implements AsyncDisposable {
  /** The build for the boxes and commands that start from now on. */
  build: Build = ovidCommand;
  readonly #latest = new Map<string, Running>();
  readonly #up = new Set<Running>();
  readonly #processes = new AsyncDisposableStack();
  readonly #crash = Promise.withResolvers<never>();

  constructor(
    readonly grid: string,
    readonly addresses: readonly string[] = freePorts(3).map((port) => `127.0.0.1:${port}`),
  ) {
    this.#crash.promise.catch(() => {});
  }

  /** Rejects when a box ends by itself. */
  get crash(): Promise<never> {
    return this.#crash.promise;
  }

  /** Starts a command. It is killed in the end. */
  run(...args: string[]): Running {
    assert(!this.#processes.disposed, "no process starts after the end");
    const { command, args: line } = this.build(args);
    return this.#processes.use(new Running([], { command, line }));
  }

  /** Runs a command, which must succeed. Returns its output. */
  async ovid(...args: string[]): Promise<string> {
    const running = this.run(...args);
    const { code } = await Promise.race([running.end(), this.crash]);
    assertEquals(code, 0, `ovid ${args[0]} has failed:\n${running.stdout}${running.stderr}`);
    return running.stdout;
  }

  /** Starts a box, and does not wait for it. */
  start(box: string, ...flags: string[]): Running {
    const running = this.run("box", this.grid, box, ...flags);
    this.#latest.set(box, running);
    this.#up.add(running);
    running.end().then(({ code, signal }) => {
      if (!this.#up.delete(running)) return;
      this.#crash.reject(new Error(`Box ${box} has ended by itself, with ${signal ?? code}`));
    });
    return running;
  }

  async stop(box: string, signal: Deno.Signal): Promise<void> {
    const running = this.#latest.get(box);
    assert(running !== undefined && this.#up.delete(running), `box ${box} is not running`);
    running.kill(signal);
    await running.end();
  }

  async stopAll(signal: Deno.Signal): Promise<void> {
    await Promise.all(this.addresses.map((box) => this.stop(box, signal)));
  }

  /** Waits until all boxes are ready and all replicas take part. Returns the status. */
  async whole(withinMs = 60_000): Promise<string> {
    const deadline = performance.now() + withinMs;
    while (true) {
      const status = await this.ovid("status", this.grid, "--wait", `${withinMs}`);
      // Under load some replica is always a little behind, so "3 of 3" may never show.
      if (!/stands by|is catching up|is missing| needs /.test(status)) return status;
      assert(performance.now() < deadline, `the grid is not whole:\n${status}`);
    }
  }

  /** The views that the replicas are in. Each election changes them. */
  async views(): Promise<number[]> {
    const status = await this.ovid("status", this.grid, "--json");
    return Array.from(status.matchAll(/"view": ?(\d+)/g), ([, view]) => Number(view));
  }

  /** The process id of a box; undefined while it is down. */
  pidOf(box: string): number | undefined {
    const running = this.#latest.get(box);
    return running !== undefined && this.#up.has(running) ? running.process.pid : undefined;
  }

  folderOf(box: string): string {
    return dataFolder(this.grid, parseBox(box));
  }

  /** The paths of the files in a box's journal folder whose names match. */
  filesOf(box: string, pattern: RegExp): string[] {
    const journal = join(this.folderOf(box), "journal");
    const names = Array.from(Deno.readDirSync(journal), ({ name }) => name);
    return names.filter((name) => pattern.test(name)).map((name) => join(journal, name));
  }

  storesOf(box: string): string[] {
    return this.filesOf(box, storePattern);
  }

  /** The last lines of each box's log, to explain a failure. */
  lastLines(): string {
    return Array.from(this.#latest, ([box, { stderr }]) => {
      const lines = stderr.trimEnd().split("\n").slice(-20).map((line) => line.slice(0, 300));
      return [`The log of ${box} ends with:`, ...lines].join("\n  ");
    }).join("\n");
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#up.clear();
    return this.#processes.disposeAsync();
  }
}
