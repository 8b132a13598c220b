// The simulated device `http`: a test sends requests to the agents of a world, and sees their answers. Framing is not
// simulated, and requests arrive whole; deadlines and disconnects work as in a real box.

import {
  corsHeaders,
  type DeviceEvent,
  type HttpAnswer,
  type HttpEvent,
  httpLimits,
  type HttpOutput,
  type HttpRequest,
} from "../../core/devices.ts";
import { readJson } from "../../core/data/json.ts";
import { joinHeaders } from "../../core/http_headers.ts";
import type { Observer } from "./transcript.ts";

/** What the device needs from its world. */
export interface HttpWorld {
  /** Virtual milliseconds. */
  readonly now: number;
  /** Whether a box is running. */
  isUp(box: string): boolean;
  /** Calls `act` at a moment of virtual time. */
  at(ms: number, act: () => void): void;
  /** Calls the observer for each event. */
  observe(observer: Observer): void;
  /** Delivers an event to an agent. */
  tell(agent: string, event: DeviceEvent): void;
}

/** A request and its outcome so far. */
export class SimulatedExchange {
  /** The number that the agent knows the request by. */
  readonly id: number;
  /** Status and headers, once the agent has begun its answer. */
  answer: HttpAnswer | undefined;
  /** The body, as far as it has arrived. */
  body = "";
  /** `cut`: no agent listens, or the box went down, or the other side disconnected. */
  state: "open" | "answered" | "cut" = "open";

  /** Made by {@linkcode SimulatedHttp.request}. */
  constructor(id: number) {
    this.id = id;
  }

  /** The body as JSON. */
  get json(): unknown {
    return readJson(this.body);
  }
}

/**
 * The ports of a world's agents. Create it before the world starts, so that it sees where they listen.
 *
 * @example
 * ```ts
 * import { defineAgent, plainGrid, World } from "ovid";
 * import { SimulatedHttp } from "ovid/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const greeter = defineAgent({
 *   type: "greeter",
 *   doc: "Answers each request with a greeting.",
 *   protocol: {},
 *   devices: ["http"],
 *   start: (_state, ctx) =>
 *     ctx.output("http", { type: "listen", hostname: "127.0.0.1", port: 8080 }),
 *   on: {},
 *   onDevice: {
 *     http(_state, event, ctx) {
 *       if (event.type !== "request") return;
 *       const answer = { id: event.id, status: 200, contentType: "text/plain", body: "hello" };
 *       ctx.output("http", { type: "respond", ...answer });
 *     },
 *   },
 * });
 *
 * const grid = plainGrid({ g: { type: "greeter", box: "b1" } });
 * const world = new World({ grid, definitions: [greeter], seed: 7n });
 * const http = new SimulatedHttp(world);
 * world.start();
 * const exchange = http.request("g", { path: "/" });
 * world.runUntil(() => exchange.state === "answered");
 * assertEquals(exchange.body, "hello");
 * ```
 */
export class SimulatedHttp {
  readonly #world: HttpWorld;
  /** The boxes of the agents that listen. */
  readonly #listening = new Map<string, string>();
  readonly #exchanges = new Map<string, Map<number, SimulatedExchange>>();
  readonly #origins = new Map<string, readonly string[]>();
  #count = 0;

  /** Watches a world for agents that listen. */
  constructor(world: HttpWorld) {
    this.#world = world;
    world.observe((event) => {
      if (event.kind === "crash") this.#crashed(event.box);
      else if (event.kind === "output" && event.output.output.device === "http") {
        this.#onOutput(event.box, event.output.agent, event.output.output.output);
      }
    });
  }

  /** Makes a request. It arrives when virtual time advances. */
  request(
    agent: string,
    { method = "GET", path, query = "", headers = {}, body = "" }: Partial<HttpRequest> & {
      readonly path: string;
    },
  ): SimulatedExchange {
    const exchange = new SimulatedExchange(++this.#count);
    const open = this.#exchanges.get(agent);
    if (open === undefined) {
      exchange.state = "cut";
      return exchange;
    }
    const { id } = exchange;
    open.set(id, exchange);
    const told = joinHeaders(Object.entries(headers).flat()).headers;
    const { now } = this.#world;
    // After the `listening` event, which may still be on its way.
    this.#world.at(now, () => {
      if (exchange.state !== "open") return;
      this.#deliverEvent(agent, { type: "request", id, method, path, query, headers: told, body });
    });
    this.#world.at(now + httpLimits.answerMs, () => this.#late(agent, exchange, told["origin"]));
    return exchange;
  }

  /** Disconnects the client that made a request. */
  leave(agent: string, { id }: SimulatedExchange): void {
    const exchange = this.#exchanges.get(agent)?.get(id);
    if (exchange === undefined) return;
    exchange.state = "cut";
    this.#exchanges.get(agent)?.delete(id);
    this.#deliverEvent(agent, { type: "closed", id });
  }

  #onOutput(box: string, agent: string, output: HttpOutput): void {
    if (output.type === "listen") {
      this.#cut(agent);
      this.#listening.set(agent, box);
      this.#exchanges.set(agent, new Map());
      const { hostname, port, origins = [] } = output;
      this.#origins.set(agent, origins);
      // Not within the current step.
      this.#world.at(this.#world.now, () => {
        if (this.#world.isUp(box)) this.#deliverEvent(agent, { type: "listening", hostname, port });
      });
      return;
    }
    const open = this.#exchanges.get(agent);
    const exchange = open?.get(output.id);
    if (open === undefined || exchange === undefined) return;
    const begun = exchange.answer !== undefined;
    if (output.type === "chunk") {
      if (begun) exchange.body += output.text;
      return;
    }
    if (output.type === "end") {
      if (begun) this.#answered(open, exchange);
      return;
    }
    if (begun) return;
    const { id, status, contentType, headers = {} } = output;
    exchange.answer = { id, status, contentType, headers };
    if (output.type !== "respond") return;
    exchange.body = output.body;
    this.#answered(open, exchange);
  }

  #answered(open: Map<number, SimulatedExchange>, exchange: SimulatedExchange): void {
    exchange.state = "answered";
    open.delete(exchange.id);
  }

  #late(agent: string, exchange: SimulatedExchange, origin: string | undefined): void {
    const { id, answer, state } = exchange;
    if (answer !== undefined || state !== "open") return;
    const headers = corsHeaders(this.#origins.get(agent) ?? [], origin);
    exchange.answer = { id, status: 503, contentType: "application/json", headers };
    exchange.body = JSON.stringify({ error: "There was no answer in time", certain: false });
    exchange.state = "answered";
    this.#exchanges.get(agent)?.delete(id);
    this.#deliverEvent(agent, { type: "closed", id });
  }

  #crashed(box: string): void {
    for (const [agent, home] of this.#listening) {
      if (home !== box) continue;
      this.#cut(agent);
      this.#listening.delete(agent);
      this.#exchanges.delete(agent);
    }
  }

  #cut(agent: string): void {
    for (const exchange of this.#exchanges.get(agent)?.values() ?? []) exchange.state = "cut";
  }

  #deliverEvent(agent: string, event: HttpEvent): void {
    this.#world.tell(agent, { device: "http", event });
  }
}
