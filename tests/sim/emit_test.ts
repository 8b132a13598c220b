// Activities that emit and read the state: in a rig, in checkActivities, and on replicas whose leader throws or is cut off.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { stateIn } from "../../core/contract/activity.ts";
import type { Activities } from "../../core/contract/activity_types.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { checkActivities } from "../../sim/activities/check_activities.ts";
import { formatRequest, makeAsker, parseMessage } from "../../sim/workload/asker.ts";
import { rig } from "../../sim/rig/rig.ts";
import type { SimulatedAttempt } from "../../sim/world/devices/activities.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import { World } from "../../sim/world/world.ts";
import { speaker, subscription } from "../rigs/speaker.ts";

const standIn = defineStandIn({
  name: "echo",
  agent: speaker,
  state: () => ({ calls: 0 }),
  activities: {
    speak(echo, { times }, { emit, state }) {
      for (const text of state().texts) emit({ type: "token", text: text.repeat(times) });
      return `call ${++echo.calls}`;
    },
  },
});

Deno.test("a rig's stand-in emits, and reads the state, also of an entity without records", () => {
  const agent = rig(speaker, { peers: ["ann"], standIn });
  agent.deliver("ann", { type: "write", key: "a", text: "ha" });
  for (const key of "ab") agent.deliver("ann", { type: "go", key });
  assertEquals(agent.published.map(({ key, event }) => `${key} ${event.text}`), [
    "a haha",
    "a call 1",
    "b call 2",
  ]);
  assertEquals(agent.standInState.calls, 2);
});

Deno.test("rig.emit() tells two activities apart, and drops the events of an attempt that has timed out", () => {
  const agent = rig(speaker, { peers: ["ann"] });
  for (const key of "aa") agent.deliver("ann", { type: "go", key });
  const { activities } = agent;
  assertEquals(activities[0]?.input.times, 2);
  assertThrows(() => agent.emit("speak", { type: "token" }), Error, "refuses it: text");
  for (const each of activities) agent.emit(each, { type: "token", text: "" });
  agent.advance(6000);
  for (const each of activities) agent.emit(each, { type: "token", text: "late" });
  assertEquals(
    agent.published.map(({ event }) => fieldsOf(event["ovid.attempt"]).run),
    activities.map(({ id }) => id),
  );
});

Deno.test("a test can still make the context of an activity that does not emit", () => {
  const code = { speak: (_, { key }) => `${key}` } satisfies Activities<typeof speaker.activities>;
  const context = { idempotencyKey: "", attempt: 1, signal: AbortSignal.abort(), key: "a" };
  assertEquals(code.speak({ times: 1 }, context), "a");
});

Deno.test("checkActivities() gives an activity its state, and checks its events", async () => {
  const code = {
    async speak(_, { emit, state }) {
      for (const text of (await state()).texts) await emit({ type: "token", text });
      if (!(await fetch("http://model.test/")).ok) throw new Error("again");
      return "";
    },
  } satisfies Activities<typeof speaker>;
  const check = (durable?: unknown) =>
    checkActivities(code, {
      inputs: { speak: [{ times: 1 }] },
      state: () => null,
      serve: () => new Response(),
      faultsMax: 1,
      agent: speaker,
      durable,
    });
  assert((await check({ texts: ["a"] })).isComplete);
  await assertRejects(() => check({ texts: [1] }), TypeError, 'Cannot emit "token"');
  await assertRejects(() => check(), TypeError, "the option durable");
});

/** It has no keys, so a handler that throws ends its host. */
const whole = defineAgent({
  type: "whole",
  protocol: { go: z.object({}), add: z.object({}), boom: z.object({}) },
  activities: speaker.activities,
  record: z.null(),
  durable: () => ({ count: 0 }),
  apply: (durable) => void durable.count++,
  on: {
    go: (_state, _, ctx) => void ctx.run("speak", { times: 1 }),
    add: (_state, _, ctx) => ctx.append(null),
    boom() {
      throw new Error("boom");
    },
  },
  onResult: { speak() {} },
});

/** Three replicas, with a subscriber on the leader's box, and an attempt for which the test makes the calls. */
function replicas() {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const agents = { whole: { type: "whole", boxes }, ann: { type: "asker", box: boxes[0] } };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid);
  const asker = makeAsker("asker", ["go", "add", "boom", subscription.type], ["ovid.event"]);
  const types: AgentDefinition[] = [whole, vrClient, asker];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  const world = new World({
    grid: asNew(grid, definitions),
    definitions,
    seed: 1n,
    allowFaults: true,
    standIns: { whole: standIn },
  });
  const [attempts, heard, states] = [[] as SimulatedAttempt[], [] as unknown[], [] as unknown[]];
  world.activities.troubleOf = (attempt) => (attempts.push(attempt), { acts: false });
  world.observe((event) => {
    const output = event.kind === "output" ? event.output.output.output : undefined;
    if (output?.type === "reply") states.push(stateIn(output));
    if (output?.type === "print") heard.push(fieldsOf(parseMessage(output.text)?.event).type);
  });
  const send = (message: AnyMessage, ms: number) => {
    world.line("ann", formatRequest("whole", message));
    world.runFor(ms);
  };
  for (const box of boxes) world.start(box);
  send(subscription, 2000);
  send({ type: "go" }, 200);
  assert(attempts[0] && attempts[0].box === boxes[0]);
  const { agent, start: { id, run } } = attempts[0];
  const call = (number: number, ms: number) => {
    const events = [{ type: `token${number}` }];
    world.tell(agent, {
      device: "activity",
      event: { type: "call", id, run, number, events, wantsState: true },
    });
    world.runFor(ms);
  };
  return { world, boxes, heard, states, send, call };
}

Deno.test("a call that comes while a replicated agent starts again is served once", () => {
  const { heard, states, send, call } = replicas();
  call(1, 100);
  send({ type: "boom" }, 10);
  call(2, 500);
  send({ type: "boom" }, 500);
  assertEquals([heard, states.length], [["token1", "token2"], 2]);
});

Deno.test("a leader that is cut off gives out no uncommitted state, and no event once it is replaced", () => {
  for (const [message, ms] of [[{ type: "add" }, 5], [subscription, 3000]] as const) {
    const { world, boxes, heard, states, send, call } = replicas();
    call(1, 100);
    for (const box of boxes.slice(1)) world.cut(`${boxes[0]}`, box);
    send(message, ms);
    call(2, 3000);
    world.heal();
    world.runFor(1000);
    assertEquals([heard, states], [["token1"], [{ count: 0 }]]);
  }
});
