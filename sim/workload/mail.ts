// Sends messages to agents and awaits their answers, from clients that are added to the grid. A request may be lost, so
// a client waits only so long; a request that it gave up may still happen, concurrently with all later ones.

import { holesIn, idFieldOf, type MailSettings } from "../../core/config/simulation.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { pick } from "../../core/random.ts";
import { anyResult } from "../checker/history.ts";
import { equalJson } from "../checker/model.ts";
import { askerType, type PlainAgent } from "../world/plain_grid.ts";
import type { Sizes, Stage } from "../search/scenario.ts";
import { usualShare } from "../report/summary.ts";
import { paceOf } from "./typist.ts";
import type { WorldEvent } from "../world/event.ts";
import type { World } from "../world/world.ts";
import { type Asked, type Client, playOf, type Workload } from "./workload.ts";
import {
  type Answers,
  answersOf,
  drawHoles,
  fill,
  fixedHoles,
  type Holes,
  spreadOverShards,
} from "./template.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { failureType } from "../../core/messages/failure.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { ownAgentsOf } from "../world/devices/activities.ts";
import { formatRequest, makeAsker, numberIn, observeLines, parseMessage } from "./asker.ts";
import { isPresent, OpenRequests, retryMsDefault, withheld } from "./open_requests.ts";
import type { Aim } from "./generated/knowledge.ts";
import { type Rival, Rivals } from "./rivals.ts";
import { groupsIn, hasShards } from "./replicated.ts";

type MailSizes = "clients" | "requests" | "keys";

/** How many requests a client may make in addition to its share, until one is answered after the faults. */
const extraRequests = 20;

/** How soon a client looks again for an agent that a change has yet to add. */
const absentMs = 20;

/** The codes of failures after which a request may have taken effect. */
const unknownOutcomes: readonly unknown[] = ["tooOld", "clockAhead", "later", "deleted"];

interface Request {
  readonly message: { readonly type: string; readonly [field: string]: unknown };
  readonly operation: unknown;
  readonly answers: Answers;
  /** Whether the history has it. */
  readonly isJudged: boolean;
  /** The field that tells which request an answer belongs to, if any does. */
  readonly idField: string | undefined;
  /** Whether its agent declares it as a request or a query. It then has a number, which its answer repeats. */
  readonly isDeclared: boolean;
  /** What counts its answers. */
  readonly mark: string;
}

interface Sent {
  readonly asker: string;
  readonly request: Request;
  readonly message: AnyMessage;
  readonly holes: Holes;
  /** Undefined unless the request is judged. */
  readonly call: number | undefined;
  /** Undefined unless the request is declared. */
  readonly number: number | undefined;
  /** Whether the old code of an upgrade may answer it. */
  readonly isEarly: boolean;
  /** How many messages the network had duplicated before it. */
  readonly duplicated: number;
  /** Where its latest copy went. */
  target?: string;
}

/** What the clients of a run share. */
interface Shared {
  /** How many requests they have made. */
  values: number;
  readonly open: OpenRequests;
  /** Undefined if no request is declared. */
  readonly rivals: Rivals | undefined;
}

/** What clients send while boxes are upgraded, instead of the messages of their workload. */
export interface MailTransition {
  /** What the old code knows. Some clients send nothing else until the upgrade is over. */
  readonly before: MailSettings["messages"];
  /** What the other clients send once the first box is. */
  readonly during: MailSettings["messages"];
  /** The fields that only the new code has in answers of this type. */
  newFieldsOf(type: string): readonly string[];
  /** Whether clients may send all messages of their workload. */
  isOver(world: World): boolean;
}

/** The requests of a workload, by when they are made. */
interface Repertoire extends Pick<MailTransition, "newFieldsOf" | "isOver"> {
  readonly before: readonly Request[];
  readonly during: readonly Request[];
  readonly after: readonly Request[];
  readonly all: readonly Request[];
}

/** The types of a workload's messages that every receiver declares as requests or queries, in each of these programs. */
export function declaredIn(
  { to, messages }: MailSettings,
  programs: readonly {
    readonly grid: Grid;
    readonly definitions: ReadonlyMap<string, AgentDefinition>;
  }[],
): ReadonlySet<string> {
  const receivers = programs.flatMap(({ grid, definitions }) => {
    const agents = ownAgentsOf(grid, definitions);
    return [to].flat().flatMap((name) => agents.get(name) ?? []);
  });
  return new Set(
    messages.map(({ message }) => message.type).filter((type) => {
      const takers = receivers.filter(({ on }) => Object.hasOwn(on, type));
      return takers.length > 0 &&
        takers.every(({ requests, queries }) => Object.hasOwn({ ...requests, ...queries }, type));
    }),
  );
}

