// An agent whose handlers do what a test passes for each step. Its host has no checks, as on a box.

import { assertEquals } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { Stepper } from "./stepper.ts";

export type Act = (durable, ctx) => unknown;

export const updated = { durable: z.object({ a: z.any().optional(), b: z.any().optional() }) };

/** Runs an agent each of whose handlers calls the function that the test has passed last. */
export function hosted(parts: object, define = (definition) => defineAgent(definition), storage?) {
  const key = z.object({ key: z.string() });
  let act: Act = () => {};
  let count = 0;
  const serve = ({ durable }, _, ctx) => void (act(durable, ctx), ctx.answer({ type: "done" }));
  const agent = new Stepper(
    define({
      type: "it",
      protocol: { go: key, get: key, done: z.object({}) },
      requests: { go: "done" },
      queries: { get: "done" },
      timers: ["ring"],
      activities: { work: { input: z.null(), output: z.null() } },
      on: { go: serve, get: serve },
      onTimer: { ring: ({ durable }, ctx) => void act(durable, ctx) },
      onResult: { work: ({ durable }, _, ctx) => void act(durable, ctx) },
      ...parts,
    }),
    {},
    storage,
  );
  agent.options = { checks: false };
  agent.restart();
  const ask = (type: string) => agent.request("ann", ++count, { type, key: "k" });
  /** Returns the step's error, or "" if it has none. */
  const step = (next: Act, kind = "go"): string => {
    if (kind === "alarm" || kind === "result") {
      act = (_, ctx) => kind === "alarm" ? ctx.setAlarm("ring", 0) : ctx.run("work", null);
      agent.started();
      ask("go");
    }
    act = (durable, ctx) => (act = () => {}, next(durable, ctx));
    if (kind === "alarm") agent.advance(1);
    else if (kind === "result") {
      const { id, run } = agent.started().at(-1);
      agent.end({ type: "completed", id, run, value: null });
    } else ask(kind);
    return agent.errors.splice(0).join();
  };
  const read = () => {
    let copy;
    assertEquals(step((durable) => copy = structuredClone(durable), "get"), "");
    return copy;
  };
  return { agent, step, read };
}

/** Calls `defineAgent` from code in sloppy mode. */
export const defineSloppily = new Function("define", "return (parts) => [define(parts)][0]")(
  defineAgent,
);
