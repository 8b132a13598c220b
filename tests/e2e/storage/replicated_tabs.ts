// An agent with `keyedBy` on three real boxes, and a client that knows what each entity must have. Unlike the agent of
// tabs.ts it has pending work of each kind, which stays pending until the test opens a gate.

import { assertEquals } from "@std/assert";
import { AgentClient } from "../../../client/agent_client.ts";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import { eventually } from "../../eventually.ts";
import { testSeed } from "../../rigs/seed.ts";
import { forEach } from "./tabs.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

// `begin` asks a peer, which answers when its activity has passed the gate. The alarm `poll` sets itself again until
// that answer is there, so no test depends on how long the work has to stay pending.
const agentSource = `
import { defineAgent } from "ovid";
import { z } from "zod";
const key = z.string();
const answer = ({ durable }, ctx) => ctx.answer({ type: "tab", ...durable });
export default defineAgent({
  type: "tab",
  keyedBy: "key",
  protocol: {
    add: z.object({ key, text: z.string().optional() }),
    begin: z.object({ key, peer: key }),
    pass: z.object({ key }),
    get: z.object({ key }),
    counted: z.object({ count: z.int() }),
    tab: z.object({ count: z.int(), text: z.string(), done: z.array(z.string()) }),
  },
  requests: { add: "counted", begin: "tab", pass: "tab" },
  queries: { get: "tab" },
  asks: { pass: "tab" },
  timers: ["idle", "poll"],
  activities: { gate: { input: z.object({}), output: z.boolean(), attempts: Infinity, retryMsMax: 1000 } },
  record: z.object({ text: z.string().optional(), done: z.string().optional() }),
  durable: () => ({ count: 0, text: "", done: [] }),
  apply(durable, { text = durable.text, done }) {
    if (done === undefined) Object.assign(durable, { count: durable.count + 1, text });
    else durable.done.push(done);
  },
  on: {
    add({ durable }, { text }, ctx) {
      ctx.append(text === undefined ? {} : { text });
      if (durable.count === 1) ctx.setAlarm("idle", ctx.wallNow + 1e10);
      ctx.answer({ type: "counted", count: durable.count });
    },
    begin(state, { peer }, ctx) {
      ctx.askTo(ctx.self, { type: "pass", key: peer }, { durable: true });
      ctx.setAlarm("poll", ctx.wallNow + 1000);
      answer(state, ctx);
    },
    pass(_state, _message, ctx) {
      ctx.append({ done: "question" });
      ctx.run("gate", {});
    },
    get: (state, _, ctx) => answer(state, ctx),
  },
  onResult: {
    gate(state, { ok }, ctx) {
      ctx.append({ done: ok ? "activity" : "failure" });
      answer(state, ctx);
    },
  },
  onAnswer: { pass: (_state, _answers, ctx) => ctx.append({ done: "answer" }) },
  onTimer: {
    idle: (_, ctx) => ctx.delete(),
    poll({ durable }, ctx) {
      if (durable.done.includes("answer")) ctx.append({ done: "alarm" });
      else ctx.setAlarm("poll", ctx.wallNow + 1000);
    },
  },
});
`;

const activitiesSource = (gate: string) => `
import { statSync } from "node:fs";
export default { gate: async () => statSync(${JSON.stringify(gate)}).isFile() };
`;

const textOf = (key: string) => key.padEnd(20_000, "x");
const askers = 8;

export class ReplicatedTabs implements AsyncDisposable {
  readonly boxes = new RealBoxes();
  readonly workspace = this.boxes.workspace;
  #client = this.#connect(AgentClient);
  /** How often each of the entities k0, k1 and so on has been added to. */
  readonly #counts: number[] = [];
  #acknowledged = 0;

  /** @param entry Further fields of the agent's entry in the grid. */
  constructor(entry: object) {
    const { workspace, boxes: { grid, addresses } } = this;
    const tabs = { type: "./tab.ts", activities: "./gate.ts", boxes: addresses, ...entry };
    Deno.writeTextFileSync(workspace.file("tab.ts"), agentSource);
    Deno.writeTextFileSync(workspace.file("gate.ts"), activitiesSource(workspace.file("open")));
    Deno.writeTextFileSync(grid, JSON.stringify({ tabs }));
  }