function repertoireOf(
  { messages }: MailSettings,
  declared: ReadonlySet<string>,
  transition?: MailTransition,
): Repertoire {
  const after = messages.map((each, index) => requestOf(each, index, messages, declared));
  const early = (some: MailSettings["messages"] = []) =>
    some.map((each) =>
      after[messages.indexOf(each)] ??
        { ...requestOf(each, 0, [each], declared), mark: `answered.${each.message.type}.oldForm` }
    );
  const [before, during] = [early(transition?.before), early(transition?.during)];
  const { newFieldsOf = () => [], isOver = () => true } = transition ?? {};
  return { before, during, after, all: [...after, ...before], newFieldsOf, isOver };
}

export function mailWorkload(
  settings: MailSettings,
  declared: ReadonlySet<string> = new Set(),
  transition?: MailTransition,
): Workload<MailSizes> {
  const { clients, requests, keys } = settings;
  const repertoire = repertoireOf(settings, declared, transition);
  const { all, after } = repertoire;
  const sent = all.map(({ message }) => message.type);
  const answers = all.flatMap(({ answers }) => [...answers.keys()]);
  return {
    sizes: { clients, requests, keys },
    definitions: [
      makeAsker(askerType, sent, declared.size > 0 ? [...answers, failureType] : answers, {
        keepsOpen: declared.size > 0,
      }),
    ],
    // Every run has an answer to at least one request, which is drawn from all of them.
    sometimes: after.map(({ mark }) => ({ mark, share: Math.min(usualShare, 1 / after.length) })),
    agents: (sizes) => askersOf(sizes, all),
    asks(client, turn, { requests, keys }) {
      const holes = fixedHoles(client * requests + turn, keys).set("id", turn + 1);
      const asker = askerOf(client + 1, haveIds(all) ? 1 : turn + 1);
      return all.map((request) => askedIn(settings, request, holes, asker, turn + 1));
    },
    play(stage) {
      const open = new OpenRequests(stage, settings.mayWait);
      const shared = { values: 0, open, rivals: declared.size > 0 ? new Rivals(stage) : undefined };
      const asking = Array.from(
        { length: stage.sizes.clients },
        (_, index) => new MailClient(index + 1, settings, repertoire, stage, shared),
      );
      shared.rivals?.clients.push(...asking);
      return open.awaitedBy(playOf(asking));
    },
  };
}

