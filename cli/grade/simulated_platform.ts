// The platform of `ovid grade --simulated`: its servers are simulated boxes, and its time is
// virtual, so a sleep takes no real time.

import { masterPortMin } from "../../box/links/master_port.ts";
import { readBox } from "../../core/config/address.ts";
import type { ServerConnection } from "../../master/conversation.ts";
import type { GradeOptions } from "../../master/grader.ts";
import type { ServerPlatform } from "../../master/platform.ts";
import type { LaunchCommand, ServerProcess } from "../../master/process.ts";
import type { ScriptDialect } from "../../master/script.ts";
import { SimulatedChatroom } from "../../sim/world/chatroom.ts";
import type { Clock, ClockTimer } from "../../transport/clock.ts";
import { pause } from "../../transport/pause.ts";
import { serversMax } from "./chatroom.ts";
import { type LabServer, labServer, ownArgs, type OwnLabs, ownLabs } from "./lab_servers.ts";
import type { BoxId } from "../../core/id.ts";
import { World } from "../../sim/world/world.ts";
import { RawLines } from "../../master/answers.ts";

export const simulated: Required<Pick<GradeOptions, "launcher" | "platform">> = {
  launcher: {
    launch: ({ box, count = 0, masterPort, lab }) => ({
      command: "simulated",
      args: [...lab === undefined ? [box, String(count)] : ownArgs(lab), String(masterPort)],
      supervised: true,
    }),
  },
  platform: (dialect, lab) =>
    lab === undefined ? new SimulatedPlatform(dialect) : new SimulatedLab(),
};

// A master's command takes longer than a message between boxes.
const commandMs = 1;
const firstFreePort = 50_000;

export class SimulatedPlatform implements ServerPlatform {
  readonly #dialect: ScriptDialect;
  readonly #room: SimulatedChatroom;
  /** The running boxes by master port. */
  readonly #boxes = new Map<number, string>();
  readonly clock: VirtualClock;
  #ports = firstFreePort;

