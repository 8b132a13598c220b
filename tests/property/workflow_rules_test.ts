// No step, error, cancel or signal vanishes, in drawn programs with a cancel, a failure and a crash at every point.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { deriveSeed, seededRandom } from "../../core/random.ts";
import { agentOf } from "../../core/workflow/define.ts";
import { FlowHost } from "../rigs/flow_host.ts";
import { drawProgram, interpreter, play, type Scenario } from "../rigs/flow_programs.ts";
import { searchSize } from "../rigs/search_size.ts";
import { slow } from "../rigs/slow.ts";

const isFork = (part) => ["all", "race", "shield"].includes(part?.kind);

/** What the rules read of one run. */
function viewOf(host: FlowHost, key: string) {
  const effects = (kind) =>
    host.effects.filter((each) => each.key === key && each.kind === kind).map((each) =>
      each.detail
    );
  const events = Map.groupBy(effects("event"), ({ path }) => path);
  const byPath = new Map([...events].map(([path, own]) => [path, Object.assign({}, ...own)]));
  for (const [path, part] of byPath) part.parent = byPath.get(path.slice(0, -1));
  const run = host.runs.get(key);
  const timeline = host.definition.timeline(run);
  const reported = (words: string): number =>
    (run.notices ?? [])
      .filter(({ name, status, detail }) => `${name} ${status}: ${detail}`.includes(words))
      .reduce((sum, { count }) => sum + count, 0);
  const childOf = ({ path }) => host.runs.get(`${key}/${path}`);
  return { run, timeline, effects, events, parts: [...byPath.values()], reported, childOf };
}

const forkAbove = ({ parent }) => parent && (isFork(parent) ? parent : forkAbove(parent));

const rules: Record<string, (view: ReturnType<typeof viewOf>) => boolean> = {
  "each run ends": ({ run }) => ["done", "failed", "cancelled"].includes(run.status),
  "each finally runs once": ({ events }) =>
    events.values().every((own) => own.map(({ type }) => type).join() === "entered,left"),
  "each shielded step ends": ({ parts }) =>
    parts.filter(({ kind }) => ["run", "sleep", "signal", "child"].includes(kind))
      .filter((part) => forkAbove(part)?.kind === "shield")
      .every(({ how }) => how === "returned" || how === "threw"),
  "each activity that returns has run once": ({ parts, effects }) =>
    parts.filter(({ kind, how }) => kind === "run" && how === "returned")
      .every(({ path }) => effects("run").filter((each) => each === path).length === 1),
  "each failure of an activity is thrown": ({ parts, effects }) =>
    effects("failure").every((failure) => parts.some(({ error }) => error === failure)),
  "each error of a task is thrown or reported": ({ parts, run, reported }) =>
    parts.filter(({ how, parent }) => how === "threw" && (!parent || isFork(parent)))
      .every(({ error, parent = run }) => parent.error === error || reported(error) > 0),
  "each error of a child is thrown or reported": ({ parts, childOf, reported }) =>
    parts.filter((part) => childOf(part)?.status === "failed")
      .every((part) => part.error === childOf(part).error || reported(childOf(part).error) > 0),
  "each signal is taken once or reported": ({ parts, effects, reported }) => {
    const taken = parts.flatMap(({ kind, numbers = [] }) => kind === "signal" ? numbers : []);
    return new Set(taken).size === taken.length &&
      effects("go").length === taken.length + reported("never took") + reported("after the end");
  },
  "each signal of a loser is reported": ({ parts, reported }) =>
    reported("a task took it") >= parts.filter(({ parent }) => isFork(parent))
      .flatMap(({ numbers = [], parent }) => numbers.filter((n) => !parent.numbers?.includes(n)))
      .length,
  "a cancel ends its run, or shows in the timeline": ({ run, timeline }) =>
    !run.isCancelled || run.status !== "done" || timeline.some(({ name }) => name === "cancel"),
};

