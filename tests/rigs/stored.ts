// An agent with `keyedBy` that does whatever a message tells it, and a driver for it with a store.

import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { MapStores } from "../../core/host/store/map_store.ts";
import { type StoreLimits, storeLimits } from "../../core/host/store/rules.ts";
import { Stepper } from "./stepper.ts";

/** `acts` are done in order. Each is a word, and after a colon its argument. */
export function accountOf(more: object = {}): AgentDefinition {
  return defineAgent({
    type: "account",
    keyedBy: "key",
    protocol: {
      act: z.object({ key: z.string(), acts: z.array(z.string()) }),
      get: z.object({ key: z.string() }),
      notes: z.object({ notes: z.array(z.string()) }),
      ping: z.object({ key: z.string() }),
      pong: z.object({}),
    },
    strict: false,
    requests: { act: "notes" },
    queries: { get: "notes" },
    asks: { ping: "pong" },
    routes: ["peer"],
    timers: ["bell"],
    activities: {
      call: { input: z.string(), output: z.null(), concurrency: 2, retryMs: 1000, attempts: 3 },
      other: { input: z.string(), output: z.null() },
    },
    record: z.string(),
    durable: () => ({ notes: [] as string[], request: "" }),
    apply(durable, note) {
      if (note.startsWith("{")) durable.request = note;
      else durable.notes.push(note);
      if (note === "unwritable") Object.assign(durable, { pattern: /a/ });
    },
    on: {
      act(state, { key, acts }, ctx) {
        for (const [act, given = ""] of acts.map((each) => each.split(":"))) {
          if (act === "note") ctx.append(given);
          else if (act === "spoil") (state.durable.notes as string[]).push("spoilt");
          else if (act === "delete") ctx.delete();
          else if (act === "alarm") ctx.setAlarm("bell", ctx.wallNow + Number(given));
          else if (act === "alarms") ctx.setAlarm("bell", ctx.wallNow + Number(given), given);
          else if (act === "clear") ctx.clearAlarm("bell");
          else if (act === "timer") ctx.setTimer("bell", Number(given), "timer");
          else if (act === "call" || act === "other") ctx.run(act, given);
          else if (act === "cancel") ctx.append(`cancel ${ctx.cancel(given)}`);
          else if (act === "ask") {
            ctx.ask("peer", { type: "ping", key }, { durable: given !== "once" });
          } else if (act === "wait") return ctx.append(ctx.request);
          else if (act === "answer" && state.durable.request !== "") {
            ctx.answer({ type: "notes", notes: ["later"] }, state.durable.request);
          } else if (act === "fail") ctx.fail("it gives up");
          else if (act === "throw") throw new Error("a bug");
        }
        ctx.answer({ type: "notes", notes: [...state.durable.notes] });
      },
      get: ({ durable }, _, ctx) => ctx.answer({ type: "notes", notes: [...durable.notes] }),
    },
    onTimer: {
      bell({ durable }, ctx, key = "") {
        ctx.append(`bell${key}`);
        if (durable.notes.includes("broken")) throw new Error("a bug in an alarm");
      },
    },
    onResult: {
      call({ durable }, { ok }, ctx, input) {
        ctx.append(`${input} ${ok}`);
        if (durable.notes.includes("broken")) throw new Error("a bug in a result");
      },
      other: (_, _result, ctx) => ctx.append("other"),
    },
    onAnswer: { ping: (_, _answers, ctx) => ctx.append("pong") },
    ...more,
  });
}

/** Runs such an agent. Without `limits` it has no store. */
export class Accounts extends Stepper {
  #number = 0;

  constructor(definition = accountOf(), limits: Partial<StoreLimits> | null = {}, attrs = {}) {
    super(
      definition,
      attrs,
      limits === null
        ? undefined
        : { stores: new MapStores(), limits: { ...storeLimits, ...limits } },
    );
  }

  /** Returns all that was sent. */
  act(key: string, ...acts: string[]) {
    return this.request("ann", ++this.#number, { type: "act", key, acts }, {
      acked: this.#number - 1,
    });
  }

  /** The same with an idempotency key. */
  once(idempotencyKey: string, key: string, ...acts: string[]) {
    return this.request(
      "ann",
      ++this.#number,
      { type: "act", key, acts },
      { key: idempotencyKey } as object,
    );
  }

  /** The result or the failure of a question of core/messages/inspection.ts. */
  inspect(type: string, fields = {}) {
    return this.request("olga", ++this.#number, { type: `ovid.${type}`, ...fields }).find((
      { to },
    ) => to === "olga");
  }

  /** The notes of an entity, or why it cannot be read. */
  notesOf(key: string): unknown {
    const [answer] = this.request("ann", ++this.#number, { type: "get", key });
    return answer.notes ?? answer.why;
  }
}
