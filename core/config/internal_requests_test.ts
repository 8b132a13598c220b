import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../definitions/define.ts";
import type { AgentId } from "../id.ts";
import { defineWorkflow } from "../workflow/define.ts";
import { findInternalRequest } from "./internal_requests.ts";
import { parseGrid } from "./parse.ts";

const box = "127.0.0.1:5000";
const empty = z.object({});
const protocol = { credit: empty, get: empty, done: empty, other: empty };
const account = (more = {}) =>
  defineAgent({
    type: "account",
    protocol,
    requests: { credit: "done" },
    queries: { get: "done" },
    on: { credit() {}, get() {} },
    ...more,
  });
const sender = (more = {}) => defineAgent({ type: "sender", protocol, on: {}, ...more });
const flow = (more = {}) =>
  defineWorkflow({ type: "flow", input: z.null(), output: z.null(), *run() {}, ...more });

/** What is found for the agent `it`, beside the agent `peer`. */
function found(it, peer, entry = {}) {
  const agents = { it: { type: "it", box }, peer: { type: "peer", box, ...entry } };
  const { draft } = parseGrid(JSON.stringify({ agents }), "grid.json");
  const request = findInternalRequest("it" as AgentId, it, draft, (type) => ({ it, peer })[type]);
  return request && `${request.sender} ${request.use}`;
}

Deno.test("findInternalRequest() finds what any agent asks, or sends by a route", () => {
  const asks = { credit: "done" };
  assertEquals(found(account({ asks }), sender()), 'it sends "credit"');
  assertEquals(found(account(), sender({ asks })), 'peer sends "credit"');
  assertEquals(found(account(), sender({ asks: { get: "done" } })), 'peer sends "get"');
  assertEquals(found(account(), flow({ protocol, asks })), 'peer sends "credit"');
  assertEquals(found(account(), sender(), { routes: { bank: ["it"] } }), 'peer sends "credit"');
  const starts = { protocol: { start: empty, run: empty }, asks: { start: "run" } };
  assertEquals(found(flow(), sender(starts)), 'peer sends "start"');
});

Deno.test("findInternalRequest() finds a workflow that is a child, by name or by route", () => {
  assertEquals(
    found(flow(), flow({ children: { it: flow() } })),
    "peer starts its runs as children",
  );
  const parent = flow({ children: { part: flow() } });
  assertEquals(
    found(flow(), parent, { routes: { part: ["it"] } }),
    "peer starts its runs as children",
  );
  assertEquals(found(flow(), parent), undefined);
  assertEquals(found(parent, flow()), undefined);
});

Deno.test("findInternalRequest() finds an agent that is in anybody's calls", () => {
  assertEquals(found(account(), sender({ calls: { it: account() } })), "peer calls it");
  assertEquals(found(flow(), flow({ calls: { it: flow() } })), "peer calls it");
  assertEquals(found(account(), sender({ calls: { other: account() } })), undefined);
  const guarded = account({ fromClients: ["get"] });
  assertEquals(found(guarded, sender({ calls: { it: guarded } })), undefined);
});

Deno.test("findInternalRequest() trusts fromClients, and ignores questions for others", () => {
  const asker = sender({ asks: { credit: "done" } });
  assertEquals(found(account({ fromClients: ["credit"] }), asker), undefined);
  assertEquals(found(account(), sender({ asks: { credit: "other" } })), undefined);
  assertEquals(found(account(), sender()), undefined);
});
