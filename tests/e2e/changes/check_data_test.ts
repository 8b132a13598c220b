// Checks whether new code can read old data, before it has to.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

Deno.test("ovid check --data says which agents can read a copy of their data", async () => {
  using workspace = new Workspace().copy("examples", "own_agent");
  const grid = workspace.file("grid.json");
  const cwd = workspace.path;
  const { box: address } = JSON.parse(await Deno.readTextFile(grid)).agents.tally;
  // A graceful stop would replace the records by a snapshot.
  {
    await using box = new Running(["box", grid, address], { cwd });
    await box.up();
    await box.type("tea\ncoffee\n");
    await box.until("both words are counted", () => box.stdout.includes("coffee: 1"));
  }
  const data = join(cwd, ".ovid", "grid");
  const check = () => ovid(["check", grid, "--data", data], { cwd });
  // Windows and many archive tools do not accept colons.
  for (const { name } of Deno.readDirSync(data)) assertMatch(name, /^[\w.-]+$/);

  const fine = await check();
  assertEquals(fine.code, 0, fine.stderr);
  assertStringIncludes(fine.stdout, ": tally can read its data, 2 records");

  // Rename a field of the record.
  const source = workspace.file("tally.ts");
  const text = await Deno.readTextFile(source);
  const renamed = text.replace("record: z.object({ word:", "record: z.strictObject({ term:")
    .replace("apply(durable, { word })", "apply(durable, { term: word })")
    .replaceAll("ctx.append({ word })", "ctx.append({ term: word })");
  await Deno.writeTextFile(source, renamed);
  const refused = await check();
  assertEquals(refused.code, 3);
  assertStringIncludes(refused.stdout, "record 1 of 2 in its journal does not apply: record.term");

  await Deno.writeTextFile(source, text.replace('type: "tally"', 'type: "count"'));
  assertStringIncludes((await check()).stdout, 'type "tally", version 1, wrote its data');
  await Deno.writeTextFile(source, text);
  const named = await Deno.readTextFile(grid);
  const { agents: { tally } } = JSON.parse(named);
  await Deno.writeTextFile(grid, JSON.stringify({ agents: { words: tally } }));
  assertStringIncludes((await check()).stdout, 'Call the agent "tally" again');
  await Deno.writeTextFile(grid, named);
  const nowhere = await ovid(["check", grid, "--data", cwd], { cwd });
  assertEquals(nowhere.code, 2);
  assertStringIncludes(nowhere.stderr, "it has no data of 127.0.0.1_");
});

Deno.test("ovid check --data fails without a folder that a restore needs, unless asked for a part", async () => {
  using workspace = new Workspace().copy("tests", "rigs", "by_hand");
  const [grid, cwd] = [workspace.file("g.json"), workspace.path];
  const [a, b, c, later] = freePorts(4).map((port) => `127.0.0.1:${port}`);
  const type = "./my_counter.ts";
  const agents = { one: { type, box: b }, all: { type, boxes: [a, b, c] } };
  await Deno.writeTextFile(grid, JSON.stringify(agents));
  {
    await using stack = new AsyncDisposableStack();
    const start = (box) =>
      stack.use(new Running(["box", grid, box, "--new", "--supervised"], { cwd }));
    await Promise.all([a, b, c].map((box) => start(box).up()));
    const add = ['{"type":"add","id":1,"amount":5}', "--timeout", "60000"];
    for (const agent of ["all", "one"]) {
      const { code, stderr } = await ovid(["send", grid, agent, ...add], { cwd });
      assertEquals(code, 0, stderr);
    }
  }
  const check = async (...flags) => {
    const checked = await ovid(["check", grid, "--data", ".ovid/g", ...flags], { cwd });
    return `${checked.code} ${checked.stdout}`;
  };
  const remove = (box) =>
    Deno.remove(join(cwd, ".ovid", "g", box.replace(":", "_")), { recursive: true });
  // Neither a minority of a group nor a box that has never run is missed.
  await remove(c);
  await Deno.writeTextFile(grid, JSON.stringify({ ...agents, more: { type, box: later } }));
  assertMatch(await check(), /^0 /);
  await Deno.writeTextFile(grid, JSON.stringify({ ...agents, one: { type, box: later } }));
  assertMatch(await check(), /^3 .*data of one are not checked, since the grid file/s);
  await Deno.writeTextFile(grid, JSON.stringify(agents));
  await remove(b);
  assertMatch(await check(), new RegExp(`^3 .*${b}: its folder is missing.* of all, one are`, "s"));
  assertMatch(await check("--box", a), /^0 /);
  assertMatch(await check("--box", `${a},${b}`), /^3 .*its folder is missing/s);
});

for (const more of [{ consensus: "vr" }, { consensus: "paxos", shard: { by: "id", into: 2 } }]) {
  Deno.test(`ovid check --data runs the code over the log of ${JSON.stringify(more)}`, async () => {
    using workspace = new Workspace().copy("tests", "rigs", "by_hand");
    const [grid, source, cwd] = [
      workspace.file("g.json"),
      workspace.file("my_counter.ts"),
      workspace.path,
    ];
    const boxes = freePorts(1).map((port) => `127.0.0.1:${port}`);
    const counter = { type: "./my_counter.ts", boxes, ...more };
    await Deno.writeTextFile(grid, JSON.stringify({ counter }));
    const first = await Deno.readTextFile(source);
    const second = first.replace('type: "my_counter",', 'type: "my_counter", version: 2,');
    await Deno.writeTextFile(source, second);
    {
      await using box = new Running(["box", grid, boxes[0], "--new", "--supervised"], { cwd });
      await box.up();
      const add = ['{"type":"add","id":1,"amount":5}', "--timeout", "60000"];
      assertEquals((await ovid(["send", grid, "counter", ...add], { cwd })).code, 0);
    }
    const check = async (code: string) => {
      await Deno.writeTextFile(source, code);
      const checked = await ovid(["check", grid, "--data", join(cwd, ".ovid", "g")], { cwd });
      return `${checked.code} ${checked.stdout}`;
    };
    assertMatch(await check(second), /^0 /);
    assertMatch(await check(second.replaceAll("amount", "cents")), /^3 .*record\.cents/s);
    assertMatch(await check(second.replace("+= amount", "+= NaN")), /^3 .*NaN/s);
    assertMatch(await check(first), /^3 .*data have version 2, and its code only version 1/s);
    const started = await ovid(["box", grid, boxes[0]], { cwd });
    assertMatch(`${started.code} ${started.stderr}`, /^[13] .*data have version 2/s);
  });
}
