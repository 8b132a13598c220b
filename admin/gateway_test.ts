// Grids with a gateway, as they are checked and loaded.

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { describeProblem } from "../core/config/problem.ts";
import { defineAgent } from "../core/definitions/define.ts";
import type { AgentId } from "../core/id.ts";
import { withGatewayHost } from "./deploy.ts";
import { inspectGrid } from "./grid_file.ts";
import { loadGrid } from "./load.ts";

const box = "127.0.0.1:5000";
const parts = {
  protocol: { get: z.object({}) },
  queries: { get: "get" },
  on: { get() {} },
} as const;
const definitions = [
  defineAgent({ ...parts, type: "open" }),
  defineAgent({ ...parts, type: "closed", fromClients: [] }),
];

function gridWith(attrs: object) {
  const agents = {
    orders: { type: "open", boxes: [box] },
    inner: { type: "closed", box },
    idle: { type: "dummy", box },
    locks: { type: "gobby", boxes: [box] },
    web: { type: "gateway", box, attrs: { port: 8080, expose: ["orders"], ...attrs } },
  };
  return { definitions, content: { agents } };
}

async function problemsOf(attrs: object, insecure = false): Promise<string[]> {
  const { problems } = await inspectGrid("grid.json", { ...gridWith(attrs), insecure });
  return problems.filter(({ severity }) => severity === "error")
    .map((problem) => describeProblem(problem).replace(/^.*?agents\.web\.attrs\./, ""));
}

Deno.test("a gateway exposes only agents that clients can ask", async () => {
  assertEquals(await problemsOf({}), []);
  assertEquals(await problemsOf({ expose: ["order", "idle", "inner", "locks"] }), [
    'expose[0] is "order", expected one of orders, inner, idle. Did you mean "orders"?',
    'expose[1] is "idle", but dummy declares no requests and no queries. Give it something that clients can ask, or remove it from "expose"',
    'expose[2] is "inner", but fromClients of closed names none of its requests and queries. Give it something that clients can ask, or remove it from "expose"',
    'expose[3] is "locks", but gobby declares no requests and no queries. Give it something that clients can ask, or remove it from "expose"',
  ]);
  assertMatch(String(await problemsOf({ expose: [] })), /^expose .* at least one agent$/);
  assertMatch(String(await problemsOf({ expose: "orders" })), /^expose .* expected an array$/);
});

Deno.test("a gateway leaves loopback only if it is public, and knows its callers", async () => {
  const open = { hostname: "0.0.0.0", public: true };
  assertMatch(String(await problemsOf({ hostname: "0.0.0.0" })), /^hostname .* "public": true$/);
  assertMatch(String(await problemsOf(open)), /^public is true, but .*\. Add a "token" beside it/);
  assertEquals(await problemsOf({ ...open, token: "0123456789abcdef" }), []);
  assertEquals(await problemsOf(open, true), []);
});

Deno.test("withGatewayHost() moves a gateway only where a box could be", async () => {
  const loaded = await loadGrid("grid.json", gridWith({ hostname: "localhost" }));
  assertThrows(() => withGatewayHost(loaded, "0.0.0.0"), Error, "other machines may reach it");
  assertThrows(() => withGatewayHost(loaded, "127.0.0.1:80"), Error, "without a port");
  const { agents } = withGatewayHost({ ...loaded, insecure: true }, "0.0.0.0");
  const { hostname, hosts } = agents.get("web" as AgentId)?.attrs ?? {};
  assertEquals([hostname, hosts], ["0.0.0.0", ["localhost"]]);
});

Deno.test("withGatewayHost() moves a gobby_gateway only by its own option, and keeps its token", async () => {
  const token = "0123456789abcdef";
  const agents = {
    locks: { type: "gobby", boxes: [box] },
    client: { type: "gobby_client", box, attrs: { servers: ["locks/s1"] } },
    web: { type: "gobby_gateway", box, attrs: { client: "client", port: 8080, token } },
  };
  const loaded = await loadGrid("grid.json", { content: { agents } });
  const option = "gobbyGatewayHost";
  assertThrows(() => withGatewayHost(loaded, "0.0.0.0", option), Error, "other machines may reach");
  assertEquals(withGatewayHost({ ...loaded, insecure: true }, "0.0.0.0"), loaded.grid);
  const moved = withGatewayHost({ ...loaded, insecure: true }, "0.0.0.0", option);
  const attrs = moved.agents.get("web" as AgentId)?.attrs;
  assertEquals([attrs?.hostname, attrs?.public, attrs?.token], ["0.0.0.0", true, token]);
});

Deno.test("a user's own type named gateway goes before the built-in one", async () => {
  const folder = Deno.makeTempDirSync();
  using stack = new DisposableStack();
  stack.defer(() => Deno.removeSync(folder, { recursive: true }));
  const source = `import { defineAgent } from "ovid";
    export default defineAgent({ type: "gateway", doc: "Mine", protocol: {}, on: {} });`;
  const agents = { web: { type: "gateway", box } };
  const requireOwn = async (options: Parameters<typeof loadGrid>[1]) => {
    const { definitions } = await loadGrid(`${folder}/grid.json`, options);
    assertEquals(definitions.get("gateway")?.doc, "Mine");
    const unloaded = await inspectGrid(`${folder}/grid.json`, { ...options, runPlugins: false });
    assertEquals(unloaded.problems, []);
  };
  const own = defineAgent({ type: "gateway", doc: "Mine", protocol: {}, on: {} });
  await requireOwn({ content: { agents }, definitions: [own] });
  Deno.writeTextFileSync(`${folder}/mine.ts`, source);
  await requireOwn({ content: { agents, plugins: { gateway: "./mine.ts" } } });
  Deno.mkdirSync(`${folder}/plugins`);
  Deno.writeTextFileSync(`${folder}/plugins/gateway.ts`, source);
  await requireOwn({ content: { agents } });
});

Deno.test("a gateway lists only agents that it exposes, and that have an index", async () => {
  assertEquals(await problemsOf({ list: ["orders", "inner"] }), [
    'list[0] is "orders", but open has no keyedBy. Give its definition keyedBy, or remove it from "list"',
    'list[1] is "inner", which is not exposed. Add it to "expose"',
  ]);
});
