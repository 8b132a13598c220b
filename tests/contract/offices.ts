// The clerk in a deployment, in the simulator and on real boxes in this process, with all that can happen to it. Requests
// are sent with tags that the rows choose, so that they can repeat one at any time.

import { assert } from "@std/assert";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { Box } from "../../box/box.ts";
import { memoryJournal, MemoryStore } from "../../box/journal/memory.ts";
import { ClientLink } from "../../client/link.ts";
import {
  type ActivityContext,
  type Emitted,
  NonRetryableError,
} from "../../core/contract/activity.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { eventType, subscribedType, subscribeType } from "../../core/messages/events.ts";
import { failureType } from "../../core/messages/failure.ts";
import { agentId, type BoxId } from "../../core/id.ts";
import { inspections, resultType } from "../../core/messages/inspection.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { seededRandom } from "../../core/random.ts";
import { type Sharding, shardOf } from "../../core/grid/shard.ts";
import {
  hearAgent,
  newSubscriber,
  subscribe,
  type SubscriberPorts,
  tickMs,
  tickSubscriber,
  type Topic,
} from "../../core/messages/subscriber.ts";
import {
  answerField,
  requestField,
  requestTagOf,
  type TagOptions,
} from "../../core/contract/tags.ts";
import { formatRequest, makeAsker, numberIn, parseMessage } from "../../sim/workload/asker.ts";
import { guardHandlers } from "../../sim/world/ambient.ts";
import { World } from "../../sim/world/world.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { throwIfFailed } from "../rigs/box_failure.ts";
import { clerkOf, clerkTakes } from "./clerk.ts";

/** How often the replicas of the clerk make a checkpoint. */
const checkpointOperations = 10;

/** A key in each shard. */
const fillersOf = (into: number) =>
  new Map(Array.from({ length: 100 }, (_, at) => [shardOf(`${at}`, into), `${at}`]));

const askerBox = "127.0.0.1:4";

/** The agent of an office, in each version. It takes and sends only the clerk's types of messages. */
type AgentOf = (version: number) => AgentDefinition;

function programOf(home: object, agent: AgentDefinition, more = {}) {
  // The cache then has one entity.
  const agents = { probe: { type: "probe", ...home, cacheMb: 0 }, ...more };
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  for (const { type, attrs } of grid.agents.values()) {
    if (roleOf(type) === "replica") Object.assign(attrs, { checkpointOperations });
  }
  const asker = makeAsker("asker", [...clerkTakes, ...Object.keys(inspections), subscribeType], [
    resultType,
    "diary",
    failureType,
    subscribedType,
    eventType,
  ]);
  const types: AgentDefinition[] = [agent, vrClient, asker];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  return { grid: asNew(grid, definitions), laterGrid: grid, definitions };
}

/** An attempt of the clerk's activity. */
export interface Attempt {
  readonly key: string | undefined;
  readonly idempotencyKey: string;
  /** How many disks had its idempotency key when it started. */
  readonly disks: number;
}

/** An event of the clerk, or `ovid.missed`. */
export interface Heard {
  readonly attempt: Emitted["ovid.attempt"];
  readonly line: string;
  /** How many disks had the line when the event came. */
  readonly disks: number;
}

/** What real code and a stand-in both get. Only the first gets promises. */
export interface JobContext extends Omit<ActivityContext, "signal"> {
  emit(event: AnyMessage): unknown;
  state(): unknown;
}

/** What an office is built on. */
interface Ground {
  readonly boxes: readonly BoxId[];
  wallNow(): number;
  send(message: AnyMessage): void;
  pass(ms: number): void | Promise<void>;
  kill(box: BoxId): void | Promise<void>;
  start(box: BoxId): void | Promise<void>;
  /** The next start of each box has version 2. */
  install(): void;
  /** Asks for a snapshot on each box, and returns whether all have made one since. */
  askForSnapshots(): () => boolean;
  /** How many boxes have written a record with this text. */
  disksWith(text: string): number;
  close(): void | Promise<void>;
}

