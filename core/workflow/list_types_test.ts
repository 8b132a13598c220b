// What the compiler accepts of a workflow's lists, and of its index.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../definitions/define.ts";
import { defineWorkflow } from "./define.ts";
import type { FlowOf } from "./flow.ts";

const key = z.object({ key: z.string() });
const part = {
  protocol: { get: key, view: z.object({ cents: z.int() }) },
  queries: { get: "view" },
} as const;

const plain = defineAgent({ ...part, type: "plain", on: { get: () => ({ cents: 1 }) } });

const tickets = defineAgent({
  ...part,
  type: "ticket",
  keyedBy: "key",
  durable: z.object({
    status: z.enum(["open", "sold"]).default("open"),
    cents: z.int().default(0),
  }),
  index: ({ status, cents }) => ({ status, cents }),
  sortable: ["cents"],
  on: { get: ({ durable }) => durable },
});

const mails = defineWorkflow({
  type: "mail",
  input: z.object({ user: z.string() }),
  output: z.null(),
  index: ({ user }) => ({ user }),
  *run(flow) {
    yield* flow.sleep(1);
    return null;
  },
});

defineWorkflow({
  type: "clash",
  input: z.null(),
  output: z.null(),
  // @ts-expect-error: every run has that field
  index: () => ({ status: "open" }),
  *run(flow) {
    return yield* flow.restart(null);
  },
});

const calls = { tickets, plain, part, mails };

function* mistakes(flow: FlowOf<{ calls: typeof calls }>) {
  // @ts-expect-error: no such agent
  yield* flow.list("ticket");
  // @ts-expect-error: it has no index
  yield* flow.count("plain");
  // @ts-expect-error: no such field
  yield* flow.list("tickets", { where: { state: "open" } });
  // @ts-expect-error: no such value
  yield* flow.count("tickets", { where: { status: "shut" } });
  // @ts-expect-error: not sortable
  yield* flow.list("tickets", { orderBy: { status: "asc" } });
  // @ts-expect-error: no such field
  yield* flow.countBy("tickets", "state");
  // @ts-expect-error: not a number
  yield* flow.sum("tickets", "status");
  // @ts-expect-error: no such value
  yield* flow.count("tickets", { where: { status: { not: "shut" } } });
  // @ts-expect-error: no such value
  yield* flow.count("tickets", { where: { status: { in: ["open"], not: { in: ["shut"] } } } });
  // @ts-expect-error: not an array
  yield* flow.count("tickets", { where: { status: { all: ["open"] } } });
  // @ts-expect-error: it declares no search
  yield* flow.count("tickets", { search: "printer" });
  // @ts-expect-error: it declares no search
  yield* flow.count("mails", { search: "printer" });
  // @ts-expect-error: the page lacks that field
  (yield* flow.list("tickets", { fields: ["cents"] })).entities.map(({ index }) => index.status);
  // @ts-expect-error: no such field
  yield* flow.list("mails", { where: { usr: "ann" } });
}

Deno.test("the definitions in calls type a workflow's lists", () => {
  const { type } = defineWorkflow({
    type: "report",
    calls,
    input: z.null(),
    output: z.array(z.union([z.string(), z.number()]).optional()),
    *run(flow) {
      yield* mistakes(flow);
      const page = yield* flow.list("tickets", { orderBy: { cents: "asc" }, ask: { type: "get" } });
      const counts = yield* flow.countBy("tickets", "status");
      const status: "open" | "sold" | undefined = counts[0]?.value;
      const runs = yield* flow.list("mails", { where: { user: "ann", status: "done" } });
      const count = yield* flow.count("part", { where: { any: 1 } });
      const sum = yield* flow.sum("tickets", "cents", { where: { status: { not: "open" } } });
      return [page.entities[0]?.answer.cents, status, runs.entities[0]?.index.user, count, sum];
    },
  });
  assertEquals(type, "report");
});
