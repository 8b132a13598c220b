// A light load, through clients and the gateway. It checks each answer, and keeps the model of what was acknowledged.

import { assert, assertEquals } from "@std/assert";
import { AgentClient, OperationError } from "ovid/client";
import { type Random, randomInteger } from "../../../core/random.ts";
import { pause } from "../../../transport/pause.ts";
import { choose } from "./grid.ts";
import { patienceMs } from "./machines.ts";
import { type Agent, agentOf, Model, type Request } from "./model.ts";

/** An acknowledged request. Its times are by the wall clock, like those of a backup. */
export interface Call {
  readonly request: Request;
  readonly idempotencyKey: string;
  readonly answer: Answer;
  readonly beganAt: number;
  readonly answeredAt: number;
}

/** The receipt of an account, or how another agent has answered. */
type Answer = number | "done" | "taken" | "unknown";

/** The users for whom a bad deploy fails. The load asks for their emails, but leaves them alone. */
export const fragileUsers = ["fragile0", "fragile1", "fragile2"] as const;

/** Accounts and users that are written once. With their ballast, a copy takes several chunks. */
const coldCount = 40;
const ballast = "ballast ".repeat(3000);

/** The longest pause between two requests of one caller. */
const pauseMsMax = 2000;

export function putOf(user: string, email: string): Extract<Request, { type: "put" }> {
  const isFragile = fragileUsers.some((each) => each === user);
  return { type: "put", user, email, team: "red", isFragile, ballast: "" };
}

