// Real boxes that run the service behind probes, and their clients.

import { join } from "@std/path";
import { BenchBoxes } from "../../tests/bench/harness/boxes.ts";
import { Servers, whenReady } from "../../tests/bench/harness/servers.ts";
import { freePorts } from "../../tests/ports.ts";
import { pause } from "../../transport/pause.ts";
import { ROOT } from "../files.ts";
import { CostMeter } from "./meter.ts";
import {
  burstLength,
  creation,
  measuredAgents,
  type MeasuredClients,
  type MeasuredOperation,
  operations,
} from "./operations.ts";
import type { ProbeSettings } from "./probe/protocol.ts";
import type { MeasuredProgram } from "./program.ts";

export interface MeasuredGridOptions {
  readonly boxes: number;
  readonly isTimed: boolean;
  /** The grid's files go below this folder. */
  readonly scratch: string;
}

/** Calls may wait for a timer, so they get a tick after this much real time. Only a start needs many. */
const patienceMs = { starting: 50, running: 5000 } as const;
/** Real time after which a wait counts as hung. */
const hungMs = 300_000;

export class MeasuredGrid implements AsyncDisposable {
  readonly meter: CostMeter;
  readonly #program: MeasuredProgram;
  readonly #ports: readonly number[];
  readonly #boxes: readonly string[];
  readonly #servers: Servers;
  #clients: MeasuredClients | undefined;
  #serial = 0;

  constructor(program: MeasuredProgram, { boxes, isTimed, scratch }: MeasuredGridOptions) {
    const [meterPort = 0, ...ports] = freePorts(1 + boxes);
    this.meter = new CostMeter(meterPort);
    this.#program = program;
    this.#ports = ports;
    const { command, mainModule, commitModule } = program;
    const settings: ProbeSettings = { meterPort, mainModule, commitModule, isTimed };
    const folder = Deno.makeTempDirSync({ dir: scratch });
    this.#servers = new Servers(folder, { OVID_COST: JSON.stringify(settings) });
    const site = { servers: this.#servers, ovid: command, sources: join(ROOT, "tests/bench") };
    const addresses = ports.map((port) => `127.0.0.1:${port}`);
    this.#boxes = new BenchBoxes(site, addresses, measuredAgents).startNew();
  }

  /** Creates the orders, and uses each operation, so that leaders are elected and activity processes run. */
  async prepare(): Promise<void> {
    await this.#finish(Promise.all(this.#ports.map(untilListening)), patienceMs.starting);
    for (let burst = 0; burst < creation.bursts; burst++) {
      await this.#finish(this.#call(creation, burstLength), patienceMs.starting);
    }
    for (const operation of operations) {
      await this.#finish(this.#call(operation, 1), patienceMs.starting);
    }
    // The timers of the start run out now, however many ticks the start has taken.
    await this.meter.tick(200);
    // A client that has met a silent box would avoid it, and cause a further hop.
    await this.#disconnect();
    for (const operation of operations) {
      await this.#finish(this.#call(operation, 1), patienceMs.running);
    }
    await this.meter.read();
  }

  /** Makes one burst of calls, while the clocks stand still. */
  burst(operation: MeasuredOperation): Promise<void> {
    return this.#finish(this.#call(operation, burstLength), patienceMs.running);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#servers.close();
    this.meter[Symbol.dispose]();
    await this.#disconnect();
  }

  async #call(operation: MeasuredOperation, length: number): Promise<void> {
    const clients = this.#clients ??= await this.#connect();
    await Promise.all(Array.from({ length }, () => operation.call(clients, this.#serial++)));
  }

  /** Waits for `work`, with a tick after each `tickAfterMs` of real time. */
  async #finish(work: Promise<unknown>, tickAfterMs: number): Promise<void> {
    const done = work.then(() => "done");
    const ended = this.#servers.failure.catch(() => "ended");
    for (let waitedMs = 0; waitedMs < hungMs; waitedMs += tickAfterMs) {
      const outcome = await Promise.race([done, ended, pause(tickAfterMs)]);
      if (outcome === "done") return;
      if (outcome === "ended") throw this.#error("A box has ended");
      await this.meter.tick();
    }
    throw this.#error(`The grid has not answered for ${hungMs / 1000} s`);
  }

  #error(what: string): Error {
    return new Error(`${what}.\n${this.#servers.lastLines()}`);
  }

  async #connect(): Promise<MeasuredClients> {
    const { AgentClient } = await import(this.#program.clientModule);
    const options = { boxes: this.#boxes, clock: this.meter.clock };
    const connect = (agent: keyof MeasuredClients) => new AgentClient({ agent, ...options });
    return {
      orders: connect("orders"),
      flows: connect("flows"),
      datedOrders: connect("datedOrders"),
      counters: connect("counters"),
      channels: connect("channels"),
    };
  }

  async #disconnect(): Promise<void> {
    for (const client of Object.values(this.#clients ?? {})) await client.close();
    this.#clients = undefined;
  }
}

async function untilListening(port: number): Promise<void> {
  (await whenReady(() => Deno.connect({ hostname: "127.0.0.1", port }))).close();
}
