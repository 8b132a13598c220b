import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { rehearseChange } from "./rehearse.ts";
import { slow } from "../../tests/rigs/slow.ts";

const [a, b, c, d] = [1, 2, 3, 4].map((port) => `127.0.0.1:${port}`);

const protocol = { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) };
const attrs = z.object({ bonus: z.int().default(0), label: z.string().optional() });

const durable = defineAgent({
  type: "durable",
  attrs,
  protocol,
  requests: { add: "total" },
  record: z.int(),
  durable: () => ({ value: 0 }),
  apply: (state, amount) => void (state.value += amount),
  on: {
    add(state, { amount }, ctx) {
      ctx.append(amount + ctx.attrs.bonus);
      ctx.answer({ type: "total", value: state.durable.value });
    },
  },
});

const forgetful = defineAgent({
  type: "forgetful",
  attrs,
  protocol,
  init: () => ({ value: 0 }),
  on: {
    add: (state, { amount }, ctx) =>
      ctx.reply({ type: "total", value: state.value += amount + ctx.attrs.bonus }),
  },
});

const adding = (to, faults = {}) => ({
  workload: {
    type: "mail",
    to,
    messages: [{
      message: { type: "add", amount: "{amount}" },
      operation: { kind: "add", amount: "{amount}" },
      answers: { total: { kind: "total", total: "{reply.value}" } },
    }],
    requests: [4, 8],
  },
  model: "counter",
  faults,
});

const on = (box, attrs = {}) => ({ type: "durable", box, attrs });

/** Rehearses until `runs` are done, however long they take. */
async function rehearse(from, to, { runs = 8, ...options } = {}) {
  const folder = await Deno.makeTempDir();
  const paths = ["old.json", "new.json"].map((name) => join(folder, name));
  try {
    await Promise.all(
      [from, to].map((each, at) => Deno.writeTextFile(paths[at], JSON.stringify(each))),
    );
    const load = { definitions: [durable, forgetful] };
    const outcome = await rehearseChange(...paths, {
      load,
      runsMax: runs,
      timeMsMax: Infinity,
      ...options,
    });
    return JSON.parse(JSON.stringify(outcome).replaceAll(`${folder}/`, ""));
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

const simulation = adding("n");
const one = { agents: { n: on(a) }, simulation };
const two = { agents: { n: on(a), m: on(b) }, simulation };
const passed = { runs: 8, notices: [] };

slow.test("an empty simulation rehearses a change that adds or removes an agent", async () => {
  const [small, large] = [one, two].map(({ agents }) => ({ agents, simulation: {} }));
  assertEquals(await rehearse(small, large), passed);
  assertEquals(await rehearse(large, small), passed);
});

slow.test("a rehearsal passes a sound change, and tells its progress", async () => {
  const told = [];
  assertEquals(await rehearse(one, two, { onProgress: ({ runs }) => told.push(runs) }), passed);
  assertEquals(told, [1, 2, 3, 4, 5, 6, 7, 8]);
  assertEquals(await rehearse(one, { agents: two.agents }), passed);
  const three = { agents: { ...two.agents, o: on(c) }, simulation };
  assertEquals(await rehearse(three, two, { lost: [a, c] }), passed);
});

Deno.test("a rehearsal has one run however short its time, and ends by its signal", async () => {
  assertEquals((await rehearse(one, two, { timeMsMax: 0 })).runs, 1);
  const signal = AbortSignal.abort(new Error("enough"));
  await assertRejects(() => rehearse(one, two, { signal }), Error, "enough");
});

slow.test("a failed rehearsal has the seed, the stages, a story and a command", async () => {
  const next = { agents: { n: on(a, { bonus: 1 }) }, simulation };
  const { story, notices } = await rehearse(one, next);
  assertEquals(notices, []);
  assertMatch(story, /^ {2}The history is not linearizable/m);
  assertMatch(story, /^ {2}ovid sim ('?)new.json\1 1 --apply-to \1old.json\1 --set=/m);
  assertMatch(
    story,
    /How the change went:\n.* the change is applied\n.* enters stage 1: .*\n.* stage 2: run the new/,
  );
  assertMatch(story, /^What happened to n:\n(.*\n)*.* n {2}client\d: add .* => append /m);
  assert(!story.includes("ovid.steward"), story);
});

slow.test("the story of a change follows a plain agent from one box to several", async () => {
  const agents = { n: { type: "durable", boxes: [a, b, c], attrs: { bonus: 1 } } };
  const { story } = await rehearse(one, { agents, simulation }, { timeMsMax: 0 });
  assertMatch(story, /^What happened to n\b[^]* n (starts again on|moves from) [^]* => append /m);
});

slow.test("clients ask an agent that is added only once it is there", async () => {
  const agents = { n: on(a), m: { type: "durable", boxes: [b, c, d] } };
  assertEquals(await rehearse(one, { agents, simulation: adding("m") }), passed);
});

Deno.test("the old grid's clients do not ask an agent that is removed", async () => {
  const { story, notices } = await rehearse({ ...two, simulation: adding("m") }, {
    agents: one.agents,
  });
  assertEquals(story, undefined);
  assertMatch(notices[0], /without clients, since only the old grid has .* may need m\.$/);
});

Deno.test("an agent that may not be killed may forget when its attrs change", async () => {
  const spares = ["kill", "powerCut", "ambush", "fullDisk", "duplicate"];
  const grid = (attrs) => ({
    agents: { n: { type: "forgetful", box: a, attrs } },
    simulation: adding("n", { spares }),
  });
  const sound = await rehearse(grid({}), grid({ label: "new" }));
  assertEquals(sound.story, undefined);
  assertMatch(
    sound.notices[0],
    /without clients, and new.json by itself, since the change restarts n/,
  );
  const { story } = await rehearse(grid({}), grid({ bonus: 1 }));
  // The path is quoted if the temporary folder has a space.
  assertMatch(story, / ovid sim ('?)new.json\1 1 --set/);
});

slow.test("a fault of the old grid stops only a change that leaves it in", async () => {
  const broken = { agents: { n: on(a, { bonus: 1 }) }, simulation };
  const mended = await rehearse(broken, one);
  assertEquals(mended.story, undefined);
  assertMatch(mended.notices[0], /since old.json fails this simulation by itself \(The history/);
  const kept = await rehearse(broken, { agents: { ...broken.agents, m: on(b) }, simulation });
  assertMatch(kept.story, /The history is not linearizable/);
});
