// An agent that publishes, and a workload that subscribes to it: no event comes before its commit, twice or out of order,
// and no gap without word of it.

import { z } from "zod";
import type { AnyMessage, ContextOf, StateOf } from "../../core/contract/agent.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { eventProtocol } from "../../core/messages/events.ts";
import { agentId } from "../../core/id.ts";
import {
  hearAgent,
  newSubscriber,
  subscribe,
  type Subscriber,
  type SubscriberPorts,
  tickMs,
  tickSubscriber,
} from "../../core/messages/subscriber.ts";
import type { Workload } from "../../sim/workload/workload.ts";

const keys = ["a", "b", "c", "d"];
const keyed = z.object({ key: z.string() });
const protocol = {
  roll: keyed,
  get: keyed,
  rolled: keyed.extend({ count: z.int(), value: z.number() }),
  values: keyed.extend({ values: z.array(z.number()) }),
};

/** Keeps random numbers. One that was not committed is never drawn again, so its event gives it away. */
export const dice = defineAgent({
  type: "dice",
  keyedBy: "key",
  protocol,
  record: z.number(),
  durable: (): number[] => [],
  apply: (values, value) => void values.push(value),
  on: {
    roll({ durable: values }, { key }, ctx) {
      const value = ctx.random();
      ctx.append(value);
      ctx.publish({ type: "rolled", key, count: values.length, value });
      ctx.note("rolled", { key, count: values.length });
    },
    get: ({ durable: values }, { key }, ctx) => ctx.reply({ type: "values", key, values }),
  },
});

const parts = {
  attrs: z.object({ topics: z.array(z.string().nullable()) }),
  protocol: { ...protocol, ...eventProtocol },
  timers: ["tick"],
  devices: ["terminal"],
  init: () => ({ subscriber: newSubscriber("") }),
} as const;

type Context = ContextOf<typeof parts>;

/** Breaks a subscriber: it gets to change the mail, and the subscriber that is about to hear it. */
export type Tamper = (mail: AnyMessage, subscriber: Subscriber) => AnyMessage;

/** Sends what is typed, and prints all that it hears. */
function listenerOf(tamper: Tamper): AgentDefinition {
  const print = (ctx: Context, topic: string | null, message: AnyMessage) =>
    ctx.output("terminal", { type: "print", text: JSON.stringify({ topic, ...message }) });
  const portsOf = (ctx: Context): SubscriberPorts => ({
    send: (wish) => ctx.sendTo(agentId("dice"), wish),
    started: (topic) => print(ctx, topic, { type: "started" }),
    deliver: (topic, event) => print(ctx, topic, event),
    refused: (_topic, why) => ctx.fail(why),
  });
  const hear = ({ subscriber }: StateOf<typeof parts>, mail: AnyMessage, ctx: Context) =>
    void hearAgent(subscriber, tamper(mail, subscriber), portsOf(ctx));
  return defineAgent({
    ...parts,
    type: "listener",
    start({ subscriber }, ctx) {
      for (const topic of ctx.attrs.topics) subscribe(subscriber, topic, portsOf(ctx));
      ctx.setTimer("tick", tickMs);
    },
    on: {
      "ovid.event": hear,
      "ovid.subscribed": hear,
      values: (_, all, ctx) => print(ctx, null, all),
    },
    onTimer: {
      tick({ subscriber }, ctx) {
        tickSubscriber(subscriber, portsOf(ctx));
        ctx.setTimer("tick", tickMs);
      },
    },
    onDevice: {
      terminal(_state, event, ctx) {
        if (event.type === "line") ctx.sendTo(agentId("dice"), JSON.parse(event.text));
      },
    },
  });
}

/** What a listener has heard of one key under one topic. */
interface Heard {
  /** The count of the last event. */
  last: number;
  /** Up to this count it need not get events: they were published before it was told to look for itself. */
  excused: number;
}

/** Rolls dice at the agent `dice`, and checks what two listeners hear of it. */
export function listening(tamper: Tamper = (mail) => mail): Workload<"rolls"> {
  const topics = { ann: [null], bob: ["a", "b"] };
  return {
    sizes: { rolls: [10, 60] },
    definitions: [listenerOf(tamper)],
    agents: () => ({
      ann: { type: "listener", box: "127.0.0.1:8", attrs: { topics: topics.ann } },
      bob: { type: "listener", box: "127.0.0.1:9", attrs: { topics: topics.bob } },
    }),
    play({ world, sizes, safetyMs, random, violated, count }) {
      const type = (message: object) => world.line("ann", JSON.stringify(message));
      for (let roll = 0; roll < sizes.rolls; roll++) {
        const key = keys[Math.floor(random() * keys.length)];
        world.at(random() * safetyMs, () => type({ type: "roll", key }));
      }
      const published = new Map<string, number>();
      const heard = new Map<string, Heard>();
      const events: { key: string; count: number; value: number }[] = [];
      const finals = new Map<string, number[]>();
      const heardOf = (agent: string, topic: string | null, key: string) =>
        heard.getOrInsertComputed(
          `${agent} ${topic} ${key}`,
          () => ({ last: 0, excused: Infinity }),
        );
      const requireAll = (of: string, { last, excused }: Heard, upTo: number) => {
        if (Math.max(last, excused) < upTo) violated(`a silent gap: ${of} lacks event ${upTo}`);
      };
      world.observe((event) => {
        if (event.kind === "note" && event.note.event === "rolled") {
          const { key, count } = event.note.detail as { key: string; count: number };
          published.set(key, Math.max(count, published.get(key) ?? 0));
        }
        if (event.kind !== "output" || event.output.output.output.type !== "print") return;
        const { agent } = event.output;
        const told = JSON.parse(event.output.output.output.text);
        count(told.type);
        if (told.type === "values") finals.set(told.key, told.values);
        else if (told.type === "rolled") {
          const own = heardOf(agent, told.topic, told.key);
          if (told.count <= own.last) violated(`twice or out of order: ${agent} has ${told.count}`);
          requireAll(agent, own, told.count - 1);
          own.last = told.count;
          events.push(told);
        } else {
          for (const key of told.topic === null ? keys : [told.topic]) {
            const own = heardOf(agent, told.topic, key);
            // One shard may tell of a gap before another has answered. Nothing is promised until the topic has started.
            const hasStarted = told.type === "started" || own.excused !== Infinity;
            if (hasStarted) own.excused = published.get(key) ?? 0;
          }
        }
      });
      const askForFinals = () => {
        for (const key of keys) if (!finals.has(key)) type({ type: "get", key });
        world.at(world.now + 500, askForFinals);
      };
      let quietAt = Infinity;
      return {
        committed: () => finals.size,
        // By then no roll is on its way any more.
        healed: () => world.at(world.now + 5000, askForFinals),
        done() {
          if (finals.size === keys.length) quietAt = Math.min(quietAt, world.now + 3000);
          return world.now >= quietAt;
        },
        conclude() {
          for (const { key, count, value } of events) {
            if (finals.get(key)?.[count - 1] !== value) violated(`not committed: ${key} ${count}`);
          }
          for (const [agent, own] of Object.entries(topics)) {
            for (const topic of own) {
              for (const key of topic === null ? keys : [topic]) {
                const each = heardOf(agent, topic, key);
                if (each.excused === Infinity) violated(`${agent} has not started ${topic}`);
                requireAll(`at the end, ${agent}`, each, finals.get(key)?.length ?? 0);
              }
            }
          }
        },
      };
    },
  };
}
