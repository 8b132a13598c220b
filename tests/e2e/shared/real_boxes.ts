// The fixture for real box processes: a temporary folder, free addresses, and the boxes and commands that run there.
// Disposing of it kills them all. Tests and soaks extend it with their own agents and clients.

import { assert, AssertionError } from "@std/assert";
import { join, resolve } from "@std/path";
import { dataFolder } from "../../../admin/folders.ts";
import { storePattern } from "../../../box/store/folder.ts";
import { parseBox } from "../../../core/config/address.ts";
import { freePorts, ovidCommand, Running, Workspace } from "./support.ts";

/** Gives the command line that runs one build of Ovid. */
export type Build = (args: readonly string[]) => { command: string; args: readonly string[] };

/** The addresses of this many boxes. */
export function freeBoxes(count: number): string[] {
  return freePorts(count).map((port) => `127.0.0.1:${port}`);
}

export interface RealBoxesOptions {
  /** The addresses, or how many free ones to take; default 3. */
  readonly boxes?: number | readonly string[];
  /** The path of the grid file, from the workspace; default `grid.json`. */
  readonly grid?: string;
  /** Whether the boxes get `--supervised`, and so end with this process, however that ends. */
  readonly supervised?: boolean;
}

export class RealBoxes implements AsyncDisposable {
  readonly #resources = new AsyncDisposableStack();
  /** The working folder of each process. */
  readonly workspace = this.#resources.use(new Workspace());
  readonly grid: string;
  readonly addresses: string[];
  /** The process of each box that the test has started, and has not stopped since. */
  readonly running = new Map<string, Running>();
  /** The build for the boxes and commands that start from now on. */
  build: Build = ovidCommand;
  /** Added to the environment of the boxes and commands that start from now on. */
  env: Record<string, string> = {};
  readonly #boxFlags: readonly string[];
  /** The arguments of every process so far. */
  readonly #arguments = new Map<Running, readonly string[]>();
  /** The last process of each box, also if it was stopped. */
  readonly #latest = new Map<string, Running>();
  /** The processes of boxes that have neither ended nor been told to. */
  readonly #up = new Set<Running>();
  readonly #crash = Promise.withResolvers<never>();

  constructor({ boxes = 3, grid = "grid.json", supervised = false }: RealBoxesOptions = {}) {
    this.grid = resolve(this.workspace.path, grid);
    this.addresses = typeof boxes === "number" ? freeBoxes(boxes) : [...boxes];
    this.#boxFlags = supervised ? ["--supervised"] : [];
    this.#crash.promise.catch(() => {});
  }

  /** Rejects when a box ends by itself. */
  get crash(): Promise<never> {
    return this.#crash.promise;
  }

  /** Writes a file of the workspace, an object as JSON. Returns its path. */
  writeFile(name: string, content: string | object): string {
    const path = resolve(this.workspace.path, name);
    Deno.writeTextFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
    return path;
  }

  /** Disposes of a client, a proxy or a process in the end. What came last goes first. */
  adopt<T extends AsyncDisposable | Disposable>(resource: T): T {
    return this.#resources.use(resource);
  }

  /** Starts a command. It is killed in the end. */
  run(...args: string[]): Running {
    assert(!this.#resources.disposed, "no process starts after the end");
    const { command, args: line } = this.build(args);
    const running = new Running([], { command, line, cwd: this.workspace.path, env: this.env });
    this.#arguments.set(running, args);
    return this.adopt(running);
  }

  /** Runs a command, which must succeed. Returns its output. */
  async fine(...args: string[]): Promise<string> {
    const running = this.run(...args);
    const { code } = await Promise.race([running.end(), this.crash]);
    if (code === 0) return running.stdout;
    const failure = `ovid ${args[0]} has ended with ${code}:\n${running.stdout}${running.stderr}`;
    throw new AssertionError(failure, { cause: new Error(this.lastLines()) });
  }

  /** Starts a box, and does not wait for it. */
  startBox(box: string, ...flags: string[]): Running {
    return this.runAs(box, "box", this.grid, box, ...flags);
  }

  /** Starts all boxes, and does not wait for them. */
  startBoxes(...flags: string[]): Running[] {
    return this.addresses.map((box) => this.startBox(box, ...flags));
  }

  /** Starts a box by any command line. `box` is its name in {@linkcode running}. */
  runAs(box: string, ...args: string[]): Running {
    const running = this.run(...args, ...this.#boxFlags);
    this.running.set(box, running);
    this.#latest.set(box, running);
    this.#up.add(running);
    running.end().then(({ code, signal }) => {
      if (!this.#up.delete(running)) return;
      this.#crash.reject(new Error(`Box ${box} has ended by itself, with ${signal ?? code}`));
    });
    return running;
  }

  /** Waits until all boxes that were started are up. */
  async up(): Promise<void> {
    await Promise.all(this.running.values().map((running) => running.up()));
  }

  /** Ends a box, which must be running. */
  async stop(box: string, signal: Deno.Signal): Promise<void> {
    assert(this.pidOf(box) !== undefined, `box ${box} is not running`);
    await this.#end(box, signal);
  }

  /** Kills a box with SIGKILL, if it is running. */
  kill(box: string): Promise<void> {
    return this.#end(box, "SIGKILL");
  }

  async #end(box: string, signal: Deno.Signal): Promise<void> {
    const running = this.#latest.get(box);
    if (running === undefined) return;
    this.running.delete(box);
    this.#up.delete(running);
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
      const status = await this.fine("status", this.grid, "--wait", `${withinMs}`);
      // Under load some replica is always a little behind, so "3 of 3" may never show.
      if (!/stands by|is catching up|is missing| needs /.test(status)) return status;
      assert(performance.now() < deadline, `the grid is not whole:\n${status}`);
    }
  }

  /** The views that the replicas are in. Each election changes them. */
  async views(): Promise<number[]> {
    const status = await this.fine("status", this.grid, "--json");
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

  /** Deletes everything that a stopped box has on its disk. */
  loseDisk(box: string): Promise<void> {
    return Deno.remove(this.folderOf(box), { recursive: true });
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

  /** What a running box has logged since it was started. */
  logOf(box: string): string {
    return this.running.get(box)?.stderr ?? "";
  }

  /** What all processes have printed. */
  get logs(): string {
    return Array.from(
      this.#arguments,
      ([{ stdout, stderr }, args]) => `$ ovid ${args.join(" ")}\n${stdout}${stderr}`,
    ).join("\n");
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
    return this.#resources.disposeAsync();
  }
}
