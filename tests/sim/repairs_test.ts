// The model of repairs in tests/repairs/, with few seeds, and its canaries.

import { assert, assertEquals } from "@std/assert";
import { canaries, seedThatCatches } from "../repairs/canaries.ts";
import { harms } from "../repairs/judge.ts";
import { play } from "../repairs/play.ts";
import { search } from "../repairs/search.ts";

Deno.test("workflow.repair does no harm to drawn runs, and frees them all", () => {
  const { problems, marks } = search({ from: 1, seeds: 200 });
  assertEquals(problems, []);
  const wanted = [
    "keep",
    "pair",
    "redo act",
    "redo child",
    "redo undo",
    "redo free",
    "a second cancel",
    "rollback",
    "a child stays failed",
    "a crash during a repair",
    "a restore to before an effect",
    "a refusal is compared",
    "a stale second workflow.repair",
    "a stale typed workflow.repair",
    "a stale workflow.repair",
    "a stale cancel",
    "a stale workflow.delete",
    "an undone step is pointed out",
    "a step before an undo is kept",
  ];
  assertEquals(wanted.filter((mark) => !marks.has(mark)), []);
});

/** A second operator would lead the seeds below away from what they were recorded for. */
const alone = { edit: (script) => ({ ...script, hasColleague: false }) };

Deno.test("workflow.repair does no harm if it redoes a step that got a wrong result", () => {
  const { harms, marks } = play(543, alone);
  assertEquals([[...harms], marks.has("redo post")], [[], true]);
});

const found = {
  "keep and redo tell apart two steps of one name that ran together": 9101612,
  "a deferred cancel does not wait for a signal whose time limit it holds back": 9110653,
  "a redone step gets its whole time limit, also if the run was stuck since it failed": 9504888,
  "a kept step does not run again if a later deploy renames it": 9713641,
  "a question that a restore has lost is asked again, and its cleanup is not repeated": 1490024,
  "a restored run goes on if a deploy takes away the cause of an undo that it has lost": 1490512,
  "a sleep of format 6 does not stand for one that follows a new step in a parallel task": 2000921,
  "a run ends although deploys and restores have cut short one activity again and again": 3001136,
  "a cancel reaches a redone child that had been cancelled before": 4002492,
  "a kept sleep that the code has dropped does not stand for one of a later deploy": 4002552,
  "a cancelled run whose code only stamps a step with the time needs no clock": 4000550,
};

const foundWithColleague = {
  "a refusal about dropped steps also names the undo that the operator redoes": 16900715,
  "a refusal about dropped steps names a cleanup that the operator redoes": 16900036,
  "a refusal says that the time limit of a redone step is spent": 16903196,
  "a refusal says that the sleep after a dropped step is spent": 16904931,
};

for (const [claim, seed] of Object.entries(found)) {
  Deno.test(claim, () => assertEquals([...play(seed, alone).harms], []));
}

for (const [claim, seed] of Object.entries(foundWithColleague)) {
  Deno.test(claim, () => assertEquals([...play(seed).harms], []));
}

Deno.test("workflow.repair does no harm if a failover interrupts it", () => {
  const { problems, marks } = search({ from: 17, seeds: 4 }, { isReplicated: true });
  assertEquals(problems, []);
  assert(marks.has("a crash during a repair"));
});

Deno.test("the judge of repairs finds an effect twice if a restore changes its key", () => {
  let causes = 0;
  const override = (_run, ctx) => ({ setCause: () => ctx.setCause(++causes) });
  const edit = (script) => ({ ...script, incidents: [], hasRestores: true });
  const { problems } = search({ from: 1, seeds: 10 }, { edit, override });
  assert(problems.some((problem) => problem.includes("an effect twice")));
});

Deno.test("the judge of repairs finds no harm in runs without an incident", () => {
  const { problems } = search({ from: 1, seeds: 30 }, {
    edit: (script) => ({ ...script, incidents: [] }),
  });
  assertEquals(problems, []);
});

for (const harm of harms) {
  for (const canary of canaries[harm]) {
    Deno.test(`the judge of repairs finds "${harm}" if ${canary.bug}`, () => {
      const seed = seedThatCatches(harm, canary);
      assert(seed !== undefined, "No seed catches this canary");
      if (seed !== canary.seed) console.log(`Record the seed ${seed} for "${canary.bug}"`);
    });
  }
}
