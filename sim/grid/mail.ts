// Sends messages to agents and awaits their answers, from clients that are added to the grid. A request may be lost, so
// a client waits only so long; a request that it gave up may still happen, concurrently with all later ones.

import { idFieldOf, type MailSettings } from "../../core/config/simulation.ts";
import type { AnyMessage, Context, Done, Protocol } from "../../core/agent.ts";
import type { Json } from "../../core/data.ts";
import { readJson } from "../../core/json.ts";
import { randomInteger } from "../../core/random.ts";
import type { PlainAgent } from "../world/plain_grid.ts";
import type { Sizes, Stage } from "../runs/scenario.ts";
import { usualShare } from "../runs/summary.ts";
import { paceOf } from "./typist.ts";
import type { WorldEvent } from "../world/event.ts";
import { type Asked, type Client, playOf, type Workload } from "./workload.ts";
import { type Answers, answersOf, drawHoles, fill, fixedHoles, type Holes } from "./template.ts";
import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/define.ts";
import { agentId } from "../../core/id.ts";

type MailSizes = "clients" | "requests" | "keys";

/** How many requests a client may make in addition to its share, until one is answered after the faults. */
const extraRequests = 20;

const askerType = "simulation/asker";

interface Request {
  readonly message: { readonly type: string; readonly [field: string]: unknown };
  readonly operation: unknown;
  readonly answers: Answers;
  /** The field that tells which request an answer belongs to, if any does. */
  readonly idField: string | undefined;
  /** What counts its answers. */
  readonly mark: string;
}

interface Sent {
  readonly asker: string;
  readonly request: Request;
  readonly message: AnyMessage;
  readonly holes: Holes;
  readonly call: number;
}

export function mailWorkload(settings: MailSettings): Workload<MailSizes> {
  const { clients, requests, keys } = settings;
  const all = settings.messages.map(requestOf);
  const sent = all.map(({ message }) => message.type);
  return {
    sizes: { clients, requests, keys },
    definitions: [makeAsker(askerType, sent, all.flatMap(({ answers }) => [...answers.keys()]))],
    // Every run has an answer to at least one request, which is drawn from all of them.
    sometimes: all.map(({ mark }) => ({ mark, share: Math.min(usualShare, 1 / all.length) })),
    agents: (sizes) => askersOf(sizes, all),
    asks(client, turn, { requests, keys }) {
      const holes = fixedHoles(client * requests + turn, keys).set("id", turn + 1);
      const asker = askerOf(client + 1, haveIds(all) ? 1 : turn + 1);
      return all.map((request) => askedIn(settings, request, holes, asker));
    },
    play(stage) {
      const shared = { values: 0 };
      const asking = Array.from(
        { length: stage.sizes.clients },
        (_, index) => new MailClient(index + 1, settings, all, stage, shared),
      );
      stage.world.observe((event) => {
        for (const client of asking) client.see(event);
      });
      return playOf(asking);
    },
  };
}

function requestOf(
  { message, operation = message, answers }: MailSettings["messages"][number],
  index: number,
  all: MailSettings["messages"],
): Request {
  return {
    ...{ message, operation, answers: answersOf(answers) },
    ...{ idField: idFieldOf(message), mark: markOf(index, all) },
  };
}

/** `answered.add`, or `answered.add.2` for the second of several requests of this type. */
function markOf(index: number, all: MailSettings["messages"]): string {
  const type = all[index]?.message.type;
  const alike = [...all.keys()].filter((each) => all[each]?.message.type === type);
  return `answered.${type}${alike.length > 1 ? `.${alike.indexOf(index) + 1}` : ""}`;
}

function messageOf({ message }: Request, holes: Holes): AnyMessage {
  const fields = Object.entries(message).map(([field, part]) => [field, fill(part, holes)]);
  return { ...Object.fromEntries(fields), type: message.type };
}

/** Whether every answer says which request it belongs to. */
function haveIds(all: readonly Request[]): boolean {
  return all.every(({ idField }) => idField !== undefined);
}

