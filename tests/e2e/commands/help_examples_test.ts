// Runs every example of every command's help, as a shell would, in a folder of its own that has the project's examples.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { dirname, join } from "@std/path";
import type { CommandExample } from "../../../cli/shell/command.ts";
import { commands } from "../../../cli/commands.ts";
import { originalPorts } from "../../ports.ts";
import { eventually } from "../../eventually.ts";
import { freePorts, ovidCommand, projectPath } from "../shared/support.ts";
import { searchSize } from "../../rigs/search_size.ts";

/** How long an example may take before it is killed, and has failed. */
const endMsMax = 300_000;

const fewStates = searchSize("--states 5000", "");

/** Replacements for lines that take long, draw a seed, or use fixed ports or the project's own folder by default. */
const adapted: Readonly<Record<string, (port: () => number) => string>> = {
  "ovid bench": () => "ovid bench text --rounds 1",
  "ovid bench scale --svg scale.svg": () => "ovid bench scale --rounds 1 --svg scale.svg",
  "ovid box": () => "ovid box examples/kvs/grid.json",
  "ovid explore vr": () => `ovid explore vr ${fewStates}`,
  "ovid explore vr --crashes 1 --timers 0": () =>
    `ovid explore vr --crashes 1 --timers 0 ${fewStates}`,
  "ovid explore lease": () => "ovid explore lease --states 5000",
  "ovid maelstrom -w broadcast --bin examples/maelstrom/broadcast.js --time-limit 5": () =>
    "ovid maelstrom -w broadcast --bin examples/maelstrom/broadcast.js --time-limit 2 --recovery 2",
  // With more than three nodes, the partition may be a ring, around which each message still arrives.
  "ovid maelstrom -w broadcast --bin examples/maelstrom/broadcast.js --time-limit 10 --rate 100 --nemesis partition --diagram lost.svg":
    () =>
      "ovid maelstrom -w broadcast --bin examples/maelstrom/broadcast.js --nemesis partition " +
      "--node-count 3 --time-limit 5 --rate 100 --recovery 2 --diagram lost.svg",
  "ovid sim compare examples/guide/05_two_copies/repaired.json examples/guide/06_majorities/repaired.json --runs 20":
    () =>
      "ovid sim compare examples/guide/05_two_copies/repaired.json " +
      "examples/guide/06_majorities/repaired.json --runs 20 --seed 1",
  "ovid sim kvs 1 --runs 1000": () => `ovid sim kvs 1 --runs ${searchSize(50, 1000)}`,
  "ovid chatroom 0 3 10000": (port) => `ovid chatroom 0 3 ${port()} --base-port ${port()}`,
  "ovid lab chat 0 3 10000": (port) => `ovid lab chat 0 3 ${port()} --base-port ${port()}`,
};

/** A folder in which the lines of examples can be run, all on free ports. */
class Shell implements Disposable {
  readonly path = Deno.makeTempDirSync({ prefix: "ovid-help-" });
  readonly #ports = new Map<string, number>();
  readonly #fresh = new Set<number>();

  constructor() {
    copyTree(projectPath("examples"), join(this.path, "examples"));
    // The types of these examples are wrong until Hono is installed.
    for (const name of ["conduit", "helpdesk", "hono", "recipes", "team_chat"]) {
      Deno.removeSync(join(this.path, "examples", name), { recursive: true });
    }
    // One of the original's tests; conformance_test.ts runs all of them.
    for (const end of ["input", "output"]) {
      const original = `tests/conformance/goovid/chatroom/alive.${end}`;
      const text = Deno.readTextFileSync(projectPath(original));
      for (const name of [original, `my_tests/alive.${end}`]) this.#write(name, text);
    }
    const { command, args } = ovidCommand([]);
    const quoted = [command, ...args].map((word) => `'${word}'`).join(" ");
    this.#write("bin/ovid", `#!/bin/sh\nexec ${quoted} "$@"\n`, 0o755);
    this.#write("process", '#!/bin/sh\nexec ovid chatroom "$@"\n', 0o755);
    this.#write("backup.sh", "#!/bin/sh\necho saved\n", 0o755);
    for (const box of ["a", "b"]) {
      this.#write(`.ovid/paxos/${box}/files/tmp/replica.output`, "one\ntwo\n");
    }
  }

  /** Starts a line. */
  start(line: string): Started {
    this.#freshenGrids(this.path);
    const here = adapted[line]?.(() => this.#fresher()) ?? this.#freshen(line);
    return new Started(here, this.path);
  }

  #write(name: string, text: string, mode = 0o644): void {
    const file = join(this.path, name);
    Deno.mkdirSync(dirname(file), { recursive: true });
    Deno.writeTextFileSync(file, text, { mode });
  }

  // Examples also create new grids.
  #freshenGrids(folder: string): void {
    for (const { name, isDirectory } of Deno.readDirSync(folder)) {
      const path = join(folder, name);
      if (isDirectory) this.#freshenGrids(path);
      else if (name.endsWith(".json")) {
        const text = Deno.readTextFileSync(path);
        const fresh = this.#freshen(text);
        // A file is empty for a moment while it is written, and a starting box may be reading it.
        if (fresh !== text) Deno.writeTextFileSync(path, fresh);
      }
    }
  }

  #freshen(text: string): string {
    return text.replaceAll(/(127\.0\.0\.1:|--port )(\d+)/g, (all, before, port) => {
      if (this.#fresh.has(Number(port))) return all;
      const fresh = this.#ports.get(port) ?? this.#fresher();
      this.#ports.set(port, fresh);
      return `${before}${fresh}`;
    });
  }

  #fresher(): number {
    const [port = 0] = freePorts(1);
    if (this.#fresh.has(port)) return this.#fresher();
    this.#fresh.add(port);
    return port;
  }

  /** How many boxes a line runs. */
  boxesOf(line: string): number {
    const [, grid, box] = /^ovid box (\S+\.json)( 127\S+)?/.exec(line) ?? [];
    if (grid === undefined || box !== undefined) return 1;
    return new Set(Deno.readTextFileSync(join(this.path, grid)).match(/127\.0\.0\.1:\d+/g)).size;
  }

  /** A line of the help, or of input, with this test's ports. */
  typed(line: string): string {
    return this.#freshen(line);
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.path, { recursive: true });
  }
}

