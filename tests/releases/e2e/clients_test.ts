// The client library and the commands of the previous release, against boxes of today's code.

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { dirname } from "@std/path";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { followSession } from "../../e2e/manual/session.ts";
import { onFreePorts, ovidCommand, Running } from "../../e2e/shared/support.ts";
import { eventually } from "../../eventually.ts";
import { isGrid, releasedExamples, unpackExamples } from "../examples.ts";
import type { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";
import { agentsOn, newGrid, outputOf, releasedLibrary } from "../rolling/grid.ts";
import { User } from "../rolling/user.ts";

const ignore = !hasCommit(latestRelease);

/** Runs a command of the release on the grid, and returns its output. It must succeed. */
async function run(grid: MixedGrid, name: string, ...rest: string[]): Promise<string> {
  const { command, args: line } = ovidCommand([name, "grid.json", ...rest], grid.release);
  await using running = new Running([], { cwd: grid.project.path, command, line });
  const { code } = await running.end();
  assertEquals(code, 0, `ovid ${name} ${rest.join(" ")}\n${running.stdout}${running.stderr}`);
  return running.stdout;
}

Deno.test(
  `the client library of ${latestRelease} works with today's boxes`,
  { ignore },
  async (t) => {
    await using grid = await newGrid();
    const { boxes } = grid;
    await grid.start(boxes, "new");
    const library = await releasedLibrary(grid);
    await using tallies = new library.AgentClient({ agent: "tallies", boxes, deadlineMs: 60_000 });
    const add = { type: "add", key: "a", owner: "ann" };

    await t.step("requests, lists and runs", async () => {
      await using user = new User("old", library, boxes);
      for (let round = 0; round < 10; round++) await user.round();
      await user.endRuns();
    });
    await t.step("events, idempotency keys and refusals", async () => {
      const events = tallies.subscribe({ key: "a" });
      await events.started();
      for (const _ of ["first", "again"]) {
        assertEquals((await tallies.ask(add, { idempotencyKey: "once" })).total, 1);
      }
      for await (const { type, total } of events) {
        assertEquals([type, total], ["added", 1]);
        break;
      }
      const error = await assertRejects(() => tallies.ask({ ...add, owner: 1 }), Error, "owner");
      assertEquals([error.code, error.certain], ["invalid", true]);
      assertEquals(await tallies.countBy("total", { where: { owner: "ann" } }), [{
        value: 1,
        count: 1,
      }]);
    });
    await t.step("Gobby's keys and locks", async () => {
      const servers = Object.fromEntries(boxes.map((box, at) => [`locks/s${at + 1}`, box]));
      await using gobby = new library.GobbyClient({ servers, deadlineMs: 60_000 });
      await using _lock = await gobby.lock("door");
      await gobby.put("colour", "blue");
      assertEquals((await gobby.get("colour"))?.value, "blue");
      assertEquals((await gobby.holders("door")).length, 1);
    });
  },
);

Deno.test(`the commands of ${latestRelease} operate today's boxes`, { ignore }, async (t) => {
  await using grid = await newGrid();
  const { boxes } = grid;
  await grid.start(boxes, "new");
  const send = (agent: string, message: object) =>
    run(grid, "send", agent, JSON.stringify(message), "--timeout", "60000");

  await t.step("status", async () => {
    assertMatch(await run(grid, "status", "--wait", "60000"), /^jobs +\S+ +leads/m);
  });
  await t.step("send, entity and entities", async () => {
    assertEquals(
      await send("tallies", { type: "add", key: "a", owner: "ann" }),
      'total {"total":1}\n',
    );
    await run(grid, "entity", "tallies", "a", "--set", '{"total":5}');
    assertEquals(await run(grid, "entities", "tallies", "--where", "total=5", "--count"), "1\n");
  });
  await t.step("work holds and releases an activity", async () => {
    await run(grid, "work", "jobs", "hold", "--all", "act");
    await send("jobs", { type: "start", key: "j", input: "input" });
    await send("jobs", { type: "note", key: "j", text: "note" });
    await eventually(
      "a held step",
      async () => /held/.test(await run(grid, "entity", "jobs", "j")),
    );
    await run(grid, "work", "jobs", "release", "--all", "act");
    assertMatch(await send("jobs", { type: "result", key: "j" }), new RegExp(outputOf("j")));
  });
  await t.step("compact and apply", async () => {
    await run(grid, "compact");
    const agents = { ...agentsOn(boxes), more: { type: "./tally.ts", boxes } };
    Deno.writeTextFileSync(grid.project.file("grid.json"), JSON.stringify({ agents }));
    await run(grid, "apply", "--yes", "--rehearse", "0");
    assertEquals(await send("more", { type: "get", key: "a" }), 'total {"total":0}\n');
    assertEquals(await send("tallies", { type: "get", key: "a" }), 'total {"total":5}\n');
  });
});

Deno.test(
  `the sessions of the examples of ${latestRelease} work with today's boxes`,
  { ignore },
  async (t) => {
    const [sources, files] = await Promise.all([sourcesOf(latestRelease), releasedExamples()]);
    using examples = unpackExamples(files);
    const build = (args: readonly string[]) =>
      ovidCommand(args, args[0] === "box" ? undefined : sources);
    const paths = Object.keys(files).sort();
    for (const grid of paths.filter(isGrid).map((path) => examples.file(path))) {
      Deno.writeTextFileSync(grid, onFreePorts(Deno.readTextFileSync(grid)));
    }
    for (const path of paths.filter((path) => path.endsWith("/session.txt"))) {
      if (!/^[$&] ovid box /m.test(files[path].text)) continue;
      const name = dirname(path);
      await t.step(name, () => followSession(name, examples.file(name), build));
    }
  },
);
