import { assertEquals } from "@std/assert";
import { nameOf } from "./entry.ts";
import { type Clues, focusOf } from "./focus.ts";
import { entryAt } from "./log.ts";

const types = new Map([["accounts", "customer"], ["invoices", "bill"], ["drafts", "bill"]]);

/** Each agent has the same two keys. */
const entries = [...types.keys()].flatMap((agent) =>
  ["k1", "k2"].map((key) => ({
    ...entryAt({ nowUs: 0, skippedMs: 0 }, "step", ""),
    entity: { agent, key },
  }))
);

function focus(text: string, more: Partial<Clues> = {}): string[] {
  const typeOf = (agent: string): string => types.get(agent) ?? "";
  const clues = { text, expected: "", steps: [], wasRead: () => false, typeOf, ...more };
  return focusOf(entries, clues).map(nameOf);
}

Deno.test("focusOf() gives a key to the agent or type that stands before it", () => {
  assertEquals(focus('Invoice "k1" is open.'), ["invoices k1"]);
  assertEquals(focus("invoice k1 of customer k2 is open"), ["accounts k2", "invoices k1"]);
});

Deno.test("focusOf() prefers the agent that the failure mentions, then that of the invariant", () => {
  const expected = "All invoices are paid.";
  assertEquals(focus("k1 is an open draft", { expected }), ["drafts k1"]);
  assertEquals(focus("k1 is open", { expected }), ["invoices k1"]);
  assertEquals(focus("k1 is open"), ["accounts k1", "invoices k1", "drafts k1"]);
});

Deno.test("focusOf() tells apart two agents of the type that an invariant has read", () => {
  const wasRead: Clues["wasRead"] = ({ agent, key }) => types.get(agent) === "bill" && key === "k1";
  assertEquals(focus("draft k1 is open", { wasRead }), ["drafts k1"]);
});

Deno.test("focusOf() keeps only the named ones of an agent's entities that were read", () => {
  const wasRead: Clues["wasRead"] = ({ agent, key }) =>
    agent === "invoices" || (agent === "accounts" && key === "k1");
  assertEquals(focus("k2 is open", { wasRead }), ["accounts k1", "invoices k2"]);
  assertEquals(focus("a wrong sum", { wasRead }), ["accounts k1", "invoices k1", "invoices k2"]);
});
