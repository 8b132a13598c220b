// The servers that a master has started: checks which can be started, knows which are running, and makes sure that none
// is left behind.

import { readBox } from "../core/config/address.ts";
import { oneOf, quote } from "../core/config/wording.ts";
import { messageOf } from "../core/error.ts";
import { accepts } from "./conversation.ts";
import { type Platform, thisMachine } from "./platform.ts";
import type { Launch, LaunchCommand, Launcher, ServerProcess } from "./process.ts";
import { crashMsMax, Server } from "./server.ts";
import type { Dialect, StartCommand } from "./script.ts";

export interface FleetOptions {
  readonly dialect: Dialect;
  readonly launcher: Launcher;
  /** Default: this machine. */
  readonly platform?: Platform | undefined;
  /** Writes a line to standard error. */
  readonly note: (line: string) => void;
  /** The grid file, and the canonical names of its boxes; only in the box dialect. */
  readonly gridFile?: string | undefined;
  readonly boxes?: readonly string[] | undefined;
  /** The folder for the data of this run; undefined if each server uses its own. */
  readonly dataDir?: string;
  /** Added to the ports that the script names. */
  readonly portOffset?: number;
  readonly debug?: boolean;
}

/** Receives a server's line for the script, and whether it is an answer. */
export type LineListener = (server: string, line: string, isAnswer: boolean) => void;

const unsafeInFileNames = /[^\w.-]/g;
const portMax = 65535;
const notesMax = 1000;

/** A server cannot start, through no fault of the servers. */
export class HindranceError extends Error {}

export class Fleet {
  readonly #options: FleetOptions;
  readonly #platform: Platform;
  readonly #onLine: LineListener;
  // Keyed by the names as the script spells them, as in the original.
  readonly #servers = new Map<string, Server>();
  /** The earlier servers of labs, under the names of others. */
  readonly #replaced: Server[] = [];
  readonly #noted = new Set<string>();

  constructor(options: FleetOptions, onLine: LineListener) {
    this.#options = options;
    this.#platform = options.platform ?? thisMachine;
    this.#onLine = onLine;
  }

  get(name: string): Server | undefined {
    return this.#servers.get(name);
  }