/** Turns a refusal for users that the code cannot index into "unknown". Throws any other error again. */
export function asUnknown(error: unknown): "unknown" {
  const isUnknown = error instanceof OperationError && error.code === "indexing" &&
    /cannot index.*\(entities: "fragile/.test(error.message);
  if (isUnknown) return "unknown";
  throw error;
}

/** Repeats a call while the service asks its caller to come back later. */
export async function whenServed<T>(call: () => Promise<T>): Promise<T> {
  const deadline = performance.now() + patienceMs;
  while (true) {
    try {
      return await call();
    } catch (error) {
      const isBusy = error instanceof OperationError &&
        (error.code === "indexing" || error.code === "overloaded");
      if (!isBusy || performance.now() > deadline) throw error;
    }
    await pause(200);
  }
}

export class Load implements AsyncDisposable {
  /** The acknowledged calls, in the order of their answers. */
  calls: Call[] = [];
  /** Has applied exactly `calls`. */
  model = new Model();
  /** Whether a box may run code that cannot index the fragile users, so that new emails may be refused. */
  hasFlaw = false;
  readonly #clients = new Map<Agent, AgentClient>();
  readonly #failure = Promise.withResolvers<never>();
  readonly #end = new AbortController();
  #boxes: readonly string[];
  #callers: Promise<void>[] = [];
  #isOn = false;
  #lastId = 0;

  constructor(boxes: readonly string[], readonly gatewayPort: number, readonly random: Random) {
    this.#boxes = boxes;
    this.#failure.promise.catch(() => {});
  }

  /** Rejects when a caller gets a wrong answer, or no answer. */
  get failure(): Promise<never> {
    return this.#failure.promise;
  }

  client(agent: Agent): AgentClient {
    this.#end.signal.throwIfAborted();
    return this.#clients.getOrInsertComputed(
      agent,
      () => new AgentClient({ agent, boxes: this.#boxes, deadlineMs: patienceMs }),
    );
  }

  /** After a restore, clients must find the grid by themselves, unless it has lost all addresses that they were given. */
  async follow(boxes: readonly string[]): Promise<void> {
    if (boxes.some((box) => this.#boxes.includes(box))) return;
    this.#boxes = boxes;
    await this.#closeClients();
  }

  async fill(): Promise<void> {
    await Promise.all(Array.from({ length: coldCount }, async (_, index) => {
      const name = `cold${index}`;
      await this.call({ type: "credit", account: name, mark: "opened", ballast });
      await this.call({ ...putOf(name, name), ballast });
    }));
    for (const user of fragileUsers) await this.call(putOf(user, user));
  }

  /** Starts one caller for each kind of request. Each waits for its answer, so the model knows their order. */
  start(): void {
    assert(!this.#isOn, "the load starts only once");
    this.#isOn = true;
    const draws = [() => this.#drawPayment(), () => this.#drawOrder(), () => this.#drawUser()];
    this.#callers = draws.map((draw) => this.#keepCalling(draw).catch(this.#failure.reject));
  }

  /** Waits for the answers to all open calls. */
  async stop(): Promise<void> {
    this.#isOn = false;
    await Promise.all(this.#callers);
  }

  async call(request: Request, idempotencyKey = `key${++this.#lastId}`): Promise<void> {
    const beganAt = Date.now();
    const answer = await this.send(request, idempotencyKey);
    if (answer === "unknown") return;
    if (request.type === "put") {
      const expected = this.model.isTaken(request) ? "taken" : "done";
      assert(
        answer === expected,
        `${request.user} has asked for the email ${request.email}, and got "${answer}", expected "${expected}"`,
      );
    }
    this.model.apply(request);
    this.calls.push({ request, idempotencyKey, answer, beganAt, answeredAt: Date.now() });
  }

  /** Goes back to a time in a history. A call that was open then is repeated, so that it has taken effect once. */
  async rewind(history: readonly Call[], time: number): Promise<void> {
    this.calls = history.filter(({ answeredAt }) => answeredAt < time);
    this.model = new Model();
    for (const { request } of this.calls) this.model.apply(request);
    for (const { request, idempotencyKey, beganAt, answeredAt } of history) {
      if (beganAt <= time && time <= answeredAt) await this.call(request, idempotencyKey);
    }
  }

  /** Sends a request, of which the model learns nothing. */
  async send(request: Request, idempotencyKey: string): Promise<Answer> {
    const posted = this.random() < 0.3 ? await this.#post(request, idempotencyKey) : undefined;
    if (posted !== undefined) return posted;
    const client = this.client(agentOf[request.type]);
    try {
      const answer = await whenServed<unknown>(() => {
        const asked = client.ask(request, { idempotencyKey });
        return this.hasFlaw ? asked.catch(asUnknown) : asked;
      });
      if (answer === "unknown") return answer;
      return (answer as { receipt?: number }).receipt ?? "done";
    } catch (cause) {
      if (cause instanceof OperationError && cause.code === "taken") return "taken";
      throw new Error(`${JSON.stringify(request).slice(0, 200)} has failed: ${cause}`, { cause });
    }
  }

  /** Undefined if the gateway is down or cannot serve. The request may have taken effect even so. */
  async #post(request: Request, idempotencyKey: string): Promise<Answer | undefined> {
    const url = `http://127.0.0.1:${this.gatewayPort}/${agentOf[request.type]}/${request.type}`;
    const headers = { "content-type": "application/json", "idempotency-key": idempotencyKey };
    const signal = AbortSignal.any([this.#end.signal, AbortSignal.timeout(patienceMs)]);
    try {
      const response = await fetch(url, {
        method: "POST",
        headers,
        body: JSON.stringify(request),
        signal,
      });
      const { receipt, code, error } = await response.json();
      if (response.status === 503) return undefined;
      if (code === "taken") return "taken";
      assertEquals(response.status, 200, `${url}: ${error}`);
      return receipt ?? "done";
    } catch (error) {
      // `fetch` throws a TypeError for a refused or broken connection.
      if (error instanceof TypeError) return undefined;
      throw error;
    }
  }

  async #keepCalling(draw: () => Request): Promise<void> {
    while (this.#isOn) {
      await this.call(draw());
      const nextAt = performance.now() + pauseMsMax * this.random();
      while (this.#isOn && performance.now() < nextAt) await pause(100);
    }
  }

  #drawName(prefix: string, count: number): string {
    return `${prefix}${randomInteger(this.random, 0, count - 1)}`;
  }

  #drawPayment(): Request {
    return {
      type: "pay",
      account: this.#drawName("a", 8),
      to: this.#drawName("a", 8),
      mark: `${++this.#lastId}`,
    };
  }

  #drawOrder(): Request {
    const open = [...this.model.openOrders.keys()];
    if (open.length >= 6) return { type: "ship", key: choose(this.random, open) };
    return { type: "start", key: `o${++this.#lastId}`, input: { account: this.#drawName("a", 8) } };
  }

  #drawUser(): Request {
    const user = this.#drawName("u", 10);
    const share = this.random();
    if (share < 0.2) return { type: "remove", user };
    if (share < 0.35) return putOf(user, choose(this.random, fragileUsers));
    return putOf(user, share < 0.5 ? this.#drawName("cold", coldCount) : this.#drawName("e", 12));
  }

  async #closeClients(): Promise<void> {
    await Promise.all(this.#clients.values().map((client) => client.close()));
    this.#clients.clear();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#end.abort();
    await Promise.all([this.stop(), this.#closeClients()]);
  }
}