function copyTree(from: string, to: string): void {
  Deno.mkdirSync(to, { recursive: true });
  for (const { name, isDirectory, isFile } of Deno.readDirSync(from)) {
    if (isDirectory && name !== ".ovid") copyTree(join(from, name), join(to, name));
    else if (isFile) Deno.copyFileSync(join(from, name), join(to, name));
  }
}

/** A running line. */
class Started implements AsyncDisposable {
  readonly #process: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #reading: Promise<unknown>;
  readonly #limit: ReturnType<typeof setTimeout>;
  printed = "";
  #ended = false;
  #late = false;

  constructor(line: string, cwd: string) {
    // The shell replaces itself by the program where it can, so that signals reach the program.
    const shell = new Deno.Command("bash", {
      args: ["-c", /^ovid [^<>*]*$/.test(line) ? `exec ${line}` : line],
      cwd,
      env: { NO_COLOR: "1", PATH: `${join(cwd, "bin")}:${Deno.env.get("PATH")}` },
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    });
    this.#process = shell.spawn();
    this.#process.status.then(() => this.#ended = true);
    this.#input = this.#process.stdin.getWriter();
    this.#reading = Promise.all(
      [this.#process.stdout, this.#process.stderr].map(async (stream) => {
        for await (const text of stream.pipeThrough(new TextDecoderStream())) this.printed += text;
      }),
    );
    this.#limit = setTimeout(() => {
      this.#late = true;
      this.signal("SIGKILL");
    }, endMsMax);
  }

  /** Types lines, and ends the input. */
  async type(lines: readonly string[]): Promise<void> {
    const text = lines.map((line) => `${line}\n`).join("");
    // A program that has ended reads no more, which is fine.
    await this.#input.write(new TextEncoder().encode(text)).catch(() => {});
    await this.#input.close().catch(() => {});
  }

  /** Waits until it has printed `text`, so many times. */
  async prints(text: string, times = 1): Promise<void> {
    await eventually(`${JSON.stringify(text)} printed`, () => {
      if (this.printed.split(text).length > times) return true;
      if (this.#ended) throw new Error(`It ended before it printed ${text}:\n${this.printed}`);
      return false;
    }, endMsMax);
  }

  signal(signal: Deno.Signal): void {
    try {
      this.#process.kill(signal);
    } catch {
      // It has already ended.
    }
  }

  /** Waits for its end, and returns the exit code. */
  async end(): Promise<number> {
    const { code } = await this.#process.status;
    await this.#reading;
    clearTimeout(this.#limit);
    assert(!this.#late, `It did not end within ${endMsMax} ms:\n${this.printed}`);
    return code;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.signal("SIGTERM");
    await this.type([]);
    await this.end();
  }
}

async function run(line: string, example: Partial<CommandExample>): Promise<void> {
  const { input = [], after = [], beside = [], serves, code = 0 } = example;
  using _ = / (grade|master)\b/.test(line) ? await originalPorts() : undefined;
  using shell = new Shell();
  await using stack = new AsyncDisposableStack();
  // The boxes of a new grid wait for each other, or for `ovid init`.
  await Promise.all(beside.map(async (other) => {
    const process = stack.use(shell.start(other));
    if (!line.startsWith("ovid init")) await process.prints("up, seed", shell.boxesOf(other));
  }));
  for (const earlier of after) {
    await using process = shell.start(earlier);
    await process.type([]);
    assertEquals(await process.end(), 0, `${earlier}\n${process.printed}`);
  }
  await using process = shell.start(line);
  if (serves !== undefined) {
    await process.prints(serves);
    process.signal("SIGTERM");
    // The exit code of shells: 128 plus the number of the signal.
    assertEquals(await process.end(), 143, process.printed);
    return;
  }
  await process.type(input.map((typed) => shell.typed(typed)));
  const ended = await process.end();
  assert([code].flat().includes(ended), `exit code ${ended}, expected ${code}: ${process.printed}`);
  assertEquals(process.printed.includes("Unknown"), false, process.printed);
}

for (const entry of commands) {
  const { name, examples } = await entry.load();
  Deno.test(`ovid help ${name} has examples of itself`, () => {
    assertEquals(name, entry.name);
    assertStringIncludes(Object.keys(examples).join("\n"), `ovid ${name}`);
  });
  for (const [line, about] of Object.entries(examples)) {
    Deno.test(`ovid help ${name}: ${line}`, () =>
      run(line, typeof about === "string" ? {} : about));
  }
}

Deno.test("an example that fails, does not serve or prints something else is noticed", async () => {
  const failing: [line: string, needs: Partial<CommandExample>][] = [
    ["ovid check nowhere.json", {}],
    ["ovid help", { serves: "what it never prints" }],
    ["ovid help", { code: 1 }],
    ["ovid help", { after: ["ovid chek"] }],
  ];
  for (const [line, needs] of failing) {
    const failed = await run(line, needs).then(() => false, () => true);
    assert(failed, JSON.stringify([line, needs]));
  }
});