/** What a row does with the clerk, wherever that runs. */
export class Office implements AsyncDisposable {
  readonly attempts: Attempt[] = [];
  /** The entities whose activities succeed. Those of all others fail, and are tried again. */
  readonly served = new Set<string | undefined>();
  /** The entities whose activities fail for good. */
  readonly refused = new Set<string | undefined>();
  /** The entities whose activities run other code. */
  readonly scripts = new Map<string | undefined, (context: JobContext) => unknown>();
  /** The id of the restore that the data of simulated boxes come from. */
  restore: string | undefined;
  readonly #answers = new Map<unknown, AnyMessage>();
  readonly #ground: Ground;
  #number = 0;
  readonly #subscriber = newSubscriber("office");
  #tickAt = 0;
  readonly #heard = new Map<Topic, Heard[]>();
  readonly #started = new Set<Topic>();
  readonly #ports: SubscriberPorts = {
    send: (message) => this.#ground.send(message),
    started: (topic) => void this.#started.add(topic),
    deliver: (topic, { type, line = type, "ovid.attempt": attempt }: AnyMessage & Emitted) =>
      void this.#heard.get(topic)?.push({
        attempt,
        line: `${line}`,
        disks: this.disksWith(`${line}`),
      }),
    refused: (_topic, why) => assert(false, why),
  };

  private constructor(
    ground: (office: Office) => Ground,
    readonly isReal: boolean,
    readonly shard: Partial<Sharding> = {},
  ) {
    this.#ground = ground(this);
  }

  static async open(
    kind: "simulated" | "real",
    home: object,
    agentOf: AgentOf = clerkOf,
  ): Promise<Office> {
    const office = new Office(
      (self) => (kind === "real" ? real : simulated)(home, self, agentOf),
      kind === "real",
      (home as { shard?: Sharding }).shard,
    );
    await Promise.all(office.#ground.boxes.map((box) => office.#ground.start(box)));
    return office;
  }

  /** How many boxes have the data of one entity. */
  get copies(): number {
    return this.shard.copies ?? this.#ground.boxes.length;
  }

  /** Whether the agent may move by itself, as it does on real boxes when the machine is busy. */
  get mayMove(): boolean {
    return this.isReal && this.copies > 1;
  }

  /** Gives a message a new identity. It acknowledges nothing, so that it can be repeated. */
  tagged(message: AnyMessage, options: TagOptions = {}): AnyMessage {
    const at = Math.floor(this.#ground.wallNow());
    return { ...message, [requestField]: [++this.#number, at, 0, options] };
  }

  /** Repeats a message, with the identity that it has or with a new one, until an answer or a failure comes. */
  async ask(message: AnyMessage): Promise<AnyMessage> {
    const request = requestTagOf(message) ? message : this.tagged(message);
    const number = requestTagOf(request)?.[0];
    this.#answers.delete(number);
    await this.insist(request, () => this.#answers.has(number));
    return this.#answers.get(number) as AnyMessage;
  }

  /** Repeats a request until a condition holds. */
  async insist(request: AnyMessage, condition: () => boolean | Promise<boolean>): Promise<void> {
    let turns = 0;
    await this.until(`an effect of ${JSON.stringify(request)}`, () => {
      if (turns++ % 25 === 0) this.#ground.send(request);
      return condition();
    });
  }

  /** The diary of an entity. */
  async lines(key: string): Promise<string[]> {
    return (await this.ask({ type: "read", key }))["lines"] as string[];
  }

  /** Subscribes, and returns the list to which the events are added. */
  async subscribe(topic: Topic): Promise<readonly Heard[]> {
    const heard: Heard[] = [];
    this.#heard.set(topic, heard);
    subscribe(this.#subscriber, topic, this.#ports);
    await this.until(`a subscription to ${topic}`, () => this.#started.has(topic));
    return heard;
  }

  /** Lets time pass. */
  async wait(ms: number): Promise<void> {
    const end = this.#ground.wallNow() + ms;
    await this.until(`${ms} ms`, () => this.#ground.wallNow() >= end);
  }

  get now(): number {
    return this.#ground.wallNow();
  }

  /** @param dueAt The latest time at which the condition is due. The wait ends a minute after that. */
  async until(
    what: string,
    condition: () => boolean | Promise<boolean>,
    dueAt = this.now,
  ): Promise<void> {
    const end = Math.max(dueAt, this.now) + 60_000;
    while (!await condition()) {
      assert(this.#ground.wallNow() < end, `Not within 60 s: ${what}`);
      await this.#ground.pass(2);
      if (this.#ground.wallNow() < this.#tickAt) continue;
      this.#tickAt = this.#ground.wallNow() + tickMs;
      tickSubscriber(this.#subscriber, this.#ports);
    }
  }

  disksWith(text: string): number {
    return this.#ground.disksWith(text);
  }

  /** Kills all boxes, and starts them again. */
  async crash(): Promise<void> {
    const { boxes, kill, start } = this.#ground;
    await Promise.all(boxes.map(kill));
    await Promise.all(boxes.map(start));
  }

  /** Kills the first box, which leads at first, and starts it once the others serve all shards. */
  async failOver(): Promise<void> {
    const { boxes: [first, second], kill, start } = this.#ground;
    assert(first !== undefined);
    await kill(first);
    if (second !== undefined) await this.#fill();
    await start(first);
  }

  /** Lets each box and each replica replace its records by its state, and start from that. */
  async snapshot(): Promise<void> {
    for (let round = 0; round < checkpointOperations; round++) await this.#fill();
    const areMade = this.#ground.askForSnapshots();
    await this.until("the snapshots", () => this.#fill().then(areMade));
    await this.crash();
  }

  /** Restarts the boxes with version 2, one after the other. */
  async upgrade(): Promise<void> {
    const { boxes, install, kill, start } = this.#ground;
    install();
    for (const box of boxes) {
      await kill(box);
      await start(box);
    }
  }

  /** Appends in each shard. */
  async #fill(): Promise<void> {
    for (const key of fillersOf(this.shard.into ?? 4).values()) {
      await this.ask({ type: "drop", key });
    }
  }

  /** For the ground: a message of the clerk has come. */
  receive(message: AnyMessage): void {
    if (hearAgent(this.#subscriber, message, this.#ports)) return;
    const { [answerField]: number, ...body } = message;
    this.#answers.set(number, body as AnyMessage);
  }

  /** For the ground: the code of the activity. */
  job(context: JobContext): unknown {
    const { key, idempotencyKey } = context;
    const script = this.scripts.get(key);
    if (script !== undefined) return script(context);
    this.attempts.push({ key, idempotencyKey, disks: this.disksWith(idempotencyKey) });
    if (this.refused.has(key)) throw new NonRetryableError("never");
    if (!this.served.has(key)) throw new Error("not yet");
    return `ended ${idempotencyKey}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#ground.close();
  }
}

function simulated(home: object, office: Office, agentOf: AgentOf): Ground {
  const ann = { ann: { type: "asker", box: askerBox } };
  const old = programOf(home, agentOf(1), ann);
  const boxes = old.grid.boxes.filter((box) => box !== askerBox);
  const job = (_state, _input, context) => office.job(context);
  const world = new World({
    ...programOf(home, agentOf(2), ann),
    old: { ...old, boxes },
    seed: 1n,
    allowFaults: true,
    restoreOf: () => office.restore,
    standIns: {
      probe: {
        name: "office",
        state: () => null,
        activities: { job, chore: job },
      },
    },
    disk: { compactBytes: 4096 },
  });
  const disks = new Map(boxes.map((box) => [box, { synced: "", written: [] as string[] }]));
  world.observe((event) => {
    const disk = "box" in event ? disks.get(event.box as BoxId) : undefined;
    if (event.kind === "append") disk?.written.push(event.append.record);
    else if (event.kind === "crash") disk?.written.splice(0);
    else if (event.kind === "sync" && disk) disk.synced += disk.written.splice(0, event.records);
    if (event.kind !== "output") return;
    const { output } = event.output.output;
    if (output.type !== "print") return;
    office.receive({ ...parseMessage(output.text), [answerField]: numberIn(output.text) });
  });
  world.start(askerBox);
  let isInstalled = false;
  return {
    boxes,
    wallNow: () => world.clock(askerBox).wallNow(world.nowUs),
    send: (message) => world.line("ann", formatRequest("probe", message)),
    pass: (ms) => world.runFor(ms),
    kill: (box) => world.crash(box),
    start(box) {
      if (isInstalled && world.oldBoxes.includes(box)) world.upgrade(box);
      world.start(box);
    },
    install: () => void (isInstalled = true),
    askForSnapshots() {
      // One that is under way may be of an earlier state.
      const enough = boxes.map((box) => world.disk(box).compactions + 2);
      return () => boxes.every((box, at) => world.disk(box).compactions >= (enough[at] ?? 0));
    },
    disksWith: (text) => [...disks.values()].filter(({ synced }) => synced.includes(text)).length,
    // Otherwise the guards would be put up anew after every `await`, which doubles the time of a test.
    close: guardHandlers(),
  };
}

function real(home: object, office: Office, agentOf: AgentOf): Ground {
  let program = programOf(home, agentOf(1));
  const { boxes } = program.grid;
  const transport = new MemoryNetwork();
  const stores = new Map(boxes.map((box) => [box, new MemoryStore()]));
  const running = new Map<BoxId, Box>();
  const client = agentId("client-ann");
  const up = new Set<ClientLink>();
  const links = boxes.map((address) => {
    const link: ClientLink = new ClientLink({
      transport,
      address,
      client,
      random: seededRandom(1n),
      receive: ({ message }) => office.receive(message),
      up: () => void up.add(link),
      down: () => void up.delete(link),
    });
    return link;
  });
  const job = (_input, context) => office.job(context);
  const quiet = () => {};
  return {
    boxes,
    wallNow: Date.now,
    send: (message) => [...up][0]?.send({ from: client, to: agentId("probe"), message }),
    pass: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
    kill: (box) => running.get(box)?.close(),
    async start(box) {
      const started = await Box.start({
        box,
        grid: running.has(box) ? program.laterGrid : program.grid,
        definitions: program.definitions,
        transport,
        journal: memoryJournal(stores.get(box)),
        activities: { probe: { job, chore: job } },
        seed: 1n,
        log: { debug: quiet, info: quiet, warn: quiet, error: quiet },
      });
      running.set(box, started);
      await throwIfFailed(started);
    },
    install: () => void (program = programOf(home, agentOf(2))),
    askForSnapshots() {
      // A box makes one when its journal seems long.
      for (const store of stores.values()) store.length = 2 ** 40;
      return () => [...stores.values()].every(({ length }) => length < 2 ** 40);
    },
    disksWith: (text) =>
      [...stores.values()].filter(({ agents, records }) =>
        JSON.stringify([[...agents.values()], records]).includes(text)
      ).length,
    async close() {
      await Promise.all([...links, ...running.values()].map((each) => each.close()));
    },
  };
}
