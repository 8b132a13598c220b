// The simulated device `http`: a test sends requests to the agents of a world, and sees their
// answers. Framing is not simulated, and requests arrive whole; headers, limits, deadlines and
// disconnects work as in a real box.

import {
  type DeviceEvent,
  type HttpAnswer,
  type HttpEvent,
  httpLimits,
  type HttpOutput,
  type HttpRequest,
} from "../../../core/contract/devices.ts";
import { readJson } from "../../../core/data/json.ts";
import {
  asksForStream,
  finalStatus,
  hasBody,
  type HttpHeaders,
  type HttpProblem,
  httpProblems,
  isAnswerHeader,
  isHeaderValue,
  joinHeaders,
  limitsOfPort,
  type PortRules,
  refusalOf,
  refuseCaller,
  withReserve,
} from "../../../core/contract/http_rules.ts";
import type { AllowedCallers } from "../../../core/contract/http_guard.ts";
import type { Observer } from "../transcript.ts";
import { type OptionTable, requireOptions } from "../../../core/text/option_table.ts";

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

const requestOptions: OptionTable<HttpRequest> = {
  id: true,
  method: true,
  path: true,
  query: true,
  headers: true,
  body: true,
};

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

/** An agent that listens. */
interface Port {
  readonly box: string;
  readonly rules: PortRules & AllowedCallers;
  readonly open: Map<number, OpenExchange>;
  /** The ids in `open` that count as streams. */
  readonly streams: Set<number>;
}

interface OpenExchange {
  readonly exchange: SimulatedExchange;
  readonly method: string;
  readonly headers: HttpHeaders;
}

/**
 * The ports of a world's agents. Create it before the world starts, so that it sees where they
 * listen.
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
  readonly #ports = new Map<string, Port>();
  #count = 0;

  /** Watches a world for agents that listen. */
  constructor(world: HttpWorld) {
    this.#world = world;
    world.observe((event) => {
      if (event.kind === "crash") {
        for (const [agent, { box }] of this.#ports) if (box === event.box) this.#close(agent);
      } else if (event.kind === "output" && event.output.output.device === "http") {
        this.#onOutput(event.box, event.output.agent, event.output.output.output);
      }
    });
  }

  /** Makes a request. It arrives when virtual time advances. */
  request(
    agent: string,
    options: Partial<HttpRequest> & { readonly path: string },
  ): SimulatedExchange {
    requireOptions("make a request", options, requestOptions);
    const { method = "GET", path, query = "", headers = {}, body = "" } = options;
    const exchange = new SimulatedExchange(++this.#count);
    const port = this.#ports.get(agent);
    if (port === undefined) {
      exchange.state = "cut";
      return exchange;
    }
    const { id } = exchange;
    const lines = Object.entries(headers).flat();
    const { headers: told, twice } = joinHeaders(lines);
    const open = { exchange, method, headers: told };
    const problem = validateSize([path, query], lines, body, port.rules) ??
      (twice === undefined
        ? refuseCaller(told, port.rules) ?? this.#validateRoom(port, told)
        : httpProblems.twice(twice));
    if (problem !== undefined) {
      refuse(port, open, problem, true);
      return exchange;
    }
    port.open.set(id, open);
    if (asksForStream(told)) port.streams.add(id);
    const { requests } = httpLimits;
    const isInReserve = !port.streams.has(id) && port.open.size - port.streams.size > requests;
    const request = { type: "request", id, method, path, query, headers: told, body } as const;
    const event = isInReserve ? { ...request, "~reserveShare": 1 / requests } : request;
    const { now } = this.#world;
    // Deliver the request after the `listening` event, which may still be pending.
    this.#world.at(now, () => {
      if (exchange.state === "open") this.#deliverEvent(agent, event);
    });
    this.#world.at(now + httpLimits.answerMs, () => {
      if (exchange.answer !== undefined || exchange.state !== "open") return;
      refuse(port, open, { status: 503, error: "There was no answer in time" }, false);
      this.#deliverEvent(agent, { type: "closed", id });
    });
    return exchange;
  }

  /** Disconnects the client that made a request. */
  leave(agent: string, { id }: SimulatedExchange): void {
    const port = this.#ports.get(agent);
    const open = port?.open.get(id);
    if (port === undefined || open === undefined) return;
    finish(port, open.exchange, "cut");
    this.#deliverEvent(agent, { type: "closed", id });
  }

  #validateRoom(port: Port, headers: HttpHeaders): HttpProblem | undefined {
    if (asksForStream(headers)) return this.#validateStreams(port);
    const { requests } = httpLimits;
    const isFull = port.open.size - port.streams.size >= withReserve(requests, port.rules);
    return isFull ? httpProblems.full(requests, "requests") : undefined;
  }

  #validateStreams({ box }: Port): HttpProblem | undefined {
    let count = 0;
    for (const port of this.#ports.values()) if (port.box === box) count += port.streams.size;
    return count >= httpLimits.streams ? httpProblems.full(count, "streams") : undefined;
  }

  #onOutput(box: string, agent: string, output: HttpOutput): void {
    if (output.type === "listen") {
      this.#close(agent);
      const { hostname, port } = output;
      this.#ports.set(agent, { box, rules: output, open: new Map(), streams: new Set() });
      // Deliver `listening` after the current step.
      this.#world.at(this.#world.now, () => {
        if (this.#world.isUp(box)) this.#deliverEvent(agent, { type: "listening", hostname, port });
      });
      return;
    }
    const port = this.#ports.get(agent);
    const open = port?.open.get(output.id);
    if (port === undefined || open === undefined) return;
    const { exchange } = open;
    if (exchange.answer === undefined) {
      if (output.type === "respond" || output.type === "begin") {
        this.#answer(agent, port, open, output);
      }
    } else if (output.type === "chunk") exchange.body += output.text;
    else if (output.type === "end") finish(port, exchange, "answered");
  }

  #answer(
    agent: string,
    port: Port,
    open: OpenExchange,
    output: Extract<HttpOutput, HttpAnswer>,
  ): void {
    const { exchange, method } = open;
    const { id } = exchange;
    const answer = asSent(output);
    const isEmpty = !hasBody(method, answer.status);
    if (output.type === "respond") {
      exchange.answer = answer;
      exchange.body = isEmpty ? "" : output.body;
      return finish(port, exchange, "answered");
    }
    const problem = port.streams.has(id) ? undefined : this.#validateStreams(port);
    if (problem !== undefined) refuse(port, open, problem, false);
    else {
      exchange.answer = answer;
      if (!isEmpty) return void port.streams.add(id);
      finish(port, exchange, "answered");
    }
    this.#world.at(this.#world.now, () => {
      if (this.#ports.get(agent) === port) this.#deliverEvent(agent, { type: "closed", id });
    });
  }

  #close(agent: string): void {
    for (const { exchange } of this.#ports.get(agent)?.open.values() ?? []) exchange.state = "cut";
    this.#ports.delete(agent);
  }

  #deliverEvent(agent: string, event: HttpEvent): void {
    this.#world.tell(agent, { device: "http", event });
  }
}