  /** All servers that were started, in the order of their first start; a restarted one counts once. */
  get all(): Server[] {
    return [...this.#servers.values()];
  }

  /** The name of a server in error messages. */
  title(name: string): string {
    return `${this.#options.dialect === "numeric" ? "Server" : "Box"} ${name}`;
  }

  /** Why no server has this name. */
  unknown(name: string): string {
    const canonical = this.#canonical(name);
    const other = this.all.find((each) => each.canonical === canonical);
    return `${this.title(name)} was never started` +
      (other === undefined ? "" : ` under this name, but as ${other.name}`);
  }

  /**
   * Starts the process of a server. It may take some time until the server can be reached.
   *
   * @throws {HindranceError} if the script or this machine keeps it from starting.
   * @throws {Error} if it cannot start because of the servers themselves.
   */
  async start(command: StartCommand, over: AbortSignal): Promise<Server> {
    const { box: name } = command;
    const { debug, note } = this.#options;
    const title = this.title(name);
    const canonical = this.#canonical(name);
    const port = command.port === undefined
      ? this.#platform.freePort()
      : command.port + (this.#options.portOffset ?? 0);
    const never = this.#whyNever(canonical, port);
    // A lab's server may fail to crash. The original master started another one all the same.
    const isLab = command.lab !== undefined;
    const why = never ?? await this.#whyNotNow(isLab ? undefined : canonical, port);
    if (why !== undefined) {
      const message = `Cannot start ${title}: ${why}`;
      // Once a server has run, it may be in the way itself.
      const isBlameless = never !== undefined || this.#servers.size === 0;
      throw isBlameless ? new HindranceError(message) : new Error(message);
    }
    const before = this.#servers.get(name);
    if (!isLab) await before?.kill();
    else if (before !== undefined) this.#replaced.push(before);
    const launch = this.#options.launcher.launch(this.#launchOf(command, canonical, port));
    // Foreign servers may take this long to notice a crash. Some that have dropped a server from their lists still
    // crash when it returns.
    if (!launch.supervised && before?.crashedAt !== undefined) {
      const { clock } = this.#platform;
      await clock.pause(before.crashedAt + crashMsMax - clock.now(), over);
    }
    const process = this.#spawn(launch, debug ? (line) => note(`${name} | ${line}`) : undefined);
    const server = new Server({
      name,
      title,
      canonical,
      port,
      platform: this.#platform,
      process,
      onLine: (line, isAnswer) => this.#onLine(name, line, isAnswer),
      note: (text) => this.#noteOnce(`${title} ${text}`),
    });
    this.#servers.set(name, server);
    if (command.port === undefined) note(`${title} takes commands on port ${port}`);
    return server;
  }

  /**
   * Waits until all running servers list each other as alive, and no server that has crashed or never started: at first
   * a server may assume that all are alive. Returns the servers that did not, and the names that they should have
   * listed.
   */
  async untilLinked(
    deadline: number,
    signal: AbortSignal,
  ): Promise<{ late: readonly Server[]; wanted: readonly string[] }> {
    const wanted = this.#running().map(({ canonical }) => canonical);
    // A server that we could not reach in time may still be alive to others.
    const started = new Set(
      this.all.filter(({ crashedAt }) => crashedAt === undefined).map(({ canonical }) => canonical),
    );
    const isRight = (alive: ReadonlySet<string>) =>
      wanted.every((name) => alive.has(name)) && alive.isSubsetOf(started);
    return { late: await this.#untilListed(isRight, deadline, signal), wanted };
  }

  /** Waits until no running server lists `gone` as alive. Returns those that still do at the deadline. */
  async untilUnlinked(gone: Server, deadline: number, signal: AbortSignal): Promise<Server[]> {
    return await this.#untilListed((alive) => !alive.has(gone.canonical), deadline, signal);
  }

  /** Ends all servers. Returns the errors. */
  async end(): Promise<string[]> {
    const signal = new AbortController().signal;
    const problems: string[] = [];
    for (const server of this.#silenced()) {
      if (!await accepts(server.port, this.#platform.dial)) continue;
      const { title } = server;
      problems.push(`${title} accepts connections on port ${server.port} again, after its crash`);
    }
    await Promise.all([...this.#replaced, ...this.all].map((server) => server.kill()));
    for (const problem of await this.#options.launcher.finish?.() ?? []) {
      this.#options.note(problem);
    }
    const deadline = this.#platform.clock.now() + crashMsMax;
    await Promise.all(this.all.map(async (server) => {
      if (await server.silent(deadline, signal)) return;
      problems.push(
        `${server.title} was left behind: port ${server.port} still accepts connections`,
      );
    }));
    return problems;
  }

  #spawn(launch: LaunchCommand, onLine: ((line: string) => void) | undefined): ServerProcess {
    try {
      return this.#platform.start(launch, onLine === undefined ? {} : { onLine });
    } catch (error) {
      throw new HindranceError(`Cannot start a process: ${messageOf(error)}`, { cause: error });
    }
  }

  /** Writes a note only once, since a server may cause it again and again. */
  #noteOnce(text: string): void {
    if (this.#noted.has(text) || this.#noted.size >= notesMax) return;
    this.#noted.add(text);
    this.#options.note(text);
  }

  /** The crashed servers whose ports must be closed by now. */
  #silenced(): Server[] {
    const ports = new Set(
      this.all.filter(({ crashedAt }) => crashedAt === undefined).map(({ port }) => port),
    );
    return this.all.filter((each) =>
      each.crashedAt !== undefined && !each.survived && !ports.has(each.port)
    );
  }

  #running(): Server[] {
    return this.all.filter(({ conversation }) => conversation !== undefined);
  }

  #canonical(name: string): string {
    if (this.#options.dialect === "box") return readBox(name).box ?? name;
    return /^\d+$/.test(name) ? String(Number(name)) : name;
  }

  /** Waits until each running server lists the right ones as alive. Returns the servers that missed the deadline. */
  async #untilListed(
    isRight: (alive: ReadonlySet<string>) => boolean,
    deadline: number,
    signal: AbortSignal,
  ): Promise<Server[]> {
    const running = this.#running();
    const fits = (names: readonly string[]) =>
      isRight(new Set(names.map((name) => this.#canonical(name))));
    const inTime = await Promise.all(running.map((server) => server.lists(fits, deadline, signal)));
    return running.filter((_, index) => !inTime[index]);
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

  /** @param canonical Undefined if the server may run already. */
  async #whyNotNow(canonical: string | undefined, port: number): Promise<string | undefined> {
    for (const other of this.all) {
      if (other.crashedAt !== undefined || (other.canonical !== canonical && other.port !== port)) {
        continue;
      }
      if (other.conversation === undefined && !await accepts(other.port, this.#platform.dial)) {
        continue;
      }
      return other.canonical === canonical
        ? "it is already running"
        : `port ${port} belongs to ${other.title}`;
    }
    if (!await accepts(port, this.#platform.dial)) return undefined;
    const survivor = this.all.find((each) => each.crashedAt !== undefined && each.port === port);
    return survivor === undefined
      ? `another program accepts connections on port ${port}`
      : `port ${port} accepts connections in spite of the crash of ${survivor.title}`;
  }
}