function requestOf(
  { message, operation = message, answers, judged = true }: MailSettings["messages"][number],
  index: number,
  all: MailSettings["messages"],
  declared: ReadonlySet<string>,
): Request {
  return {
    message,
    operation,
    answers: answersOf(answers),
    isJudged: judged,
    idField: idFieldOf(message),
    isDeclared: declared.has(message.type),
    mark: markOf(index, all),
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
  return all.every(({ idField, isDeclared }) => isDeclared || idField !== undefined) &&
    !mayFail(all);
}

/** Whether a handler may throw for any of these requests. If not, the run ends as soon as one does. */
function mayFail(all: readonly Request[]): boolean {
  return all.some(({ answers }) => answers.has(failureType));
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
  turn: number,
): Asked {
  const number = request.isDeclared ? turn : undefined;
  const message = messageOf(request, holes);
  const lines = [to].flat().map((target) => formatRequest(target, message, number));
  return {
    agent,
    lines,
    again: retryMs === undefined && !request.isDeclared ? [] : lines,
    operation: fill(request.operation, holes),
    isJudged: request.isJudged,
    resultOf: (printed) =>
      numberIn(printed) === number
        ? resultIn({ request, message, holes }, parseMessage(printed))
        : undefined,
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

/** Whether the result of a reply would need a field that only the new code sends. */
function lacksNewField(
  { answers }: Request,
  reply: AnyMessage,
  { newFieldsOf }: Repertoire,
): boolean {
  const result = answers.get(reply.type);
  return newFieldsOf(reply.type).some((field) =>
    !Object.hasOwn(reply, field) &&
    (result === undefined || holesIn(result).includes(`reply.${field}`))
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
  const asker = { type: askerType, ...mayFail(all) && { isClient: true as const } };
  const each = haveIds(all) ? 1 : requests + extraRequests;
  for (let client = 1; client <= clients; client++) {
    for (let request = 1; request <= each; request++) {
      agents[askerOf(client, request)] = { ...asker, box: `client${client}` };
    }
  }
  return agents;
}

const thinkMsMax = 15_000;

/** The longest pause after the faults, in a grid with groups. Their heartbeats would fill a longer one. */
const healedThinkMsMax = 20;

class MailClient implements Client, Rival {
  committed = 0;
  readonly box: string;
  readonly #number: number;
  readonly #settings: MailSettings;
  readonly #repertoire: Repertoire;
  /** With fewer old boxes than this, it uses what only the new code knows. */
  readonly #eagerBelow: number;
  readonly #stage: Stage<MailSizes>;
  readonly #shared: Shared;
  readonly #think: () => number;
  #asked = 0;
  #owed = false;
  #finished = false;
  /** Whether it makes only short pauses once the faults are over, and whether they are. */
  readonly #willHurry: boolean;
  #hurries = false;
  /** Counts the plans to ask: those before the last one are ignored. */
  #plans = 0;
  #lives = 0;
  #sent: Sent | undefined;

  constructor(
    number: number,
    settings: MailSettings,
    repertoire: Repertoire,
    stage: Stage<MailSizes>,
    shared: Shared,
  ) {
    this.#number = number;
    this.box = `client${number}`;
    this.#settings = settings;
    this.#repertoire = repertoire;
    const { length: oldBoxes } = stage.world.oldBoxes;
    this.#eagerBelow = oldBoxes > 0 && stage.random() < 0.75 ? oldBoxes : 0;
    this.#stage = stage;
    this.#shared = shared;
    const think = paceOf(stage.random, stage.sizes.requests, stage.safetyMs);
    // The faults of a change last longer, and so would pauses. Two of them must not use up the time for an answer.
    this.#think = stage.world.staging ? () => Math.min(think(), thinkMsMax) : think;
    // An upgrade and a change need requests that come after their groups have settled.
    this.#willHurry = oldBoxes === 0 && !stage.world.staging &&
      groupsIn(stage.world.grid) !== undefined;
    stage.world.observe((event) => this.#onEvent(event));
    observeLines(stage.world, (agent, line) => {
      if (agent !== this.#sent?.asker || numberIn(line) !== this.#sent.number) return;
      this.#onReply(this.#sent, parseMessage(line));
    });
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
    // Some agents are kept for the request that must be answered after the faults.
    if (this.#sent !== undefined || !this.#mayGiveUp(extraRequests / 2)) return;
    this.#finished = false;
    this.#plans++;
    this.#beginRequest();
  }

  askAt({ key = "" }: Aim): boolean {
    if (this.#sent !== undefined || this.#asked >= this.#stage.sizes.requests) return false;
    const [, number] = /key(\d+)/.exec(key) ?? [];
    this.#plans++;
    this.#beginRequest(number === undefined ? undefined : Number(number));
    return true;
  }

  heal(): void {
    this.#owed = true;
    this.#hurries = this.#willHurry;
    if (!this.#finished && !this.#hurries) return;
    this.#finished = false;
    if (this.#sent === undefined) this.#plan();
  }

  #onEvent(event: WorldEvent): void {
    if (event.kind !== "note" || event.note.event !== withheld || this.#sent === undefined) return;
    const { from, message, isFinal } = fieldsOf(event.note.detail);
    const isOwn = from === this.#sent.asker &&
      equalJson(message as Json, this.#sent.message as Json);
    if (isOwn && isFinal) this.#withdraw(this.#sent);
  }

  #plan(afterMs = this.#think() % (this.#hurries ? healedThinkMsMax : Infinity)): void {
    const { world, sizes } = this.#stage;
    const plan = ++this.#plans;
    world.at(world.now + afterMs, () => {
      if (plan !== this.#plans) return;
      this.#finished = this.#asked >= sizes.requests && !this.#owed;
      if (!this.#finished) this.#beginRequest();
    });
  }

  /** In a change, those that are there now. */
  #targets(): readonly string[] {
    const asker = askerOf(this.#number, 1);
    return [this.#settings.to].flat().filter((name) => isPresent(name, asker, this.#stage.world));
  }

  #beginRequest(key?: number): void {
    if (this.#targets().length === 0) return this.#plan(absentMs);
    const { random, sizes, history, world } = this.#stage;
    const { before, during, after, all, isOver } = this.#repertoire;
    const { length: oldBoxes } = world.oldBoxes;
    const among = isOver(world) ? after : oldBoxes < this.#eagerBelow ? during : before;
    const request = pick(random, among);
    if (request === undefined) return;
    this.#asked++;
    const holes = drawHoles(random, sizes.keys, ++this.#shared.values, key).set("id", this.#asked);
    if (sizes.keys < 3 && this.#settings.keys[1] >= 3 && hasShards(world.grid)) {
      spreadOverShards(holes);
    }
    const message = messageOf(request, holes);
    const operation = fill(request.operation, holes);
    const call = request.isJudged
      ? history.invoke(`client${this.#number}.${this.#lives}`, operation, world.nowUs)
      : undefined;
    const asker = askerOf(this.#number, haveIds(all) ? 1 : this.#asked);
    const { duplicated } = world.mail;
    const number = request.isDeclared ? this.#asked : undefined;
    const isEarly = oldBoxes > 0;
    const sent: Sent = { asker, request, message, holes, call, number, isEarly, duplicated };
    this.#sent = sent;
    this.#send(sent);
    if (this.#mayGiveUp()) this.#later(this.#settings.patienceMs, () => this.#leaveOpen(sent));
    if (!request.isDeclared) return;
    const aim = { agent: sent.target ?? "", key: String(holes.get("key")) };
    this.#shared.rivals?.follow(aim, () => sent === this.#sent);
  }

  /** Goes on to the next request. A declared one must still be answered. */
  #leaveOpen(sent: Sent): void {
    if (sent !== this.#sent) return;
    this.#giveUp();
    const { asker, number, message, target = [] } = sent;
    if (number === undefined) return;
    const { retryMs, to } = this.#settings;
    const targets = [retryMs === undefined ? target : to].flat();
    const isAfterFaults = this.#owed;
    const onReply = (reply: AnyMessage) => {
      if (reply.type === failureType || !this.#record(sent, reply)) return;
      // It may have set an alarm, which a run waits for only if this has grown.
      this.committed++;
      if (isAfterFaults) this.#owed = false;
    };
    this.#shared.open.add({ asker, number, message, targets, onReply });
  }

  /** The last agent that is left never gives up. */
  #mayGiveUp(extra = extraRequests): boolean {
    return haveIds(this.#repertoire.all) ||
      this.#asked < this.#stage.sizes.requests + extra;
  }

  #send(sent: Sent, only?: string): void {
    if (sent !== this.#sent) return;
    const { world, random } = this.#stage;
    const { retryMs } = this.#settings;
    const targets = this.#targets();
    if (targets.length === 0) return;
    const target = only ?? pick(random, targets) ?? "";
    sent.target = target;
    world.line(sent.asker, formatRequest(target, sent.message, sent.number));
    if (retryMs !== undefined) this.#later(retryMs, () => this.#send(sent));
    // Another agent would not know that it has seen the request.
    else if (sent.request.isDeclared) this.#later(retryMsDefault, () => this.#send(sent, target));
  }

  #later(ms: number, act: () => void): void {
    const { world } = this.#stage;
    world.at(world.now + ms, act);
  }

  /**
   * Old code was kept from the request. If there is no other copy, it has certainly not happened. To wait for it would
   * leave the upgrade without traffic, and many open calls make a history too hard to judge.
   */
  #withdraw(sent: Sent): void {
    if (!this.#isOnlyCopy(sent) || !this.#mayGiveUp(extraRequests / 2)) return;
    this.#sent = undefined;
    if (sent.call !== undefined) this.#stage.history.fail(sent.call);
    this.#plan();
  }

  #isOnlyCopy({ duplicated, request }: Sent): boolean {
    return !request.isDeclared && this.#settings.retryMs === undefined &&
      this.#stage.world.mail.duplicated === duplicated;
  }

  /** A handler has thrown for the request, which had no effect. Another copy of it may have one. */
  #takeFailure(sent: Sent, { why, code, field, isLater }: AnyMessage): void {
    const { violated, history, count } = this.#stage;
    // A refusal for a unique field is an ordinary outcome.
    if (field === undefined && !sent.request.answers.has(failureType)) {
      violated(
        `${code === undefined ? "A handler threw for" : "Its agent refused"} ${
          JSON.stringify(sent.message)
        }: ${why}`,
      );
    }
    const isRemembered = code === "taken" && sent.request.isDeclared;
    if (isLater || !(isRemembered || this.#isOnlyCopy(sent))) this.#lives++;
    else if (sent.call !== undefined) history.fail(sent.call);
    count(sent.request.mark);
  }

  #giveUp(): void {
    this.#sent = undefined;
    this.#lives++;
    this.#stage.count("requests given up");
    this.#plan();
  }

  #onReply(sent: Sent, reply: AnyMessage): void {
    if (reply.type === failureType) {
      if (unknownOutcomes.includes(reply.code)) return this.#giveUp();
      this.#takeFailure(sent, reply);
    } else if (!this.#record(sent, reply)) return;
    this.#sent = undefined;
    this.committed++;
    this.#owed = false;
    this.#plan();
  }

  /** Returns whether the reply answers the request. */
  #record(sent: Sent, reply: AnyMessage): boolean {
    const result = resultIn(sent, reply);
    if (result === undefined) return false;
    const { count, history, world } = this.#stage;
    count(sent.request.mark);
    // The model describes the new code. That the request has taken effect is all that it can say of this answer.
    const isOldForm = sent.isEarly && lacksNewField(sent.request, reply, this.#repertoire);
    if (sent.call !== undefined) {
      history.answer(sent.call, isOldForm ? anyResult : result, world.nowUs);
    }
    return true;
  }
}
