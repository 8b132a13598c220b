import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { runInThisContext } from "node:vm";
import { defineAgent } from "../../core/definitions/define.ts";
import { rig } from "../rig/rig.ts";
import { checkDeterminism, judgeSeed } from "./determinism.ts";
import { runScenario } from "./run.ts";
import { defineScenario } from "./scenario.ts";
import { guardHandlers } from "../world/ambient.ts";
import { plainGrid } from "../world/plain_grid.ts";

guardHandlers();
Deno.env.set("TZ", "UTC");

/** A function whose frames are those of an installed package. */
const packaged = (code: string) =>
  runInThisContext(code, { filename: "/app/node_modules/@acme/kit/index.js" });

/** A plain agent that prints what `act` returns. */
const printing = (act) =>
  defineAgent({
    type: "printer",
    protocol: {},
    devices: ["terminal"],
    on: {},
    onDevice: {
      terminal(_state, _event, ctx) {
        ctx.output("terminal", { type: "print", text: String(act(ctx)) });
      },
    },
  });

function scenarioOf(act) {
  return defineScenario({
    name: "printer",
    doc: "Prints a value.",
    sizes: {},
    grid: () => plainGrid({ printer: { type: "printer", box: "b1" } }),
    definitions: [printing(act)],
    exposure: () => ({ victims: [] }),
    play({ world }) {
      world.at(1, () => world.line("printer", "now"));
      const committed = () => world.printed("printer").length;
      return { done: () => committed() > 0, committed };
    },
  });
}

/** The seeds 1 and 2 are repeated on different machines. */
const failuresOf = (act) =>
  [1n, 2n].flatMap((seed) => judgeSeed(scenarioOf(act), seed).failure ?? []);

const reads = [
  ["Date.now()", "clock", "calls Date.now()"],
  ["new Date().getUTCDay()", "clock", "calls new Date()"],
  ["Date.now() > Date.UTC(2030, 0)", "clock", "calls Date.now()"],
  ["Date.now() < Date.UTC(2020, 0)", "clock", "calls Date.now()"],
  ["Date()", "clock", "calls Date()"],
  ["performance.now() - performance.now()", "clock", "calls performance.now()"],
  ["process.hrtime(process.hrtime())", "clock", "calls process.hrtime()"],
  ['Temporal.Now.plainDateISO("UTC")', "clock", "calls Temporal.Now.plainDateISO()"],
  ["Math.random()", "random numbers", "calls Math.random()"],
  ["Array.from([1], Math.random)", "random numbers", "calls Math.random()"],
  ["crypto.randomUUID()", "random numbers", "calls crypto.randomUUID()"],
  [
    "crypto.getRandomValues(new Uint32Array(2))",
    "random numbers",
    "calls crypto.getRandomValues()",
  ],
  ["process.env.HOME", "environment", "reads process.env.HOME"],
  ['"CI" in process.env', "environment", "reads process.env.CI"],
  ['process.env.NODE_ENV === "production"', "environment", "reads process.env.NODE_ENV"],
  ['Deno.env.get("HOME")', "environment", "calls Deno.env.get()"],
  ["(0.5).toLocaleString()", "locale", "calls toLocaleString() without a locale"],
  ['"ä".localeCompare("z")', "locale", "calls localeCompare() without a locale"],
  [
    "new Intl.DateTimeFormat().resolvedOptions().timeZone",
    "time zone",
    "calls new Intl.DateTimeFormat() without a locale",
  ],
  ["(Date.now(), new Date(0).getHours())", "time zone", "calls getHours()"],
];

for (const [code, kind, call] of reads) {
  Deno.test(`judgeSeed() fails a package's ${code} only if the agent uses it`, () => {
    const read = packaged(`() => ${code}`);
    assertEquals(failuresOf(() => void read()), []);
    const [failure = ""] = failuresOf(() => read());
    assertStringIncludes(
      failure,
      `What agent "printer" stores or sends depends on the machine's ${kind}`,
    );
    assertStringIncludes(failure, `package @acme/kit ${call}, reached from `);
    assertMatch(failure, /determinism_test\.ts:\d+:\d+/);
  });
}

Deno.test("judgeSeed() names the read that matters, among harmless ones", () => {
  const [now, random] = ["Date.now", "Math.random"].map((each) => packaged(`() => ${each}()`));
  const [failure = ""] = failuresOf(() => [now(), random(), now()][1]);
  assertMatch(failure, /random numbers: package @acme\/kit calls Math\.random\(\), [^;]+$/);
});

Deno.test("judgeSeed() varies the time zone for a package that has kept its other reads", () => {
  const hour = packaged("((start) => () => (start ??= Date.now(), new Date(0).getHours()))()");
  assertEquals(failuresOf(() => void hour()), []);
  assertMatch(failuresOf(() => hour())[0], /time zone: package @acme\/kit calls getHours/);
});

Deno.test("judgeSeed() lets a note tell of a package's clock", () => {
  const now = packaged("() => Date.now()");
  assertEquals(failuresOf((ctx) => ctx.note("took", { ms: now() - now() })), []);
});

Deno.test("judgeSeed() refuses the clock to own code that a package calls", () => {
  const call = packaged("(act) => act()");
  for (const act of [() => Date.now(), () => process.env.HOME]) {
    assertMatch(failuresOf(() => call(act))[0], /a handler must use .* instead of /);
  }
});

Deno.test("checkDeterminism() varies what packages read, and a seed keeps its hash", () => {
  const read = packaged("() => [Date.now(), Math.random(), process.env.PATH]");
  const scenario = scenarioOf(() => read());
  const { verdict, hash } = checkDeterminism(scenario, 1n);
  assertEquals([verdict, hash], ["determinism", runScenario(scenario, 1n).hash]);
});

Deno.test("rig: a package gets simulated values, and may wait for its clock", () => {
  const wait = packaged(`() => {
    for (const end = Date.now() + 5; Date.now() < end;);
    return [process.env.PATH, (0.5).toLocaleString()];
  }`);
  const agent = rig(printing(() => wait()));
  agent.line("now");
  assertEquals(agent.printed, [",0.5"]);
});