  constructor(dialect: ScriptDialect) {
    this.#dialect = dialect;
    this.#room = new SimulatedChatroom({ numeric: dialect === "numeric" });
    this.clock = new VirtualClock(() => this.#room.now, (ms) => {
      this.#room.advance(ms);
      // A chatroom server only answers commands, so nothing can happen that the master must notice.
      return false;
    });
  }

  start({ args: [name = "", count, portText] }: LaunchCommand): ServerProcess {
    const port = Number(portText);
    const box = this.#dialect === "box" ? readBox(name).box ?? name : name;
    const refusal = whyRefused(port, Number(count));
    if (refusal === undefined) {
      this.#room.start(box, (peer) => this.#dialect === "box" || Number(peer) < Number(count));
      this.#boxes.set(port, box);
    }
    return {
      ending: refusal === undefined ? undefined : "ended with code 2",
      vanished: false,
      lastOutput: () => Promise.resolve(refusal ?? ""),
      kill: () => {
        if (refusal === undefined && this.#boxes.delete(port)) this.#room.crash(box);
        return Promise.resolve();
      },
    };
  }

  // An arrow function, since callers pass it on unbound.
  readonly dial = (port: number): Promise<ServerConnection | undefined> => {
    const box = this.#boxes.get(port);
    if (box === undefined) return Promise.resolve(undefined);
    const connection = new SimulatedConnection(async (line) => {
      if (this.#boxes.get(port) !== box) throw new Deno.errors.BrokenPipe("The box has ended");
      const reply = this.#room.command(box, line);
      await pause(commandMs, undefined, this.clock);
      if (reply !== undefined) await connection.say(reply);
    });
    return Promise.resolve(connection);
  };

  freePort(): number {
    return this.#ports++;
  }
}

/** Why Ovid's own servers would exit at once. */
function whyRefused(port: number, count: number): string | undefined {
  if (port < masterPortMin) {
    return `its port would be ${port}, expected ${masterPortMin} or higher`;
  }
  return count > serversMax ? `it is one of ${count}, expected at most ${serversMax}` : undefined;
}

const basePort = 20_000;
/**
 * Virtual time is rounded to whole microseconds, so a deadline may come half a microsecond early.
 */
const roundingMs = 0.0006;

/** The platform of `ovid grade --simulated` for labs: Ovid's own servers in a simulated world. */
export class SimulatedLab implements ServerPlatform {
  readonly #labs: OwnLabs;
  /**
   * Created when the first server starts, since its arguments say how many servers there may be.
   */
  #world: World | undefined;
  #msBefore = 0;
  /** Whether a server has printed or crashed during the current advance of time. */
  #isNews = false;
  readonly clock: VirtualClock;
  readonly #servers = new Map<number, LabServer>();
  readonly #connected = new Map<BoxId, SimulatedConnection>();

  /** @param labs Lets a test replace an agent, to see whether a suite notices. */
  constructor(labs: OwnLabs = ownLabs) {
    this.#labs = labs;
    this.clock = new VirtualClock(() => this.#msBefore + (this.#world?.now ?? 0), (ms) => {
      this.#isNews = false;
      const world = this.#world;
      if (world === undefined) this.#msBefore += ms;
      else {
        // Stop at a server's first output: the master must get it at that moment, since it may
        // forward it.
        const end = world.now + ms - roundingMs;
        world.runUntil(() => this.#isNews || world.now >= end, { withinMs: ms });
      }
      return this.#isNews;
    });
  }

  start({ args }: LaunchCommand): ServerProcess {
    const server = labServer(args.slice(0, -1), basePort, this.#labs);
    const { box } = server;
    const world = this.#world ??= this.#makeWorld(server);
    const isFree = !world.isUp(box);
    if (isFree) {
      world.start(box);
      world.line(server.agent, server.args);
    }
    this.#servers.set(Number(args.at(-1)), server);
    return {
      get ending() {
        return isFree && world.isUp(box) ? undefined : "has ended";
      },
      vanished: false,
      lastOutput: () => Promise.resolve(isFree ? "" : "Another process is this server"),
      kill: () => {
        if (isFree && world.isUp(box)) world.crash(box);
        return Promise.resolve();
      },
    };
  }

  // An arrow function, since callers pass it on unbound.
  readonly dial = (port: number): Promise<ServerConnection | undefined> => {
    const server = this.#servers.get(port);
    const world = this.#world;
    if (server === undefined || !world?.isUp(server.box)) return Promise.resolve(undefined);
    const connected = new SimulatedConnection((line) => {
      if (!world.isUp(server.box)) throw new Deno.errors.BrokenPipe("The server has ended");
      world.line(server.agent, line);
    });
    this.#connected.set(server.box, connected);
    return Promise.resolve(connected);
  };

  freePort(): number {
    throw new Error("The scripts of labs name all ports");
  }

  #makeWorld({ grid, definitions }: LabServer): World {
    const world = new World({ grid, definitions, seed: 0n });
    world.observe((event) => {
      if (event.kind !== "crash" && event.kind !== "output") return;
      const connected = this.#connected.get(event.box);
      if (event.kind === "crash") connected?.close();
      else if (event.output.output.output.type !== "print") return;
      else void connected?.say(event.output.output.output.text);
      this.#isNews = true;
    });
    return world;
  }
}

// Long waits advance in steps of this size, so that signals can be handled in between.
const partMs = 60_000;

/** A clock that advances the simulation whenever the master waits on a timer. */
class VirtualClock implements Clock {
  /** Virtual milliseconds since the beginning. */
  readonly now: () => number;
  readonly wallNow: () => number;
  readonly #advance: (ms: number) => boolean;
  readonly #waiting = new Set<{ readonly at: number; readonly act: () => void }>();
  #passing = false;

  /**
   * @param advance Advances time by `ms`. It stops early and returns true if a server has done
   * something that the master must notice.
   */
  constructor(now: () => number, advance: (ms: number) => boolean) {
    this.now = this.wallNow = now;
    this.#advance = advance;
  }

  startTimer(ms: number, act: () => void): ClockTimer {
    const timer = { at: this.now() + ms, act };
    this.#waiting.add(timer);
    if (!this.#passing) this.#pass();
    return { stop: () => this.#waiting.delete(timer) };
  }

  async #pass(): Promise<void> {
    this.#passing = true;
    while (true) {
      // The master's work here consists only of promises, which all settle within one turn of the
      // event loop.
      await new Promise((resolve) => setImmediate(resolve));
      if (this.#waiting.size === 0) break;
      const nextAt = Math.min(...Array.from(this.#waiting, ({ at }) => at));
      if (this.#advance(Math.min(Math.max(nextAt - this.now(), 0), partMs))) continue;
      // Virtual time is counted in whole microseconds.
      const due = [...this.#waiting].filter(({ at }) => at < this.now() + 0.001);
      for (const timer of due) if (this.#waiting.delete(timer)) timer.act();
    }
    this.#passing = false;
  }
}

/** Connects a master to a simulated server, which receives each line through `take`. */
class SimulatedConnection implements ServerConnection {
  readonly #commands = new RawLines();
  readonly #answers = new TextEncoderStream();
  readonly #reader = this.#answers.readable.getReader();
  readonly #writer = this.#answers.writable.getWriter();

  constructor(readonly take: (line: string) => void | Promise<void>) {}

  async read(): Promise<Uint8Array | undefined> {
    return (await this.#reader.read()).value;
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (const line of this.#commands.push(bytes)) await this.take(line);
  }

  /** Sends the master a line. */
  say(line: string): Promise<void> {
    return this.#writer.write(`${line}\n`);
  }

  close(): void {
    this.#writer.close().catch(() => {});
  }
}
