// The servers that a master has started: checks which can be started, knows which are running, and
// makes sure that none is left behind.

import { readBox } from "../core/config/address.ts";
import { oneOf, quote } from "../core/text/wording.ts";
import { messageOf } from "../core/error.ts";
import { accepts } from "./conversation.ts";
import type { Launch, LaunchCommand, Launcher, ServerProcess } from "./process.ts";
import type { ScriptRun, ScriptRunOptions } from "./script_run.ts";
import { crashMsMax, ServerUnderTest, startMsMax } from "./server.ts";
import type { ScriptDialect, StartCommand } from "./script.ts";

export interface FleetOptions extends ScriptRunOptions {
  readonly dialect: ScriptDialect;
  readonly launcher: Launcher;
  /** The grid file, and the canonical names of its boxes; only in the box dialect. */
  readonly gridFile?: string | undefined;
  readonly boxes?: readonly string[] | undefined;
  /** The folder for the data of this run; undefined if each server uses its own. */
  readonly dataDir?: string;
  /** An offset that is added to the ports that the script names. */
  readonly portOffset?: number;
  readonly debug?: boolean;
}

/** Receives each line that a server sends to the script, and whether it is an answer. */
export type LineListener = (server: string, line: string, isAnswer: boolean) => void;

const unsafeInFileNames = /[^\w.-]/g;
const portMax = 65535;
const notesMax = 1000;

export class Fleet {
  readonly #options: FleetOptions;
  readonly #run: ScriptRun;
  readonly #onLine: LineListener;
  // Keyed by the names as the script spells them, as in the original master.
  readonly #servers = new Map<string, ServerUnderTest>();
  /** Every server in the order of the starts, including those that a restart has replaced. */
  readonly #started: ServerUnderTest[] = [];
  readonly #noted = new Set<string>();

  constructor(options: FleetOptions, run: ScriptRun, onLine: LineListener) {
    this.#options = options;
    this.#run = run;
    this.#onLine = onLine;
  }

  get(name: string): ServerUnderTest | undefined {
    return this.#servers.get(name);
  }