function validateSize(
  target: readonly string[],
  lines: readonly string[],
  body: string,
  rules: PortRules,
): HttpProblem | undefined {
  const { headers, headBytes, bodyBytes } = limitsOfPort(httpLimits, rules);
  if ([...target, ...lines].join("").length > headBytes) return httpProblems.longHead(headBytes);
  if (lines.length > 2 * headers) return httpProblems.manyHeaders(headers);
  const size = new TextEncoder().encode(body).length;
  return size > bodyBytes ? httpProblems.longBody(bodyBytes, size) : undefined;
}

/** An agent's answer as a client gets it, except for the headers that the driver adds. */
function asSent({ id, status, contentType, headers, cookies }: HttpAnswer): HttpAnswer {
  const sent = Object.entries(headers ?? {}).filter(([name, value]) => isAnswerHeader(name, value));
  return {
    id,
    status: finalStatus(status),
    contentType: isHeaderValue(contentType) ? contentType : "",
    headers: Object.fromEntries(sent.map(([name, value]) => [name.toLowerCase(), value])),
    ...cookies && { cookies: cookies.filter(isHeaderValue) },
  };
}

function refuse(
  port: Port,
  { exchange, headers }: OpenExchange,
  problem: HttpProblem,
  isUnseen: boolean,
): void {
  const request = { headers, origin: headers["origin"], isSeen: !isUnseen };
  const { body, ...answer } = refusalOf(problem, request, port.rules);
  exchange.answer = { id: exchange.id, ...answer };
  exchange.body = body;
  finish(port, exchange, "answered");
}

function finish(port: Port, exchange: SimulatedExchange, state: "answered" | "cut"): void {
  exchange.state = state;
  port.open.delete(exchange.id);
  port.streams.delete(exchange.id);
}
