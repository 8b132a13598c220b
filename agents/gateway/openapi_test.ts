import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { openApiOf } from "./openapi.ts";

Deno.test("openApiOf() describes a null request, and nothing of the agents in calls", () => {
  const stock = {
    protocol: { take: z.object({}), taken: z.object({ left: z.int() }) },
    requests: { take: "taken" },
  } as const;
  const shop = defineAgent({
    type: "shop",
    calls: { stock },
    protocol: { buy: z.object({}) },
    requests: { buy: null },
    on: { buy: (_, __, ctx) => void ctx.ask("stock", { type: "take" }) },
  });
  const options = { title: "shop", hasToken: false, listed: [] };
  const text = JSON.stringify(openApiOf(new Map([["shop", shop]]), options));
  const { paths, components: { schemas } } = JSON.parse(text);
  const { schema } = paths["/shop/buy"].post.responses[200].content["application/json"];
  assertEquals(schema, { $ref: "#/components/schemas/shop.done" });
  assertEquals(schemas["shop.done"], { type: "object", properties: {} });
  assertEquals(Object.keys(schemas).sort(), ["Error", "shop.buy", "shop.done"]);
});
