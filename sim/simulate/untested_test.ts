import {
  assert,
  assertEquals,
  assertMatch,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { toFileUrl } from "@std/path";
import { OvidError } from "../../core/error.ts";
import { projectPath } from "../../tests/e2e/shared/support.ts";
import { shelves, unrunOfShelves } from "../../tests/rigs/shelves.ts";
import { slow, verySlow } from "../../tests/rigs/slow.ts";
import { simulate, type SimulateOptions, SimulationError } from "../mod.ts";

const quick = { runs: 3, without: "all" } as const;

async function adviceOf(grid: Parameters<typeof simulate>[0], options: SimulateOptions = {}) {
  return (await simulate(grid, { ...quick, ...options })).advice?.join("\n") ?? "";
}

slow.test("simulate() names the lines that never ran, and the requests that changed nothing", async () => {
  using folder = shelves();
  const advice = await adviceOf(folder.file("grid.json"));
  assertMatch(
    advice,
    new RegExp(`^6 of 10 lines of handlers ran. Never ran: ${unrunOfShelves}$`, "m"),
  );
  assertMatch(advice, /^Requests that never changed anything: shelves.remove$/m);
  assert(!advice.includes("checkActivities"));
  assertEquals(await adviceOf(folder.file("grid.json")), advice);
});

slow.test("counting lines changes no run, and what the test has run does not count", async () => {
  using folder = shelves();
  const { default: type } = await import(toFileUrl(folder.file("shelf.ts")).href);
  (await import(toFileUrl(folder.file("rules.ts")).href)).isFull(Infinity);
  const counted = await simulate(folder.file("grid.json"), quick);
  assertStringIncludes(counted.advice?.[0] ?? "", unrunOfShelves);
  const grid = { agents: { shelves: { type, box: "127.0.0.1:5000" } } };
  const plain = await simulate(grid, quick);
  assertEquals([plain.events, plain.virtualMs], [counted.events, counted.virtualMs]);
  assertStringIncludes(plain.advice?.[0] ?? "", "The lines of shelf are not counted");
  const demanding = () => simulate(grid, { ...quick, failOnUntested: "lines" });
  await assertRejects(demanding, TypeError, "The lines of shelf are not counted");
});

slow.test("failOnUntested fails on each kind, unless it is accepted", async () => {
  using folder = shelves((text) => text.replace("return true;", "$& // ovid: untested"));
  const failure = async (options: SimulateOptions) => {
    const error = await assertRejects(() => adviceOf(folder.file("grid.json"), options), OvidError);
    assertEquals(error.code, "sim.untested");
    return error.message.split("\n").slice(1, -1);
  };
  const idle = "Requests that never changed anything: shelves.remove";
  assertEquals(await failure({ failOnUntested: "requests" }), [idle]);
  assertEquals(await failure({ failOnUntested: true, acceptUntested: ["./shelf.ts:20-24"] }), [
    "Lines that never ran: shelf.ts:18, 25",
    idle,
  ]);
  const acceptUntested = ["shelf.ts", "shelves.remove"];
  await adviceOf(folder.file("grid.json"), { failOnUntested: true, acceptUntested });
});

Deno.test("simulate() refuses a demand that it cannot check", async () => {
  using folder = shelves();
  const refused: readonly (readonly [options: unknown, text: string])[] = [
    [{ failOnUntested: "line" }, 'expected true, false, "lines" or "requests"'],
    [{ acceptUntested: "shelf.ts" }, "expected a list"],
    [{ acceptUntested: ["shelv.ts:3"] }, 'Did you mean "shelf.ts"?'],
    [{ acceptUntested: ["shelves.remov"] }, 'Did you mean "shelves.remove"?'],
    [{ acceptUntested: ["shelf.ts:9-3"] }, "end before they begin"],
  ];
  for (const [options, text] of refused) {
    await assertRejects(
      () => adviceOf(folder.file("grid.json"), options as SimulateOptions),
      TypeError,
      text,
    );
  }
  const counter = projectPath("examples", "guide", "03_counter", "repaired.json");
  await assertRejects(
    () => adviceOf(counter, { failOnUntested: true }),
    TypeError,
    '"lines" alone',
  );
});

slow.test("an agent still shares its variables with the test, and its lines are not counted then", async () => {
  using spying = shelves((text) =>
    text.replace("export function isFull", "export const seen: number[] = [];\n$&")
      .replace("  return false", "  seen.push(count);\n$&")
  );
  const { seen } = await import(toFileUrl(spying.file("rules.ts")).href);
  assertStringIncludes(
    await adviceOf(spying.file("grid.json")),
    "not counted: rules.ts has variables",
  );
  assert(seen.length > 0);

  using steered = shelves();
  (await import(toFileUrl(steered.file("rules.ts")).href)).limits.countMax = -1;
  const advice = await adviceOf(steered.file("grid.json"));
  assertStringIncludes(advice, "not counted: the test has changed what rules.ts exports");
  assertStringIncludes(advice, "never changed anything: shelves.put, shelves.remove");
});

slow.test("the lines of modules that import each other are counted", async () => {
  using folder = shelves((text) => text.replace("export const limits", 'import "./shelf.ts"; $&'));
  assertStringIncludes(await adviceOf(folder.file("grid.json")), unrunOfShelves);
});

Deno.test("a throw on a counted line has its place in the user's file", async () => {
  using folder = shelves((text) =>
    text.replace("return false;", 'if (count >= 0) throw new Error("boom");')
  );
  const failing = () => simulate(folder.file("grid.json"), { ...quick, shrink: false });
  const { verdict, failure } = await assertRejects(failing, SimulationError);
  assertEquals(verdict, "safety");
  assertStringIncludes(failure, `boom at ${folder.file("rules.ts")}:4:25`);
});

verySlow.test("the advice points to checkActivities, and counts the lines of a workflow", async () => {
  const advice = await adviceOf(projectPath("examples", "shop", "grid.json"), { runs: 1 });
  assertMatch(advice, /^\d+ of \d+ lines of handlers ran/);
  assertMatch(advice, /real activities of .* did not run: test them with checkActivities/);
  assert(!advice.includes("not counted"), advice);
});
