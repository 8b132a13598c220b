// Draws the source of workflows with right and wrong guards, and one bug. The check must accept the
// right guards. In whatever it accepts, no step may follow the bug, and a fix must lead to the same
// steps as if there had been no bug.
//
// The model is the same program without the bug, and with plain JavaScript in place of
// `flow.expect`. It publishes an event where the bug would be thrown.

import { assert, assertEquals, AssertionError, assertThrows } from "@std/assert";
import { z } from "zod";
import { taskProblems } from "../../box/tasks/task_problems.ts";
import { seededRandom } from "../../core/random.ts";
import { CancelledError, NonRetryableError, StepFailedError } from "../../mod.ts";
import { flowRig } from "../rigs/flows.ts";
import { testSeed } from "../rigs/seed.ts";
import { searchSize } from "../rigs/search_size.ts";
import { slow } from "../rigs/slow.ts";

const expecting = ["(e) { flow.expect(e);", "(e) { flow.expect(e, StepFailedError);"];
const rethrowing = [
  "(e) { if (!(e instanceof StepFailedError)) throw e;",
  "(e) { if (!isExpected(e)) throw e;",
];
const wrong = [
  "{",
  "(e) {",
  "(e) { if (e instanceof CancelledError) throw e;",
  "(e) { if (isExpected(e)) throw e;",
  "(e) { if (!(e instanceof Error)) throw e;",
  "(e) { if (!String(e).includes('oops')) throw e;",
  "(e) { other.expect(e);",
  "(e) { flow.expect(new CancelledError());",
];
const imports =
  'import { CancelledError, defineWorkflow, NonRetryableError, StepFailedError } from "ovid";';
const shared = `const other = { expect() {} };
  const isExpected = (e) =>
    e instanceof StepFailedError || e instanceof CancelledError || e instanceof NonRetryableError;`;

function draw(seed: number) {
  const random = seededRandom(BigInt(seed));
  const below = (count: number) => Math.floor(random() * count);
  const pick = <T>(...all: T[]): T => all[below(all.length)];
  const helpers: string[] = [];
  let [ids, isRight] = [0, true];
  const step = () => `yield* flow.run("a", ${++ids});`;
  // `@` marks where the bug may be. A `catch` beside a `finally` with steps has no such place.
  const block = (depth: number): string =>
    `@${Array.from({ length: 1 + below(2) }, () => statement(depth)).join("@")}@`;
  function task(depth: number): string {
    const name = `task${++ids}`;
    const body = block(depth);
    helpers.push(`export function* ${name}(flow) { ${body} }`);
    return pick(`${name}(flow)`, `new Map([[1, ${name}]]).get(1)(flow)`);
  }
  function guarded(depth: number): string {
    const flag = `flag${++ids}`;
    const start = `let ${flag} = false; try { ${step()} ${block(depth)} }`;
    const style = pick("catch", "catch", "catch", "finally", "flag");
    if (style === "flag") {
      return `${start} catch (e) { ${flag} = !isExpected(e); throw e; } finally { if (!${flag}) ${step()} }`;
    }
    const guards = below(12) === 0 ? [...wrong, ...rethrowing, ""] : expecting;
    const guard = pick(...guards, ...style === "catch" ? rethrowing : []);
    isRight &&= expecting.includes(guard) || (style === "catch" && rethrowing.includes(guard));
    if (guard === "") return `${start} finally { ${step()} }`;
    const rethrow = guard === "{" ? "" : "throw e;";
    const rest = pick("", `${flag} = true;`, "return;", block(0), block(0) + rethrow, rethrow);
    const end = style === "finally"
      ? `${rest.replaceAll("@", "")} } finally { ${block(0)} }`
      : `${rest} }`;
    return `${start} catch ${guard} ${end} if (${flag}) ${step()}`;
  }
  function statement(depth: number): string {
    if (depth === 0) return step();
    const tasks = () => `[${task(depth - 1)}, ${task(depth - 1)}]`;
    return pick(
      step,
      () => guarded(depth - 1),
      () => guarded(depth - 1),
      () => guarded(depth - 1),
      () => `yield* ${task(depth - 1)};`,
      () => `yield* flow.shield(${task(depth - 1)});`,
      () => `yield* flow.all(${tasks()});`,
      () => `yield* flow.race(${tasks()});`,
      () =>
        step() + pick("", "", 'throw new NonRetryableError("no");', "yield* flow.restart(null);"),
    )();
  }
  const body = block(3);
  const parts = `${body}\n${helpers.join("\n")}`.split("@");
  const at = 1 + below(parts.length - 1);
  const [run, ...steps] = `${parts.slice(0, at).join("")} bug(flow); ${parts.slice(at).join("")}`
    .split("\n");
  const thrown = pick(new TypeError("oops"), new Error("oops"), "oops");
  return {
    run,
    steps: steps.join("\n"),
    isRight,
    thrown,
    seed,
    restartsAt: below(8),
    waitsForFix: below(2) === 0,
  };
}

