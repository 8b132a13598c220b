import { assertEquals } from "@std/assert";
import { parseGrid } from "../../core/config/parse.ts";
import { boxA } from "../../tests/rigs/hosts.ts";
import { Follower, welcomeFollower } from "./followers.ts";

Deno.test("a box that lacks an agent keeps saying whether a change may bring it", () => {
  const { grid } = parseGrid(JSON.stringify({ chat: { type: "chat", box: boxA } }), "g.json");
  const stageDriver = { isUnsettled: true };
  const options = { box: boxA, grid, definitions: new Map(), stageDriver } as never;
  const hello = { follows: "later" };
  const told: unknown[] = [welcomeFollower(hello, options, undefined).mayGet];
  const follower = new Follower(hello, {
    options: () => options,
    host: { stateOf: () => undefined },
    clock: { now: () => 0 },
    tell: ({ mayGet }) => told.push(mayGet),
  });
  for (stageDriver.isUnsettled of [true, false, false, true]) {
    if (follower.isOutdated) follower.follow(undefined);
  }
  assertEquals(told, [true, false, true]);
});
