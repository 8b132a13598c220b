import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { loadGrid } from "../load.ts";
import { withGatewaysOf } from "./present_guards.ts";

const box = "127.0.0.1:5000" as BoxId;
const parts = {
  protocol: { get: z.object({}) },
  queries: { get: "get" },
  on: { get() {} },
} as const;
const definitions = ["till", "safe"].map((type) => defineAgent({ ...parts, type }));
const [leaked, fresh] = ["leaked0123456789", "fresh01234567890"];
const till = { type: "till", box };
const web = (attrs: object) => ({ type: "gateway", box, attrs: { port: 80, ...attrs } });
const keys = (attrs: object) => ({ type: "gobby_gateway", box, attrs: { port: 81, ...attrs } });
const load = (agents: object) => loadGrid("grid.json", { definitions, content: { agents } });

/** The attrs with which a gateway runs if the box cannot run a file with these agents. */
async function attrsAfter(edited: object, id = "web") {
  const running = await load({
    a: till,
    b: till,
    web: web({ expose: ["a", "b"], list: [], token: leaked, origins: ["http://old.example"] }),
    keys: keys({ token: leaked, client: "asker" }),
  });
  const file = await load({ a: { type: "till", boxes: [box] }, b: till, ...edited });
  return withGatewaysOf(file, running, box).grid.agents.get(id as AgentId)?.attrs;
}

Deno.test("withGatewaysOf() gives each gateway the attrs of the file", async () => {
  const attrs = { port: 80, expose: ["a"], list: [], token: fresh };
  assertEquals(await attrsAfter({ web: web(attrs) }), attrs);
  assertEquals(await attrsAfter({ keys: keys({ token: fresh, client: "other" }) }, "keys"), {
    port: 81,
    token: fresh,
    client: "asker",
  });
});

Deno.test("withGatewaysOf() serves nothing that the file lacks, or gives other code", async () => {
  assertEquals([await attrsAfter({}), await attrsAfter({}, "keys")], [undefined, undefined]);
  const edit = { b: { type: "safe", box }, c: till };
  const attrs = await attrsAfter({ ...edit, web: web({ expose: ["a", "b", "c"] }) });
  assertEquals(attrs?.expose, ["a"]);
  assertEquals(await attrsAfter({ ...edit, web: web({ expose: ["b"] }) }), undefined);
});
