// The simulation of examples/shop passes, and finds the mistakes that a newcomer may make in its source.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { ovid, projectPath, Workspace } from "../e2e/support.ts";

type Change = readonly [file: string, from: string, to: string];

/** Simulates the shop with some texts of its files replaced. */
async function simulate(runs: number, changes: readonly Change[] = []) {
  using workspace = new Workspace().copyAsIs("examples", "shop");
  // The addresses decide what a seed does, so they must not be free ports.
  Deno.copyFileSync(projectPath("examples", "shop", "grid.json"), workspace.file("grid.json"));
  for (const [name, from, to] of changes) {
    const source = Deno.readTextFileSync(workspace.file(name));
    assert(source.includes(from), `${name} has ${from}`);
    Deno.writeTextFileSync(workspace.file(name), source.replace(from, to));
  }
  const args = ["sim", workspace.file("grid.json"), "--seed", "1", "--runs", `${runs}`];
  const { code, stdout, stderr } = await ovid([...args, "--until-failure", "--jobs", "1"], {
    cwd: workspace.path,
  });
  return { code, printed: stdout + stderr };
}

Deno.test("the simulation of the shop passes", async () => {
  const { code, printed } = await simulate(5);
  assertEquals(code, 0, printed);
});

const settle = '{ type: "settle", item, units, isSold: status === "paid" }';

const mistakes = [{
  what: "a charge without the idempotency key",
  // As the mock bank does for a call without one.
  changes: [[
    "stand_in.ts",
    "charge(charges, idempotencyKey,",
    "charge(charges, `${charges.size}`,",
  ]],
  code: 10,
  says: /was charged twice/,
}, {
  what: "a timer in place of the alarm",
  changes: [[
    "order.ts",
    'ctx.setAlarm("expire", ctx.wallNow + holdMs)',
    'ctx.setTimer("expire", holdMs)',
  ], ["order.ts", "ctx.clearAlarm", "ctx.clearTimer"]],
  code: 11,
  says: /is still held/,
}, {
  what: "a plain send in place of the durable question",
  changes: [[
    "order.ts",
    `ctx.ask("stock", ${settle}, { durable: true })`,
    `ctx.send("stock", ${settle})`,
  ]],
  code: 11,
  says: /units: .* held/,
}] as const;

for (const { what, changes, code, says } of mistakes) {
  Deno.test(`the simulation of the shop finds ${what}`, async () => {
    const found = await simulate(100, changes);
    assertEquals(found.code, code, found.printed);
    assertMatch(found.printed, says);
    console.log(`${what}: ${found.printed.match(/^seed +\d+(?=,)/m)}`);
  });
}
