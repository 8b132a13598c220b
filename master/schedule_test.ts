import { assertEquals, assertRejects } from "@std/assert";
import { Schedule } from "./schedule.ts";

/** A grading of the tests a, b, c and so on, each of which runs until the test ends it. */
function begin(names, options = {}) {
  const running = new Map();
  const [ended, reports, closed] = [[], [], []];
  const grader = (where) => ({ name }, { signal }) =>
    new Promise((resolve) => {
      const end = (verdict) => {
        running.delete(name);
        resolve(verdict && { name, verdict, runs: 1, ms: 0, faults: [], notes: [] });
      };
      running.set(name, { where, end });
      signal.addEventListener("abort", () => end("wrong"));
    });
  const report = new Schedule("tests", [...names].map((name) => ({ name, input: name })), {
    worth: new Map(),
    grade: grader("alone"),
    openJob: () => ({ grade: grader("beside"), [Symbol.dispose]: () => closed.push(true) }),
    onProgress: ({ kind, result }) => kind === "ended" && ended.push(result.name),
    onReport: ({ tests }) => reports.push(tests.map(({ verdict }) => verdict)),
    ...options,
  }).run();
  return {
    ...{ report, ended, reports, closed },
    running: () => [...running].map(([name, { where }]) => `${name} ${where}`),
    async end(name, verdict) {
      running.get(name).end(verdict);
      await settled();
    },
  };
}

const settled = () => new Promise((resolve) => setTimeout(resolve));

Deno.test("Schedule runs as many tests as it has jobs, and passes results on in order", async () => {
  const { running, end, ended, reports, report, closed } = begin("abc", { jobs: 2 });
  assertEquals(running(), ["a beside", "b beside"]);
  await end("b", "correct");
  assertEquals([running(), ended], [["a beside", "c beside"], []]);
  assertEquals(reports, [["ungraded", "correct", "ungraded"]]);
  await end("a", "correct");
  assertEquals(ended, ["a", "b"]);
  await end("c", "correct");
  assertEquals((await report).tests.map(({ name }) => name), ["a", "b", "c"]);
  assertEquals([ended, closed.length], [["a", "b", "c"], 2]);
});

Deno.test("Schedule begins fewer tests while the machine is busy", async () => {
  const { running, end, report } = begin("abcd", { jobs: 4, capacity: () => 0.3 });
  assertEquals(running(), ["a beside", "b beside"]);
  await end("b", "correct");
  assertEquals(running(), ["a beside", "c beside"]);
  for (const name of "acd") await end(name, "correct");
  assertEquals((await report).tests.length, 4);
});

Deno.test("Schedule takes a failure only from a test that has run alone", async () => {
  const { running, end, reports, report } = begin("abcd", { jobs: 4 });
  await end("c", undefined);
  await end("b", "wrong");
  await end("a", "timeout");
  assertEquals([running(), reports], [["d beside"], []]);
  await end("d", "correct");
  for (const [name, verdict] of [["a", "correct"], ["b", "wrong"], ["c", "error"]]) {
    assertEquals(running(), [`${name} alone`]);
    await end(name, verdict);
  }
  assertEquals((await report).tests.map(({ verdict, notes }) => [verdict, ...notes]), [
    ["correct", "Run again alone; beside others: timeout"],
    ["wrong"],
    ["error"],
    ["correct"],
  ]);
});

Deno.test("Schedule runs each test once and alone with one job, one test, or no room for a job", async () => {
  const cases = [["ab", { jobs: 1 }], ["a", { jobs: 8 }], ["ab", { jobs: 8, openJob() {} }]];
  for (const [names, options] of cases) {
    const { running, end, report } = begin(names, options);
    await settled();
    for (const name of names) {
      assertEquals(running(), [`${name} alone`]);
      await end(name, "wrong");
    }
    assertEquals((await report).tests.length, names.length);
  }
});

Deno.test("Schedule keeps the results that it has when it is stopped, and no failure beside others", async () => {
  const stop = new AbortController();
  const { running, end, ended, report } = begin("abcdef", { jobs: 3, signal: stop.signal });
  await end("b", "wrong");
  await end("c", "correct");
  stop.abort();
  const { tests, interrupted } = await report;
  assertEquals([tests.map(({ name }) => name), interrupted], [["c"], true]);
  assertEquals([ended, running()], [["c"], []]);
});

Deno.test("Schedule ends all tests before it passes on an error", async () => {
  const onReport = () => {
    throw new Error("The disk is full");
  };
  const { running, end, report, closed } = begin("abcd", { jobs: 3, onReport });
  await Promise.all([assertRejects(() => report, Error, "The disk is full"), end("b", "correct")]);
  assertEquals([running(), closed.length], [[], 3]);
});

Deno.test("Schedule does not repeat a failure that no load can cause", async () => {
  const isConclusive = ({ verdict }) => verdict === "wrong";
  const { running, end, ended, report } = begin("ab", { jobs: 2, isConclusive });
  await end("a", "wrong");
  await end("b", "timeout");
  assertEquals([ended, running()], [["a"], ["b alone"]]);
  await end("b", "correct");
  assertEquals((await report).tests.map(({ verdict }) => verdict), ["wrong", "correct"]);
});