/** The program of a seed: alone, and then with a failure, a cancel and repeated cancels at each turn. */
function* scenariosOf(definition, seed: bigint): Generator<Scenario> {
  const program = drawProgram(seededRandom(deriveSeed(seed, "program")));
  const plain = { program, seed, cancels: [] };
  yield plain;
  const turns = play(new FlowHost(definition), plain);
  for (let turn = 0; turn < turns; turn++) {
    yield { ...plain, failure: turn };
    yield { ...plain, cancels: [turn] };
    yield { ...plain, cancels: [turn, turn + turn % 2, turn + 3] };
  }
}

/** Returns the statuses and the notices that it has seen. */
function search(definition, seeds: bigint): Set<string> {
  const seen = new Set<string>();
  let count = 0;
  for (let seed = 1n; seed <= seeds; seed++) {
    for (const scenario of scenariosOf(definition, seed)) {
      const where = `seed ${seed}, cancels [${scenario.cancels}], failure ${scenario.failure}`;
      const calm = new FlowHost(definition);
      play(calm, scenario);
      for (const key of calm.runs.keys()) {
        const view = viewOf(calm, key);
        for (const [rule, holds] of Object.entries(rules)) {
          assert(holds(view), `${rule}: run ${key}, ${where}`);
        }
        for (const { name, status } of view.timeline) seen.add(`${name} ${status}`);
      }
      // A crash after each event makes a scenario many times slower.
      if (count++ % searchSize(7, 1) !== 0) continue;
      const crashing = new FlowHost(definition);
      play(crashing, scenario, () => crashing.crash());
      const textOf = ({ records, effects }) => JSON.stringify([records, effects]);
      assert(textOf(crashing) === textOf(calm), `crashes change nothing: ${where}`);
    }
  }
  return seen;
}

slow.test("no step, error, cancel or signal of a drawn workflow vanishes", () => {
  const seen = search(agentOf(interpreter()), searchSize(50n, 600n));
  const expected = [
    "end done",
    "end failed",
    "end cancelled",
    "cancel received",
    "error dropped",
    "signal go dropped",
    "cancelled task goes on",
    "cancelled child failed",
  ];
  assertEquals(expected.filter((each) => !seen.has(each)), []);
});

const withFlow = (changes) => agentOf(interpreter((flow) => ({ ...flow, ...changes(flow) })));

function withoutNotices(words: string) {
  const definition = Object(agentOf(interpreter()));
  const isLost = (record) => record[0] === "noticed" && JSON.stringify(record).includes(words);
  return { ...definition, apply: (run, record) => isLost(record) || definition.apply(run, record) };
}

function* ignoringFailure(task) {
  try {
    return yield* task;
  } catch (error) {
    if (Object(error).name === "CancelledError") throw error;
    return [];
  }
}

/** A task that gets neither `throw` nor `return`. */
const unstoppable = (task) => ({
  [Symbol.iterator](iterator = task[Symbol.iterator]()) {
    return { next: (value) => iterator.next(value) };
  },
});

const canaries = {
  "each run ends": () => withFlow((flow) => ({ sleep: () => flow.sleep(Infinity) })),
  "each finally runs once": () =>
    withFlow((flow) => ({ race: (tasks) => flow.race(tasks.map(unstoppable)) })),
  "each shielded step ends": () => withFlow(() => ({ shield: (task) => task })),
  "each activity that returns has run once": () =>
    withFlow((flow) => ({ run: () => flow.all([]) })),
  "each failure of an activity is thrown": () =>
    withFlow((flow) => ({ run: (name, input) => ignoringFailure(flow.run(name, input)) })),
  "each error of a task is thrown or reported": () => withoutNotices('"error"'),
  "each error of a child is thrown or reported": () => withoutNotices("cancelled child"),
  "each signal is taken once or reported": () => withoutNotices("never took"),
  "each signal of a loser is reported": () => withoutNotices("a task took it"),
  "a cancel ends its run, or shows in the timeline": () => ({
    ...agentOf(interpreter()),
    timeline: () => [],
  }),
  "crashes change nothing": (calls = 0) =>
    withFlow((flow) => ({ sleep: () => flow.sleep(++calls) })),
};

for (const [rule, faulty] of Object.entries(canaries)) {
  Deno.test(`a canary breaks the rule that ${rule}`, () => {
    assertThrows(() => search(faulty(), 200n), Error, rule);
  });
}
