// The number of the stored format that a handler sees.

import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import { newestFormat } from "../../../core/contract/stored_format.ts";
import { boxes, ChangingCode } from "../../../tests/rigs/changing_code.ts";
import { requireMachine } from "../../group/execute.ts";
import { journalOf } from "./journal.ts";

const probeWith = (more: object) =>
  defineAgent({
    type: "probe",
    protocol: { write: z.object({ key: z.string() }), has: z.object({ format: z.int() }) },
    record: z.int(),
    durable: () => ({ count: 0 }),
    apply: (durable, count) => void (durable.count += count),
    on: {
      write(_state, _message, ctx) {
        ctx.append(1);
        ctx.reply({ type: "has", format: Reflect.get(ctx, "format") });
      },
    },
    ...more,
  });

function open(place: object, more: object = {}) {
  const code = probeWith(more);
  const agents = { probe: { type: "code", ...place } };
  const grid = new ChangingCode(agents, code, { asks: ["write"], answers: ["has"] });
  return {
    grid,
    code,
    format: () => grid.ask("probe", { type: "write", key: "a" }, 5000)["format"],
  };
}

Deno.test("a single box has the newest format", () => {
  assertEquals(open({ box: boxes[0] }).format(), newestFormat);
});

Deno.test("a checkpoint of a later format is refused", () => {
  const state = { numbered: { format: newestFormat + 1 } };
  assertThrows(
    () => requireMachine({ state } as never, journalOf(probeWith({}))),
    TypeError,
    "A newer version",
  );
});

for (const consensus of ["vr", "paxos"]) {
  const replicas = [1, 2, 3].map((number) => `probe/${consensus === "vr" ? "r" : "p"}${number}of3`);

  Deno.test(`${consensus}: format 7 begins once all members want it, and stays`, () => {
    const { grid, code, format } = open({ boxes, consensus }, { keyedBy: "key" });
    // A workflow wants format 7, and is known by this request.
    const requests = { "workflow.start": "workflow.run" };
    const formats = [{ ...code, requests }, code].flatMap((next) =>
      boxes.map((box) => {
        const before = format();
        grid.world.crash(box);
        grid.start(box, next, 3000);
        return before;
      })
    );
    assertEquals([...formats, format()], [5, 5, 5, 7, 7, 7, 7]);
    assertEquals([grid.noted("replicas.differ"), grid.world.failures], [[], []]);
  });

  for (const [kind, more] of Object.entries({ plain: {}, keyed: { keyedBy: "key" } })) {
    Deno.test(`${consensus}, ${kind}: a new group begins with format 5`, () => {
      for (const down of [[], [boxes[2]]]) {
        const { grid, format } = open({ boxes, consensus }, more);
        for (const box of down) grid.world.crash(box);
        assertEquals(format(), 5);
      }
    });

    Deno.test(`${consensus}, ${kind}: format 4 ends with the last old member, for good`, () => {
      const { grid, code, format } = open({ boxes, consensus }, more);
      for (const each of replicas) grid.ofFormat4.add(each);
      assertEquals(format(), 4);
      const last = grid.leader()?.["leader"] === replicas[2] ? 1 : 2;
      for (const each of replicas.toSpliced(last, 1)) grid.ofFormat4.delete(each);
      grid.world.runFor(3000);
      assertEquals(format(), 4);
      grid.world.crash(boxes[last]);
      grid.world.runFor(3000);
      assertEquals(format(), 4, "a member that is down may still be old");
      grid.ofFormat4.clear();
      grid.start(boxes[last], code, 3000);
      assertEquals(format(), 5);
      for (const box of boxes) grid.world.crash(box);
      for (const box of boxes.slice(1)) grid.start(box, code);
      assertEquals([format(), grid.noted("replicas.differ"), grid.world.failures], [5, [], []]);
    });
  }
}