/**
 * A request in an exploration, in which a message may take any time: it can reach an agent that will lead only later. So
 * nothing has to be repeated, but where clients repeat their requests, a second copy is on its way.
 */
function askedIn(
  { to, retryMs }: MailSettings,
  request: Request,
  holes: Holes,
  agent: string,
): Asked {
  const message = messageOf(request, holes);
  const lines = [to].flat().map((target) => formatRequest(target, message));
  return {
    agent,
    lines,
    again: retryMs === undefined ? [] : lines,
    operation: fill(request.operation, holes),
    resultOf: (printed) => resultIn({ request, message, holes }, parseMessage(printed)),
  };
}

/** The result that a reply stands for; undefined if it does not answer the request. */
function resultIn(
  { request: { answers, idField }, message, holes }: Pick<Sent, "request" | "message" | "holes">,
  reply: AnyMessage,
): Json | undefined {
  const fields = new Map(Object.entries(reply).map(([f, v]) => [f, v ?? null] as const));
  if (!answers.has(reply.type)) return undefined;
  if (idField !== undefined && fields.get(idField) !== message[idField]) return undefined;
  const result = answers.get(reply.type);
  if (result === undefined) return Object.fromEntries(fields);
  return fill(
    result,
    new Map([...holes, ...[...fields].map(([f, v]) => [`reply.${f}`, v] as const)]),
  );
}

function askerOf(client: number, request: number): string {
  return `client${client}/${request}`;
}

/**
 * The agents that make requests. Without ids an answer could belong to any earlier request of the same agent that was
 * given up or duplicated, so each request has an agent of its own.
 */
function askersOf(
  { clients, requests }: Sizes<MailSizes>,
  all: readonly Request[],
): Record<string, PlainAgent> {
  const agents: Record<string, PlainAgent> = {};
  const each = haveIds(all) ? 1 : requests + extraRequests;
  for (let client = 1; client <= clients; client++) {
    for (let request = 1; request <= each; request++) {
      agents[askerOf(client, request)] = { type: askerType, box: `client${client}` };
    }
  }
  return agents;
}

class MailClient implements Client {
  committed = 0;
  readonly box: string;
  readonly #number: number;
  readonly #settings: MailSettings;
  readonly #all: readonly Request[];
  readonly #stage: Stage<MailSizes>;
  readonly #shared: { values: number };
  readonly #think: () => number;
  #asked = 0;
  #owed = false;
  #finished = false;
  /** Counts the plans to ask: those before the last one are ignored. */
  #plans = 0;
  #lives = 0;
  #sent: Sent | undefined;

  constructor(
    number: number,
    settings: MailSettings,
    all: readonly Request[],
    stage: Stage<MailSizes>,
    shared: { values: number },
  ) {
    this.#number = number;
    this.box = `client${number}`;
    this.#settings = settings;
    this.#all = all;
    this.#stage = stage;
    this.#shared = shared;
    this.#think = paceOf(stage.random, stage.sizes.requests, stage.safetyMs);
    this.#plan();
  }

  get done(): boolean {
    return this.#finished && this.#sent === undefined;
  }

  get waitsFor(): string | undefined {
    if (this.done) return undefined;
    const request = this.#sent === undefined ? "anything" : JSON.stringify(this.#sent.message);
    return `client${this.#number} has no answer to ${request}`;
  }

