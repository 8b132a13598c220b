// What the release is sent, and what must come of it. write.ts runs the same checks against the release.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import type { AgentClient } from "../../../client/mod.ts";
import { eventually } from "../../eventually.ts";

/** The running boxes of an archive. */
export interface Service {
  readonly folder: string;
  clientOf(agent: string): AgentClient;
}

const start = { type: "start", input: { city: "Oslo", extra: "start" } };
const note = (text: string) => ({ type: "note", text, extra: "signal" });

/** What the open run has seen before its pending steps. Its code gets all but answers as zod has parsed them. */
const seen = JSON.stringify({
  input: { city: "Oslo" },
  booked: { id: "book" },
  answer: { type: "claimed", ticket: 1, extra: "answer" },
  taken: { text: "taken" },
});

const inputs = [
  { name: "book", details: { extra: "nested" }, extra: "input" },
  { name: "slow charge", details: { extra: "nested" }, extra: "input" },
  { name: "slow pay", details: { extra: "nested" }, seen, extra: "input" },
];

/** Begins all work, and waits until each slow activity has had an attempt. */
export async function beginWork({ clientOf, folder }: Service): Promise<void> {
  Deno.writeTextFileSync(join(folder, "attempts.jsonl"), "");
  await clientOf("orders").ask({ type: "place", key: "order" });
  for (const message of [start, note("taken"), note("queued")]) {
    await clientOf("trips").ask({ ...message, key: "trip" });
  }
  await eventually("the attempts", () => attemptsIn(folder).length === inputs.length);
}

/** Checks that an operator sees the open run's values as they were stored. No work may be due. */
export async function checkStoredValues({ clientOf }: Service): Promise<void> {
  const stored = {
    "input": start.input,
    "1.result": { id: "book", extra: "result" },
    "2.result": { type: "claimed", ticket: 1, extra: "answer" },
    "3.result": { text: "taken", extra: "signal" },
    "4.input": inputs[2],
  };
  for (const [id, expected] of Object.entries(stored)) {
    const { value } = await clientOf("trips").inspect("ovid.entity", { key: "trip", value: id });
    assertEquals<unknown>(value, expected, `the value ${id}`);
  }
}

/** Checks that each piece of work ends once, with all that was stored of it. The work must be due. */
export async function checkWorkEnds({ clientOf, folder }: Service): Promise<void> {
  const told = await eventually("the order's three pieces of work", async () => {
    const { seen } = await clientOf("orders").ask({ type: "read", key: "order" });
    return Array.isArray(seen) && seen.length >= 3 && seen;
  });
  assertEquals(told.toSorted().map((text) => JSON.parse(String(text))), [
    { alarm: "once" },
    { ok: true, input: inputs[1] },
    { ticket: 1, question: { type: "claim", key: "order", isSlow: true, extra: "question" } },
  ], "what the order's handlers were told");

  const { status, output, error } = await eventually("the end of the run", async () => {
    const answer = await clientOf("trips").ask({ type: "status", key: "trip" });
    return answer.status !== "running" && answer;
  });
  assertEquals([status, error], ["done", undefined], "the end of the run");
  const queued = { text: "queued" };
  assertEquals(JSON.parse(String(output)), { seen, paid: "slow pay", ticket: 1, queued });
  assertEquals(attemptsIn(folder), inputs, "the inputs of the attempts");
}

/** The inputs of the attempts, by name. Those with one input and one idempotency key count once. */
function attemptsIn(folder: string): { name: string }[] {
  const lines = Deno.readTextFileSync(join(folder, "attempts.jsonl")).split("\n").slice(0, -1);
  return Array.from(new Set(lines), (line) => JSON.parse(line).input)
    .sort((a, b) => a.name.localeCompare(b.name));
}
