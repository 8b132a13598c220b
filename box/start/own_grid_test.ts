// Boxes that programs start with nothing but their agents.

import { assertEquals, assertRejects } from "@std/assert";
import { z } from "zod";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { Folder } from "../../tests/rigs/boxes.ts";
import { Box } from "../box.ts";
import { openJournal } from "../journal/journal.ts";

const relay = defineAgent({
  type: "relay",
  attrs: z.object({ by: z.int().default(1) }),
  protocol: { count: z.object({ value: z.int(), to: z.string() }) },
  routes: ["next"],
  on: {
    count(_state, { value, to }, ctx) {
      const message = { type: "count", value: value + ctx.attrs.by, to } as const;
      if (ctx.targets("next").length > 0) ctx.send("next", message);
      else ctx.sendTo(agentId(to), message);
    },
  },
});

Deno.test("Box.start() takes agents in place of a grid, with attrs and routes if they need any", async () => {
  const agents = { a: { definition: relay, attrs: { by: 10 }, routes: { next: ["b"] } }, b: relay };
  const box = await Box.start({ agents });
  const received: AnyMessage[] = [];
  const me = box.addGuest(agentId("me"), (_from, message) => received.push(message));
  me.send(agentId("a"), { type: "count", value: 0, to: "me" });
  await box.settle();
  await box.close();
  assertEquals(received, [{ type: "count", value: 11, to: "me" }]);
});

Deno.test("Box.start() refuses a route to nowhere, and two types of one name", async () => {
  await assertRejects(
    () => Box.start({ agents: { a: { definition: relay, routes: { next: ["c"] } } } }),
    SyntaxError,
    'a.routes.next leads to "c", expected one of a',
  );
  const other = defineAgent({ type: "relay", protocol: {}, on: {} });
  await assertRejects(
    () => Box.start({ agents: { a: relay, b: other } }),
    TypeError,
    "two definitions have the type relay",
  );
});

Deno.test("Box.start() closes its journal if its agents do not fit together", async () => {
  using folder = new Folder();
  const journal = await openJournal(`${folder.path}/journal`);
  const agents = { a: { definition: relay, routes: { next: ["c"] } } };
  await assertRejects(() => Box.start({ agents, journal }), SyntaxError);
  const again = await openJournal(`${folder.path}/journal`);
  await again.journal.close();
});