  askNow(): void {
    if (this.#sent !== undefined || !this.#mayGiveUp()) return;
    this.#owed = true;
    this.#finished = false;
    this.#plans++;
    this.#ask();
  }

  heal(): void {
    this.#owed = true;
    if (!this.#finished) return;
    this.#finished = false;
    if (this.#sent === undefined) this.#plan();
  }

  see(event: WorldEvent): void {
    if (this.#sent === undefined || event.kind !== "output") return;
    const { agent, output: { output } } = event.output;
    if (agent !== this.#sent.asker || output.type !== "print") return;
    this.#take(this.#sent, parseMessage(output.text));
  }

  #plan(): void {
    const { world } = this.#stage;
    const plan = ++this.#plans;
    world.at(world.now + this.#think(), () => {
      if (plan === this.#plans) this.#ask();
    });
  }

  #ask(): void {
    const { random, sizes, history, world } = this.#stage;
    if (this.#asked >= sizes.requests && !this.#owed) {
      this.#finished = true;
      return;
    }
    const request = this.#all[randomInteger(random, 0, this.#all.length - 1)];
    if (request === undefined) return;
    this.#asked++;
    const holes = drawHoles(random, sizes.keys, ++this.#shared.values).set("id", this.#asked);
    const message = messageOf(request, holes);
    const operation = fill(request.operation, holes);
    const call = history.invoke(`client${this.#number}.${this.#lives}`, operation, world.nowUs);
    const asker = askerOf(this.#number, haveIds(this.#all) ? 1 : this.#asked);
    const sent = { asker, request, message, holes, call };
    this.#sent = sent;
    this.#send(sent);
    if (this.#mayGiveUp()) this.#later(this.#settings.patienceMs, () => this.#giveUp(sent));
  }

  /** The last agent that is left never gives up. */
  #mayGiveUp(): boolean {
    return haveIds(this.#all) || this.#asked < this.#stage.sizes.requests + extraRequests;
  }

  #send(sent: Sent): void {
    if (sent !== this.#sent) return;
    const { world, random } = this.#stage;
    const { to, retryMs } = this.#settings;
    const targets = typeof to === "string" ? [to] : to;
    const target = targets[randomInteger(random, 0, targets.length - 1)] ?? "";
    world.line(sent.asker, formatRequest(target, sent.message));
    if (retryMs !== undefined) this.#later(retryMs, () => this.#send(sent));
  }

  #later(ms: number, act: () => void): void {
    const { world } = this.#stage;
    world.at(world.now + ms, act);
  }

  #giveUp(sent: Sent): void {
    if (sent !== this.#sent) return;
    this.#sent = undefined;
    this.#lives++;
    this.#stage.count("requests given up");
    this.#plan();
  }

  #take(sent: Sent, reply: AnyMessage): void {
    const result = resultIn(sent, reply);
    if (result === undefined) return;
    this.#sent = undefined;
    this.committed++;
    this.#owed = false;
    const { count, history, world } = this.#stage;
    count(sent.request.mark);
    history.answer(sent.call, result, world.nowUs);
    this.#plan();
  }
}

/** A request as it is typed to the asker: `counter add {"amount":3}`, as mail appears in stories. */
export function formatRequest(to: string, message: AnyMessage): string {
  return `${to} ${formatMessage(message)}`;
}

/** The message that an asker has printed. */
export function parseMessage(line: string): AnyMessage {
  const [, type = "", body = ""] = /^(\S+) (.*)$/s.exec(line) ?? [];
  return { ...json.parse(readJson(body)), type };
}

const json = z.record(z.string(), z.json());

function formatMessage({ type, ...body }: AnyMessage): string {
  return `${type} ${JSON.stringify(body)}`;
}

type AskerContext = Context<unknown, Protocol, never, never, never, "terminal">;

function show(_state: unknown, message: AnyMessage, ctx: AskerContext): Done {
  ctx.output("terminal", { type: "print", text: formatMessage(message) });
}

/** The type of agents that make requests, and accept answers, of these types of messages. */
export function makeAsker(
  type: string,
  requests: readonly string[],
  answers: readonly string[],
): AgentDefinition {
  const taken = [...new Set(answers)];
  const protocol: Protocol = Object.fromEntries(
    [...requests, ...taken].map((each) => [each, z.looseObject({})]),
  );
  return defineAgent({
    type,
    doc: "Sends what is typed, AGENT TYPE JSON, and prints the answers, TYPE JSON.",
    protocol,
    devices: ["terminal"],
    on: Object.fromEntries(taken.map((each) => [each, show])),
    onDevice: {
      terminal(_state, event, ctx) {
        if (event.type !== "line") return;
        const [, to = "", message = ""] = /^(\S+) (.*)$/s.exec(event.text) ?? [];
        ctx.sendTo(agentId(to), parseMessage(message));
      },
    },
  });
}
