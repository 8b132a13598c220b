// Shared code of the tests of real processes: running the program, waiting for conditions, grids on free ports.

import { assert } from "@std/assert";
import { dirname, fromFileUrl, join, resolve } from "@std/path";
import { freePorts } from "../../ports.ts";
import { eventually } from "../../eventually.ts";

export { freePorts } from "../../ports.ts";

const root = fromFileUrl(new URL("../../../", import.meta.url));

/** The program as program.ts has bundled it. Without it, the tests run the sources. */
const bundled = Deno.env.get("OVID_PROGRAM") || undefined;

export const isBundled: boolean = bundled !== undefined;

/** The command line that runs the program, or another build of it from the sources in `folder`. */
export function ovidCommand(
  args: readonly string[],
  folder = root,
): { command: string; args: string[] } {
  if (bundled !== undefined && folder === root) return { command: bundled, args: [...args] };
  return programCommand(join(folder, "cli/main.ts"), args, folder);
}

/** The command line that runs a program, which may import what the project exports. */
export function programCommand(
  file: string,
  args: readonly string[],
  folder = root,
): { command: string; args: string[] } {
  const config = join(folder, "deno.json");
  const run = ["run", "--allow-all", "--quiet", "--no-prompt", "--config", config];
  return { command: Deno.execPath(), args: [...run, file, ...args] };
}

/** A path below the project's folder. */
export function projectPath(...parts: string[]): string {
  return join(root, ...parts);
}

/** The result of a run of the program. */
export interface ProcessResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The folders of the workspaces whose grids are on free ports. */
const moved = new Set<string>();

/** The addresses of boxes are part of what a seed draws, so a simulation on free ports is another one each time. */
function assertSeeded(args: readonly string[], cwd: string): void {
  if (args[0] !== "sim" && args[0] !== "explore") return;
  const grids = args.filter((arg) => arg.endsWith(".json")).map((arg) => resolve(cwd, arg));
  const grid = grids.find((path) => moved.has(dirname(path)));
  assert(grid === undefined, `${grid} is on free ports; simulate one from copyAsIs()`);
}

/** After this time a run counts as hung. It is ended, so that its test fails and shows what it has printed. */
const runMsMax = 15 * 60_000;

/**
 * Runs the program to its end with `stdin` as its standard input. With `sources` it is never the bundled one, which cannot
 * load modules that import the project's own.
 */
