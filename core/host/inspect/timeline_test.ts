import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { validateMessageBytes } from "../../data/lengths.ts";
import { defineAgent } from "../../definitions/define.ts";

function viewWith(timeline, length = 1) {
  const agent = rig(defineAgent({
    type: "job",
    keyedBy: "key",
    protocol: { set: z.object({ key: z.string() }) },
    record: z.int(),
    durable: () => ({ text: "" }),
    apply: (durable, length) => void (durable.text = "€".repeat(length)),
    timeline,
    on: { set: (_state, _message, ctx) => ctx.append(length) },
  }));
  agent.deliver("job", { type: "set", key: "a" });
  return agent.entity("a");
}

const waiting = { name: "run pay", status: "waiting", since: 1 };
const done = { ...waiting, status: "done", endedAt: 2 };
const many = (entryAt) => () => Array.from({ length: 20_000 }, (_, at) => entryAt(at + 1));

Deno.test("an entity's timeline is numbered, and has only the known fields", () => {
  const view = viewWith((
    { text },
  ) => [{ ...done, detail: text, other: 1n }, { ...waiting, dueAt: undefined }]);
  assertEquals(view.timeline, [{ number: 1, ...done, detail: "€" }, { number: 2, ...waiting }]);
});

Deno.test("a long timeline keeps the waiting and the latest entries, beside a state that is too large", () => {
  const view = viewWith(many((number) => number === 7 ? waiting : done), 1e6);
  assertEquals([0, 1, -1].map((at) => view.timeline.at(at).number), [7, 19_802, 20_000]);
  assertEquals([view.timelineLength, view.timelineWaiting, view.state], [20_000, 1, undefined]);
  const { timeline } = viewWith(many((number) => number < 5000 ? waiting : done));
  assertEquals([0, 189, 190].map((at) => timeline[at].number), [1, 190, 19_991]);
});

Deno.test("a timeline with long texts fits in a message", () => {
  for (const text of ["€", "\0"].map((each) => each.repeat(1e5))) {
    const view = viewWith(
      many((number) => ({ ...number === 7 ? waiting : done, name: text, detail: text })),
      1e6,
    );
    assertEquals(validateMessageBytes(view), undefined);
    assert(view.timeline[0].number === 7 && view.timeline.at(-1).number === 20_000);
  }
});

Deno.test("a timeline that throws or returns nonsense leaves the state to see", () => {
  for (
    const [timeline, problem] of [
      [({ steps }) => steps.map(String), /^timeline\(\) fails: Cannot read/],
      [() => {}, /expected an array/],
      [async () => await Promise.reject(new Error("late")), /expected an array/],
      [() => [done, null], /name of entry 2 .* expected a string/],
      [() => [{ ...done, endedAt: NaN }], /endedAt of entry 1 .* expected a time/],
      [() => [{ ...done, since: 1n }], /since of entry 1/],
    ]
  ) {
    const view = viewWith(timeline);
    assertMatch(view.timelineProblem, problem);
    assertEquals([view.timeline, view.state], [undefined, { text: "€" }]);
  }
});