type Plan = ReturnType<typeof draw>;

function isAccepted({ run, steps }: Plan): boolean {
  const names = Array.from(steps.matchAll(/function\* (\w+)/g), ([, name]) => name);
  const files = {
    "main.js": `${imports} import { ${names} } from "steps.js"; ${shared}
      export default defineWorkflow({ *run(flow) { ${run} } });`,
    "steps.js": `${imports} ${shared} ${steps}`,
  };
  const resolve = (specifier) => specifier in files ? specifier : undefined;
  return taskProblems(["main.js"], { read: (file) => files[file], resolve }).length === 0;
}

/** What `flow.expect` does if there is no bug. */
function rethrowOthers(_flow, error, kind = Error) {
  if (!(error instanceof kind)) throw error;
}

const realExpect = (flow, ...given) => flow.expect(...given);

/** A run in a rig. Each `advance` gives it one event, which depends only on the seed. */
function worldOf({ run, steps, seed }: Plan, expect, bug) {
  const source = `${shared} ${steps.replaceAll("export ", "")} return function* (flow) { ${run} }`;
  const scope = { CancelledError, NonRetryableError, StepFailedError, expect, bug };
  const code = new Function(
    ...Object.keys(scope),
    source.replaceAll("flow.expect(", "expect(flow, "),
  )(
    ...Object.values(scope),
  );
  const rig = flowRig(code, { protocol: { reached: z.object({}) } });
  const random = seededRandom(BigInt(seed + 1));
  const begun = new Map();
  return {
    rig,
    advance(): void {
      const [chance, place] = [random(), random()];
      const inputs = rig.agent.activities.map(({ input }) => input).sort();
      const input = inputs[Math.floor(place * inputs.length)];
      if (rig.status().status === "unknown") rig.request("start", { input: null });
      else if (chance < 0.03) rig.request("cancel");
      else if (input === undefined) rig.advance(0);
      else if (chance < 0.2) rig.fail(input, "declined");
      else rig.finish(input);
    },
    restart(): void {
      rig.agent.restart();
      // An activity that has run through several restarts waits before its next attempt.
      rig.advance(600_000);
    },
    /** The inputs of all steps so far. */
    steps(): number[] {
      for (const { id, input } of rig.agent.activities) begun.set(id, input);
      return [...begun.values()].sort();
    },
  };
}

/** Returns whether the run has reached its bug. */
function play(plan: Plan, expect): boolean {
  let [isBroken, hasMetBug] = [false, false];
  const model = worldOf(plan, rethrowOthers, (flow) => flow.publish({ type: "reached" }));
  const real = worldOf(plan, expect, () => {
    if (isBroken) throw plan.thrown;
  });
  const story = `seed ${plan.seed}, ${plan.thrown} in:\n${plan.run}\n${plan.steps}`;
  for (let events = 0; events < 30; events++) {
    if (events === plan.restartsAt) real.restart();
    const before = real.steps();
    model.advance();
    isBroken = !hasMetBug && model.rig.agent.published.length > 0;
    real.advance();
    if (isBroken) {
      hasMetBug = true;
      // Results that arrive meanwhile change the order of events, so the model then no longer applies.
      for (const { input } of plan.waitsForFix ? real.rig.agent.activities : []) {
        real.rig.fail(input, "late");
      }
      real.restart();
      assertEquals([real.rig.status().status, real.steps()], ["stuck", before], story);
      isBroken = false;
      real.restart();
      assert(real.rig.status().status !== "stuck", story);
      if (plan.waitsForFix) break;
    }
    assertEquals([real.rig.status(), real.steps()], [model.rig.status(), model.steps()], story);
    if (real.rig.status().status !== "running") break;
  }
  return hasMetBug;
}

function search(seeds: number, accepts: typeof isAccepted, expect) {
  const counts = { refused: 0, stuck: 0 };
  for (let index = 0; index < seeds; index++) {
    const plan = draw(testSeed * 100_000 + index);
    if (accepts(plan)) counts.stuck += Number(play(plan, expect));
    else {
      assert(!plan.isRight, `seed ${plan.seed} is refused:\n${plan.run}\n${plan.steps}`);
      counts.refused++;
    }
  }
  return counts;
}

slow.test("no step follows a bug in any workflow that the check accepts", () => {
  const { refused, stuck } = search(searchSize(200, 5000), isAccepted, realExpect);
  assert(refused > 5 && stuck > 50, `${refused} were refused, and ${stuck} got stuck`);
});

slow.test("canary: the search finds a check that accepts wrong guards", () => {
  assertThrows(() => search(5000, () => true, realExpect), AssertionError, "oops in");
});

slow.test("canary: the search finds a flow.expect that only throws a bug again", () => {
  const onlyThrows = (flow, error, ...classes) => {
    if (String(error).includes("oops")) throw error;
    flow.expect(error, ...classes);
  };
  assertThrows(() => search(5000, isAccepted, onlyThrows), AssertionError, "oops in");
});
