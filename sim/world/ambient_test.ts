import { assertEquals, assertMatch, assertStringIncludes, assertThrows } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { guardHandlers } from "./ambient.ts";
import { plainGrid } from "./plain_grid.ts";
import { rig } from "../rig/rig.ts";
import { World } from "./world.ts";

guardHandlers();
const takenAtTheTop = Date.now;

/** An agent that does `act` when a line is typed. */
function doing(act: () => unknown) {
  return defineAgent({
    type: "doer",
    doc: "Does what a test asks.",
    protocol: {},
    devices: ["terminal"],
    on: {},
    onDevice: {
      terminal(_state, _event, ctx) {
        ctx.output("terminal", { type: "print", text: JSON.stringify(act() ?? null) });
      },
    },
  });
}

function run(act: () => unknown): readonly string[] {
  const grid = plainGrid({ doer: { type: "doer", box: "b1" } });
  const world = new World({ grid, definitions: [doing(act)], seed: 1n });
  world.start();
  world.line("doer", "now");
  world.runFor(10);
  return world.printed("doer");
}

const refused: readonly (readonly [use: () => unknown, instead: string, call: string])[] = [
  [() => Math.random(), "ctx.random()", "Math.random()"],
  [() => crypto.randomUUID(), "ctx.random()", "crypto.randomUUID()"],
  [() => crypto.getRandomValues(new Uint8Array(1)), "ctx.random()", "crypto.getRandomValues()"],
  [() => Date.now(), "ctx.wallNow", "Date.now()"],
  [() => new Date(), "ctx.wallNow", "new Date()"],
  [() => Date(), "ctx.wallNow", "Date()"],
  [() => takenAtTheTop(), "ctx.wallNow", "Date.now()"],
  [() => performance.now(), "ctx.now", "performance.now()"],
  [() => setTimeout(() => {}, 1), "ctx.setAlarm()", "setTimeout()"],
  [() => setInterval(() => {}, 1), "ctx.setAlarm()", "setInterval()"],
  [() => queueMicrotask(() => {}), "ctx.setAlarm()", "queueMicrotask()"],
  [() => fetch("http://127.0.0.1:1/"), "messages to a program outside", "fetch()"],
  [() => new WebSocket("ws://127.0.0.1:1/"), "messages to a program outside", "new WebSocket()"],
  [() => AbortSignal.timeout(1), "ctx.setAlarm()", "AbortSignal.timeout()"],
  [() => Temporal.Now.plainTimeISO(), "ctx.wallNow", "Temporal.Now.plainTimeISO()"],
  [() => Deno.readTextFileSync("deno.json"), "attrs or the file device", "Deno.readTextFileSync()"],
  [() => Deno.hostname(), "attrs or the file device", "Deno.hostname()"],
  [() => "a".localeCompare("b"), 'a locale such as "en"', "localeCompare() without one"],
  [() => (0.5).toLocaleString(), 'a locale such as "en"', "toLocaleString() without one"],
  [() => new Intl.Collator(), 'a locale such as "en"', "new Intl.Collator() without one"],
  [() => Deno.env.get("HOME"), "attrs or the file device", "Deno.env.get()"],
  [() => Deno.makeTempFileSync(), "attrs or the file device", "Deno.makeTempFileSync()"],
];

for (const [use, instead, call] of refused) {
  Deno.test(`World: a handler that uses ${call} fails at its line, with what to use`, () => {
    const error = assertThrows(() => run(use));
    assertStringIncludes(messageOf(error), `a handler must use ${instead}`);
    assertStringIncludes(messageOf(error), `instead of ${call}`);
    assertMatch(messageOf(error), /\/sim\/world\/ambient_test\.ts:\d+:\d+/);
  });
}

Deno.test("World: a handler may use a given time or locale, and all else goes on outside handlers", () => {
  assertEquals(run(() => new Date(5).getTime() + Date.UTC(1970, 0)), ["5"]);
  assertEquals(run(() => new Date(0) instanceof Date), ["true"]);
  assertEquals(run(() => "a".localeCompare("b", "en") + (0.5).toLocaleString("de")), ['"-10,5"']);
  assertEquals(run(() => new Intl.Collator("en").compare("a", "b")), ["-1"]);
  assertThrows(() => run(() => Math.random()));
  // After a run that failed in the middle of a handler as well.
  assertEquals(typeof Math.random(), "number");
  assertEquals(new Date().getTime() <= Date.now(), true);
  clearTimeout(setTimeout(() => {}, 1));
});

Deno.test("rig: a handler that uses the clock fails as in a world", () => {
  const doer = rig(doing(() => Date.now()), { attrs: {} });
  assertThrows(() => doer.line("now"), TypeError, "a handler must use ctx.wallNow");
});

Deno.test("World: an exception is shown with the line of the agent's own code that led to it", () => {
  const own = /faulted: .* at [^\n]+\/sim\/world\/ambient_test\.ts:\d+:\d+ \(seed 1/s;
  const fail = () => {
    throw new Error("boom");
  };
  assertMatch(messageOf(assertThrows(() => run(fail))), own);
  // Thrown by a package that the handler calls, and by its context.
  assertMatch(messageOf(assertThrows(() => run(() => z.string().parse(1)))), own);
  assertMatch(messageOf(assertThrows(() => run(() => 1n))), own);
});
