import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { defineAgent } from "./define.ts";

const key = z.object({ key: z.string() });

function deskOf(handler) {
  const desk = rig(
    defineAgent({
      type: "desk",
      keyedBy: "key",
      protocol: { go: key, look: key, seen: z.object({}) },
      requests: { go: null },
      asks: { look: "seen" },
      activities: { mail: { input: z.null(), output: z.null() } },
      durable: z.object({ n: z.int().default(0) }),
      on: {
        go(_state, _message, ctx) {
          ctx.update({ n: 1 });
          return handler(ctx);
        },
      },
    }),
    { peers: ["web", "bob"] },
  );
  return { desk, go: () => desk.request("web", { type: "go", key: "a" }).answer };
}

Deno.test("a null request fails if its handler returns what done cannot say", () => {
  const afterRun = (ctx) => (ctx.run("mail", null), "sold out");
  const values = [{ ok: false }, { type: "refused" }, false, 0, "no", [], new Error("no")];
  for (const handler of [afterRun, ...values.map((value) => () => value)]) {
    const { desk, go } = deskOf(handler);
    assertThrows(go, TypeError, "on.go has returned a value, but requests.go is null");
    assertEquals([desk.entity("a").exists, desk.activities], [false, []]);
  }
});

Deno.test("the handler of a null request may return the result of a call of ctx", () => {
  const handlers = [
    (ctx) => ctx.run("mail", null),
    (ctx) => ctx.ask("bob", { type: "look", key: "b" }),
    (ctx) => ctx.askTo("bob", { type: "look", key: "b" }),
    (ctx) => ctx.cancel("unknown"),
    (ctx) => ctx.cancel(ctx.run("mail", null)),
    () => null,
    () => ({}),
    () => ({ type: "done" }),
  ];
  for (const handler of handlers) assertEquals(deskOf(handler).go(), { type: "done" });
});