export async function ovid(
  args: readonly string[],
  { stdin = "", cwd = root, sources = false }: {
    stdin?: string;
    cwd?: string;
    sources?: boolean;
  } = {},
): Promise<ProcessResult> {
  assertSeeded(args, cwd);
  const { command, args: all } = sources
    ? programCommand(join(root, "cli/main.ts"), args)
    : ovidCommand(args);
  const process = new Deno.Command(command, {
    args: all,
    cwd,
    env: { NO_COLOR: "1" },
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const writer = process.stdin.getWriter();
  // A program that ends without reading its input breaks the pipe, which is fine.
  const feeding = writer.write(new TextEncoder().encode(stdin)).then(() => writer.close()).catch(
    () => {},
  );
  const limit = setTimeout(() => process.kill("SIGKILL"), runMsMax);
  const { code, stdout, stderr } = await process.output();
  clearTimeout(limit);
  await feeding;
  const decoder = new TextDecoder();
  return { code, stdout: decoder.decode(stdout), stderr: decoder.decode(stderr) };
}

/** A running program; disposing of it kills it and waits for its end. */
export class Running implements AsyncDisposable {
  readonly process: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #readers: Promise<void>[];
  /** The exit status, once the program has ended and all its output has been read. */
  #status: Deno.CommandStatus | undefined;
  stdout = "";
  stderr = "";

  /** Runs a test's own program. */
  static program(file: string, args: readonly string[], { env = {} } = {}): Running {
    return new Running([], { env, line: programCommand(file, args).args });
  }

  constructor(
    args: readonly string[],
    { cwd = root, env = {}, line, command = Deno.execPath() }: {
      cwd?: string;
      env?: Record<string, string>;
      /** Arguments of a program other than Ovid's own. */
      line?: readonly string[];
      /** What runs it, if not Deno. */
      command?: string;
    } = {},
  ) {
    const program = line === undefined ? ovidCommand(args) : { command, args: line };
    this.process = new Deno.Command(program.command, {
      args: [...program.args],
      cwd,
      env: { NO_COLOR: "1", ...env },
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    this.#input = this.process.stdin.getWriter();
    this.#readers = [
      collect(this.process.stdout, (text) => this.stdout += text),
      collect(this.process.stderr, (text) => this.stderr += text),
    ];
    Promise.all([this.process.status, ...this.#readers]).then(([status]) => this.#status = status);
  }

  /** Waits as `eventually` does, but fails at once, with the program's output, if it ends first. */
  until<T>(what: string, condition: () => T | undefined | false): Promise<T> {
    return eventually(what, () => {
      const result = condition();
      if (this.#status === undefined || (result !== undefined && result !== false)) return result;
      const { code, signal } = this.#status;
      const output = this.stdout + this.stderr;
      throw new Error(`The program ended with ${signal ?? code} before "${what}":\n${output}`);
    });
  }

  /** Waits until the first box that it starts is up. */
  async up(): Promise<void> {
    const isUp = () => / up, seed \d/.test(this.stdout + this.stderr);
    await this.until("a box is up", isUp);
  }

  /** How many links its boxes have logged as established, including links that were lost since. */
  linksMade(): number {
    return this.stderr.split("linked to ").length - 1;
  }

  /** Writes to standard input. */
  async type(text: string): Promise<void> {
    await this.#input.write(new TextEncoder().encode(text));
  }

  /** Ends standard input. */
  async endInput(): Promise<void> {
    await this.#input.close().catch(() => {});
  }

  /** Sends a signal, if it is still running. */
  kill(signal: Deno.Signal): void {
    try {
      this.process.kill(signal);
    } catch {
      // It has already ended.
    }
  }

  /** Waits for its end. */
  async end(): Promise<Deno.CommandStatus> {
    const status = await this.process.status;
    await Promise.all([...this.#readers, this.endInput()]);
    return status;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.kill("SIGKILL");
    await this.end();
  }
}

async function collect(
  stream: ReadableStream<Uint8Array>,
  add: (text: string) => void,
): Promise<void> {
  const decoder = new TextDecoder();
  for await (const bytes of stream) add(decoder.decode(bytes, { stream: true }));
}

/**
 * Whether a box got no processor time for a second, as on a busy machine. Its links end then, as they should, so a test
 * that looks for disturbed links cannot decide anything.
 */
export function wasStarved(...boxes: readonly Running[]): boolean {
  return boxes.some(({ stderr }) => stderr.includes("it has been silent for too long"));
}

/** Replaces the ports of the boxes and gateways in the text of a grid with free ones. */
export function onFreePorts(grid: string): string {
  const port = /(?<="127\.0\.0\.1:)\d+(?=")|(?<="port": )8080\b/g;
  const used = [...new Set(grid.match(port))];
  const ports = freePorts(used.length);
  return grid.replaceAll(port, (found) => String(ports[used.indexOf(found)]));
}

/** A temporary folder for copies of the project's files; removed when disposed. */
export class Workspace implements Disposable {
  readonly path: string = Deno.makeTempDirSync({ prefix: "ovid-test-" });

  /** For real boxes: copies the files of a folder of the project, and puts its grids on free ports. */
  copy(...from: string[]): this {
    moved.add(this.path);
    for (const file of this.#copyFiles(from).filter((path) => path.endsWith(".json"))) {
      Deno.writeTextFileSync(file, onFreePorts(Deno.readTextFileSync(file)));
    }
    return this;
  }

  /** For simulations: copies the files of a folder of the project unchanged. */
  copyAsIs(...from: string[]): this {
    this.#copyFiles(from);
    return this;
  }

  /** Leaves out subfolders, and returns the paths of the copies. */
  #copyFiles(from: readonly string[]): string[] {
    const files = [...Deno.readDirSync(projectPath(...from))].filter(({ isFile }) => isFile);
    for (const { name } of files) Deno.copyFileSync(projectPath(...from, name), this.file(name));
    return files.map(({ name }) => this.file(name));
  }

  file(name: string): string {
    return join(this.path, name);
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.path, { recursive: true });
  }
}

/** A client of a line protocol over TCP: for masters' ports, and for boxes' ports in hostile tests. */
export class LineClient implements Disposable {
  readonly #connection: Deno.TcpConn;
  #received = "";
  #closed = false;
  readonly #reading: Promise<void>;

  private constructor(connection: Deno.TcpConn) {
    this.#connection = connection;
    this.#reading = this.#read();
  }

  static async connect(port: number): Promise<LineClient> {
    return new LineClient(await Deno.connect({ hostname: "127.0.0.1", port }));
  }

  /** Whether the other end has closed. */
  get closed(): boolean {
    return this.#closed;
  }

  async send(text: string | Uint8Array): Promise<void> {
    let bytes = typeof text === "string" ? new TextEncoder().encode(text) : text;
    while (bytes.length > 0) bytes = bytes.subarray(await this.#connection.write(bytes));
  }

  /** The next line received, without its line feed. */
  async line(withinMs = 60_000): Promise<string> {
    return await eventually("a line from the other end", () => {
      const end = this.#received.indexOf("\n");
      if (end < 0) {
        if (this.#closed) throw new Error("The other end closed");
        return undefined;
      }
      const line = this.#received.slice(0, end);
      this.#received = this.#received.slice(end + 1);
      return { line };
    }, withinMs).then(({ line }) => line);
  }

  async ask(command: string): Promise<string> {
    await this.send(`${command}\n`);
    return await this.line();
  }

  async #read(): Promise<void> {
    const decoder = new TextDecoder();
    const buffer = new Uint8Array(65536);
    try {
      while (true) {
        const count = await this.#connection.read(buffer);
        if (count === null) break;
        this.#received += decoder.decode(buffer.subarray(0, count), { stream: true });
      }
    } catch {
      // Closed by either end.
    }
    this.#closed = true;
  }

  [Symbol.dispose](): void {
    try {
      this.#connection.close();
    } catch {
      // Already closed.
    }
    this.#reading.catch(() => {});
  }
}
