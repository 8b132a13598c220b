import { assertEquals } from "@std/assert";
import { configAgentOn } from "../../core/grid/change.ts";
import { boxA, boxB, makeGrid } from "../../tests/rigs/hosts.ts";
import { LateMail } from "./late_mail.ts";

const staying = { here: { type: "t", box: boxA }, there: { type: "t", box: boxB } };
const all = { ...staying, r1: { type: "t", box: boxA }, r2: { type: "t", box: boxB } };

Deno.test("the mail of agents that have gone stays out until their box speaks of their return", () => {
  const late = new LateMail(boxA, makeGrid(all));
  const dropped = () =>
    [["r2", "r1"], ["r2", "here"], ["there", "here"]]
      .map(([from, to]) => late.isLate(boxB, { from, to, message: { type: "x" } }));
  const speak = (number) => {
    const message = { type: "ovid.position", number };
    assertEquals(
      late.isLate(boxB, { from: configAgentOn(boxB), to: configAgentOn(boxA), message }),
      false,
    );
  };
  assertEquals(dropped(), [false, false, false]);
  late.follow(makeGrid(staying), 1);
  speak(1);
  assertEquals(dropped(), [true, true, false]);
  late.follow(makeGrid(all), 2);
  assertEquals(dropped(), [true, true, false]);
  speak(2);
  assertEquals(dropped(), [false, false, false]);
});