  #connect(Client: typeof AgentClient): AgentClient {
    return new Client({ agent: "tabs", boxes: this.boxes.addresses, deadlineMs: 60_000 });
  }

  /** Asks through a client of this class from now on. */
  async useClient(Client: typeof AgentClient): Promise<void> {
    await this.#client.close();
    this.#client = this.#connect(Client);
  }

  /** Creates further entities of 20 KB, each with an alarm and an idempotency key. */
  fill(count: number): Promise<void> {
    return forEach(count, () => this.#create(this.#counts.push(1) - 1));
  }

  /** A repetition must get the first answer, and change nothing. */
  async #create(index: number): Promise<void> {
    const key = `k${index}`;
    const request = { type: "add", key, text: textOf(key) };
    assertEquals((await this.#client.ask(request, { idempotencyKey: "first" })).count, 1, key);
  }

  async #add(index: number, fields = {}): Promise<void> {
    await this.#client.ask({ type: "add", key: `k${index}`, ...fields });
    this.#counts[index]++;
    this.#acknowledged++;
  }

  /** Adds 2 MB to each journal, and nothing to the state. */
  growJournals(): Promise<void> {
    return forEach(100, () => this.#add(0, { text: textOf("k0") }));
  }

  /** Changes every entity, so that each replica must read all of its rows. */
  addToAll(): Promise<void> {
    return forEach(this.#counts.length, (index) => this.#add(index));
  }

  /** Adds to random entities while `act` runs. Every other entity is left alone, so only a copy can bring it along. */
  async underLoad(act: () => Promise<void>): Promise<void> {
    const random = seededRandom(BigInt(testSeed));
    const last = Math.floor((this.#counts.length - 1) / 2);
    let isBusy = true;
    const adding = async () => {
      while (isBusy) await this.#add(2 * randomInteger(random, 0, last));
    };
    await Promise.all([adding(), adding(), act().finally(() => isBusy = false)]);
  }

  /** Waits until that load has had further answers. */
  async serves(): Promise<void> {
    const before = this.#acknowledged;
    await eventually("the agent serves", () => this.#acknowledged >= before + 50);
  }

  /** Leaves alarms, activities and durable questions pending. */
  beginWork(): Promise<void> {
    return forEach(askers, async (index) => {
      await this.#client.ask({ type: "begin", key: `asker${index}`, peer: `peer${index}` });
      await this.#awaitDone(`peer${index}`, ["question"]);
    });
  }

  /** Opens the gate. Each piece of the pending work must then take effect, once. */
  finishWork(): Promise<void> {
    Deno.writeTextFileSync(this.workspace.file("open"), "");
    return forEach(askers, async (index) => {
      await this.#awaitDone(`asker${index}`, ["answer", "alarm"]);
      await this.#awaitDone(`peer${index}`, ["question", "activity"]);
    });
  }

  async #awaitDone(key: string, expected: readonly string[]): Promise<void> {
    const done = await eventually(`${key} has had its ${expected.join(" and ")}`, async () => {
      const { done } = await this.#client.ask({ type: "get", key });
      return Array.isArray(done) && done.length >= expected.length && done;
    });
    assertEquals(done, expected, key);
  }

  /** Each entity must have its text, and have counted all that was acknowledged, once. Some first requests are repeated. */
  verify(): Promise<void> {
    return forEach(this.#counts.length, async (index) => {
      const key = `k${index}`;
      if (index % 5 === 0) await this.#create(index);
      const { count, text } = await this.#client.ask({ type: "get", key });
      assertEquals([key, count, text === textOf(key)], [key, this.#counts[index], true]);
    });
  }

  /** Once the other work is finished, just the distant alarm of each entity must be left. */
  async verifyAlarms(): Promise<void> {
    const status = await this.boxes.whole();
    const counts = Array.from(status.matchAll(/ leads.* (\d+) alarms/g), ([, count]) => +count);
    assertEquals(counts.reduce((sum, count) => sum + count, 0), this.#counts.length, status);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close();
    await this.boxes[Symbol.asyncDispose]();
  }
}
