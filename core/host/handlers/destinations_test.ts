import { assertEquals, assertObjectMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { defineAgent } from "../../definitions/define.ts";

const deskWith = (routes?: string[]) =>
  defineAgent({
    type: "desk",
    keyedBy: "key",
    protocol: {
      open: z.object({ key: z.string(), durable: z.boolean() }),
      take: z.object({}),
      done: z.object({}),
    },
    strict: false,
    requests: { open: "done" },
    asks: { take: "done" },
    ...routes && { routes },
    activities: { mail: { input: z.null(), output: z.null(), attempts: 1 } },
    durable: z.object({}),
    on: {
      open(_state, { durable }, ctx) {
        ctx.ask("staff", { type: "take" }, { durable });
        ctx.run("mail", null);
        ctx.answer({ type: "done" });
      },
    },
  });

function opened(options: object, durable: boolean, routes?: string[]) {
  const desk = rig(deskWith(routes), options);
  desk.request("web", { type: "open", key: "a", durable });
  return desk;
}

const asked = (...given: Parameters<typeof opened>) =>
  opened(...given).sent.filter(({ message }) => message.type === "take").map(({ to }) => to);
const peers = ["staff"];

Deno.test("ctx.ask() goes to the agent of that name, unless a route has the name", () => {
  for (const durable of [true, false]) {
    assertEquals(asked({}, durable), ["staff"]);
    assertEquals(asked({ peers }, durable, ["other"]), ["staff"]);
    assertEquals(asked({ peers, routes: { staff: ["night"] } }, durable), ["night"]);
  }
  assertEquals(asked({ peers }, true, ["staff"]), ["staff"]);
});

Deno.test("ctx.ask() sends a plain question to no agent if its route is empty or left out", () => {
  assertEquals(asked({ peers, routes: { staff: [] } }, false), []);
  assertEquals(asked({ peers }, false, ["staff"]), []);
  assertEquals(asked({ peers: [] }, false), []);
});

Deno.test("ctx.ask() refuses a name that leads to no agent", () => {
  const text = 'Cannot ask "staff": it leads to no agent';
  assertThrows(() => asked({ peers: [] }, true), TypeError, text);
  assertThrows(() => asked({ peers: [] }, false, ["other"]), TypeError, text);
  assertThrows(() => asked({ peers, routes: { staff: [] } }, true), TypeError, text);
});

Deno.test("work without a handler ends, also after a restart, but a failure stays listed", () => {
  const desk = opened({}, true);
  desk.restart();
  desk.advance(1000);
  desk.answer(desk.sent.at(-1), { type: "done" });
  desk.finish("mail", null);
  assertEquals(desk.entity("a").work, []);
  const failing = opened({}, true);
  failing.answer(failing.sent[0], { type: "done" });
  failing.fail("mail", "no such address");
  failing.advance(30 * 24 * 3_600_000);
  assertObjectMatch(failing.entity("a").work[0], { status: "givenUp", error: "no such address" });
});
