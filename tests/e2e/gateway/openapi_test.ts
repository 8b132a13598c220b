// The OpenAPI documents of gateways, judged by libraries that know nothing of Ovid.

import { Validator as SchemaValidator } from "@cfworker/json-schema";
import { Validator } from "@seriousme/openapi-schema-validator";
import { assert, assertEquals } from "@std/assert";
import { toStandardJsonSchema } from "@valibot/to-json-schema";
import { scope } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { gateway } from "../../../agents/gateway/gateway.ts";
import { loadGrid } from "../../../admin/load.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import type { Schema } from "../../../core/schema/schema.ts";
import bank from "../../../examples/shop/stand_in.ts";
import { SimulatedHttp } from "../../../sim/world/devices/http.ts";
import type { WorldOptions } from "../../../sim/world/options.ts";
import { plainGrid } from "../../../sim/world/plain_grid.ts";
import { World } from "../../../sim/world/world.ts";
import { projectPath } from "../shared/support.ts";

const token = "correct-horse-battery";

/** The gateway `web` of a grid, and its document, which is valid, and refers to nothing that it lacks. */
async function serve(options: Omit<WorldOptions, "seed">) {
  const world = new World({ ...options, seed: 1n });
  const http = new SimulatedHttp(world);
  world.start();
  const call = (method: string, path: string, body?: unknown) => {
    const headers = {
      host: "localhost",
      authorization: `Bearer ${token}`,
      "content-type": "application/json",
    };
    const exchange = http.request("web", {
      method,
      path,
      headers,
      body: JSON.stringify(body) ?? "",
    });
    world.runUntil(() => exchange.state === "answered");
    return exchange;
  };
  const { body } = call("GET", "/openapi.json");
  const validator = new Validator();
  assertEquals(await validator.validate(JSON.parse(body)), { valid: true });
  assertEquals(validator.version, "3.1");
  const document = JSON.parse(body);
  for (const [, name = ""] of body.matchAll(/"\$ref":"([^"]*)"/g)) {
    assert(name.replace("#/components/schemas/", "") in document.components.schemas, name);
  }
  type Content = { content: Record<string, { schema: object }> };
  const fits = ({ content }: Content, value: unknown) => {
    const schema = { ...content["application/json"]?.schema, components: document.components };
    return new SchemaValidator(schema, "2020-12").validate(value).valid;
  };
  return { document, call, fits };
}

Deno.test("the OpenAPI document of examples/shop is valid, and has what clients may ask", async () => {
  const { grid, definitions } = await loadGrid(projectPath("examples", "shop", "grid.json"));
  const { document: { paths, security }, fits } = await serve({
    grid,
    definitions,
    standIns: { orders: bank },
  });
  const posts = Object.keys(paths).filter((path) => "post" in paths[path]);
  assertEquals(posts, ["/orders/place", "/orders/pay", "/orders/get", "/stock/count"]);
  assertEquals(security, []);
  const { requestBody, responses, parameters } = paths["/orders/place"].post;
  assert(fits(requestBody, { order: "a1", item: "tea", units: 2 }));
  assert(!fits(requestBody, { order: "a1", item: "tea", units: 0 }));
  assert(fits(responses[200], { status: "held" }) && !fits(responses[200], { status: "lost" }));
  assertEquals(parameters[0].name, "Idempotency-Key");
  assertEquals(paths["/orders/get"].post.parameters, undefined);
});

const zodTree: z.ZodType = z.object({ size: z.int(), parts: z.array(z.lazy(() => zodTree)) });
const valibotTree: v.GenericSchema = v.object({
  size: v.number(),
  parts: v.array(v.lazy(() => valibotTree)),
});
const trees: Record<string, Schema<unknown>> = {
  "zod": zodTree,
  "zod, with a part that has a name": z.object({
    size: z.int().meta({ id: "a size/of~it" }),
    parts: z.array(zodTree),
  }),
  "zod, with the field type": z.strictObject({
    type: z.string(),
    size: z.int(),
    parts: z.array(zodTree),
  }),
  "valibot": toStandardJsonSchema(valibotTree),
  "arktype": scope({ tree: { size: "number", parts: "tree[]" } }).export().tree,
};

function serveMirror(tree: Schema<unknown>) {
  const mirror = defineAgent({
    type: "mirror",
    protocol: { "show?": tree, shown: tree },
    queries: { "show?": "shown" },
    on: { "show?": (_, message, ctx) => ctx.answer({ ...message, type: "shown" }) },
  });
  const grid = plainGrid({
    "häll": { type: "mirror", box: "b1" },
    web: {
      type: "gateway",
      box: "b1",
      attrs: { port: 80, expose: ["häll"], list: ["häll"], token },
    },
  });
  return serve({ grid, definitions: [mirror, gateway] });
}

const path = "/h%C3%A4ll/show%3F";
const good = { size: 1, parts: [{ size: 2, parts: [{ size: 3, parts: [] }] }] };
const bad = { size: 1, parts: [{ size: 2, parts: [{ size: "3", parts: [] }] }] };

for (const [library, tree] of Object.entries(trees)) {
  Deno.test(`the gateway and its document agree on a recursive schema of ${library}`, async () => {
    const { document, call, fits } = await serveMirror(tree);
    assertEquals(document.security, [{ token: [] }]);
    const { requestBody, responses } = document.paths[path].post;
    assertEquals([fits(requestBody, good), fits(requestBody, bad)], [true, false]);
    const [shown, refused] = [call("POST", path, good), call("POST", path, bad)];
    assertEquals(shown.json, good);
    assertEquals(JSON.parse(refused.body).field, "parts[0].parts[0].size");
    assert(fits(responses[200], shown.json) && fits(responses[400], refused.json));
  });
}

Deno.test("a validator without JSON Schema is documented as any object, and still checks", async () => {
  const { document, call, fits } = await serveMirror(valibotTree);
  const { requestBody } = document.paths[path].post;
  assertEquals([fits(requestBody, bad), fits(requestBody, [])], [true, false]);
  assertEquals(JSON.parse(call("POST", path, bad).body).field, "parts[0].parts[0].size");
});