  /**
   * All servers that were started, in the order of their first start; a restarted one counts once.
   */
  get all(): ServerUnderTest[] {
    return [...this.#servers.values()];
  }

  /** The name of a server in error messages. */
  title(name: string): string {
    return `${this.#options.dialect === "numeric" ? "Server" : "Box"} ${name}`;
  }

  /** The error message for a name that no server has. */
  unknown(name: string): string {
    const canonical = this.#canonical(name);
    const other = this.all.find((each) => each.canonical === canonical);
    return `${this.title(name)} was never started` +
      (other === undefined ? "" : ` under this name, but as ${other.name}`);
  }

  /**
   * Starts the process of a server, which may take some time to listen. If it cannot start, the run
   * gets a fault.
   */
  async start(command: StartCommand): Promise<ServerUnderTest | undefined> {
    return await this.#start(command).catch((error) => void this.#run.fault(messageOf(error)));
  }

  async #start(command: StartCommand): Promise<ServerUnderTest> {
    const { box: name } = command;
    const { debug, note } = this.#options;
    const title = this.title(name);
    const canonical = this.#canonical(name);
    const port = command.port === undefined
      ? this.#run.platform.freePort()
      : command.port + (this.#options.portOffset ?? 0);
    const never = this.#whyNever(canonical, port);
    // A lab's server may ignore its crash command. The original master started another one anyway.
    const isLab = command.lab !== undefined;
    const why = never ?? await this.#whyNotNow(isLab ? undefined : canonical, port);
    if (why !== undefined) {
      // Blame the machine only if no server has run yet, or the start can never work. Otherwise an
      // earlier server may be the obstacle.
      this.#run.hindered ||= never !== undefined || this.#servers.size === 0;
      throw new Error(`Cannot start ${title}: ${why}`);
    }
    const before = this.#servers.get(name);
    if (!isLab) await before?.kill();
    const launch = this.#options.launcher.launch(this.#launchOf(command, canonical, port));
    // Wait until the crash is `crashMsMax` old, since foreign servers may take that long to notice
    // it. Some fail if a server returns sooner, even after dropping it from their lists.
    if (!launch.supervised && before?.crashedAt !== undefined) {
      await this.#run.pause(before.crashedAt + crashMsMax - this.#run.clock.now());
    }
    const process = this.#spawn(launch, debug ? (line) => note(`${name} | ${line}`) : undefined);
    const server = new ServerUnderTest({
      name,
      title,
      canonical,
      port,
      run: this.#run,
      process,
      line: (line, isAnswer) => this.#onLine(name, line, isAnswer),
      note: (text) => this.#noteOnce(`${title} ${text}`),
    });
    this.#servers.set(name, server);
    this.#started.push(server);
    if (command.port === undefined) note(`${title} takes commands on port ${port}`);
    return server;
  }

  /**
   * Waits until all running servers list each other as alive, and list none that has crashed or
   * never started. A new server may at first assume that all are alive.
   */
  async untilLinked(): Promise<void> {
    const wanted = this.#running().map(({ canonical }) => canonical);
    // A server that we could not reach in time may still be alive to others.
    const started = new Set(this.#uncrashed().map(({ canonical }) => canonical));
    const isRight = (alive: ReadonlySet<string>) =>
      wanted.every((name) => alive.has(name)) && alive.isSubsetOf(started);
    const names = wanted.join(", ");
    const lapse = `did not call all of ${names} alive within ${startMsMax / 1000} s of a start`;
    await this.#untilListed(isRight, this.#run.clock.now() + startMsMax, lapse);
  }

  /** Waits until no running server lists `gone` as alive. */
  async untilUnlinked(gone: ServerUnderTest, deadline: number): Promise<void> {
    const lapse = `still called ${gone.name} alive ${crashMsMax / 1000} s after its crash`;
    await this.#untilListed((alive) => !alive.has(gone.canonical), deadline, lapse);
  }

  /** Ends all servers. Returns the errors. */
  async end(): Promise<string[]> {
    const problems: string[] = [];
    // The port of a crashed server must be closed by now, unless another server has got it.
    const usedPorts = new Set(this.#uncrashed().map(({ port }) => port));
    for (const { title, port, survived } of this.all) {
      if (survived || usedPorts.has(port) || !await accepts(port, this.#run.platform.dial)) {
        continue;
      }
      problems.push(`${title} accepts connections on port ${port} again, after its crash`);
    }
    await Promise.all(this.#started.map((server) => server.kill()));
    for (const server of this.#started) {
      this.#run.keepErrorOutput(server.title, await server.lastOutput());
    }
    for (const problem of await this.#options.launcher.finish?.() ?? []) {
      this.#options.note(problem);
    }
    const deadline = this.#run.clock.now() + crashMsMax;
    await Promise.all(this.all.map(async (server) => {
      if (await server.silent(deadline)) return;
      problems.push(
        `${server.title} was left behind: port ${server.port} still accepts connections`,
      );
    }));
    return problems;
  }

  #spawn(launch: LaunchCommand, onLine: ((line: string) => void) | undefined): ServerProcess {
    try {
      return this.#run.platform.start(launch, { onLine });
    } catch (error) {
      this.#run.hindered = true;
      throw new Error(`Cannot start a process: ${messageOf(error)}`, { cause: error });
    }
  }

  /** Writes a note only once, since a server may trigger it repeatedly. */
  #noteOnce(text: string): void {
    if (this.#noted.has(text) || this.#noted.size >= notesMax) return;
    this.#noted.add(text);
    this.#options.note(text);
  }

  #uncrashed(): ServerUnderTest[] {
    return this.all.filter(({ crashedAt }) => crashedAt === undefined);
  }

  #running(): ServerUnderTest[] {
    return this.all.filter(({ conversation }) => conversation !== undefined);
  }

  #canonical(name: string): string {
    if (this.#options.dialect === "box") return readBox(name).box ?? name;
    return /^\d+$/.test(name) ? String(Number(name)) : name;
  }

  /**
   * Waits until each running server's list of live servers is right. For those that miss the
   * deadline, it writes `lapse` as a note.
   */
  async #untilListed(
    isRight: (alive: ReadonlySet<string>) => boolean,
    deadline: number,
    lapse: string,
  ): Promise<void> {
    const running = this.#running();
    const fits = (names: readonly string[]) =>
      isRight(new Set(names.map((name) => this.#canonical(name))));
    const inTime = await Promise.all(running.map((server) => server.lists(fits, deadline)));
    const late = running.filter((_, index) => !inTime[index]).map(({ title }) => title).join(", ");
    if (late !== "" && !this.#run.signal.aborted) this.#options.note(`${late} ${lapse}`);
  }

  #launchOf(command: StartCommand, canonical: string, masterPort: number): Launch {
    const { kind: _kind, port: _port, ...named } = command;
    const { dialect, gridFile, dataDir: all, portOffset = 0, debug = false } = this.#options;
    const dataDir = all && `${all}/${canonical.replaceAll(unsafeInFileNames, "_")}`;
    return { ...named, dialect, masterPort, portOffset, debug, gridFile, dataDir };
  }

  #whyNever(canonical: string, port: number): string | undefined {
    const { boxes } = this.#options;
    if (boxes !== undefined && !boxes.includes(canonical)) {
      return `${quote(canonical)} is not in the grid, expected ${oneOf(boxes)}`;
    }
    return port > portMax ? `its port would be ${port}, expected at most ${portMax}` : undefined;
  }

  /**
   * @param canonical The server's name; undefined if it may be started while it is still running.
   */
  async #whyNotNow(canonical: string | undefined, port: number): Promise<string | undefined> {
    const { dial } = this.#run.platform;
    for (const other of this.#uncrashed()) {
      if (other.canonical !== canonical && other.port !== port) continue;
      if (other.conversation === undefined && !await accepts(other.port, dial)) continue;
      return other.canonical === canonical
        ? "it is already running"
        : `port ${port} belongs to ${other.title}`;
    }
    if (!await accepts(port, dial)) return undefined;
    const survivor = this.all.find((each) => each.crashedAt !== undefined && each.port === port);
    return survivor === undefined
      ? `another program accepts connections on port ${port}`
      : `port ${port} accepts connections in spite of the crash of ${survivor.title}`;
  }
}
