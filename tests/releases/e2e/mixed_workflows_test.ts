// Boxes of the latest release and of today share a workflow during a rolling upgrade. The boxes are killed in turn, so
// each build must continue runs that the other has begun.

import { assertEquals } from "@std/assert";
import { fromFileUrl } from "@std/path";
import { AgentClient } from "../../../client/mod.ts";
import { olderBuild } from "../../e2e/older.ts";
import { freePorts, ovid, ovidCommand, Running, Workspace } from "../../e2e/support.ts";
import { readFiles, writeFiles } from "../data_archive.ts";
import { storedRuns } from "../workflows/stored_runs.ts";

const release = "b633f0ce";
const unpack = olderBuild(release);

/** Correct programs whose output depends neither on the time of day nor on the pace of their messages. */
const names = [
  "signal",
  "keptSignals",
  "race",
  "parsedInput",
  "failedStep",
  "failedChild",
  "caughtCancel",
  "lostRace",
  "restart",
  "restartInTry",
  "caughtBug",
];
const runs = Object.entries(storedRuns).filter(([name]) => names.includes(name));

/** Which box restarts with which build. The old boxes restart too, so that the first new box leads before it dies again. */
const restarts = [[0, "new"], [1, "old"], [2, "old"], [0, "new"], [1, "new"], [2, "new"]] as const;

Deno.test({
  name: `runs pass between boxes of ${release} and of today, and end with the right outputs`,
  ignore: unpack === undefined,
  async fn() {
    using sources = new Workspace();
    using project = new Workspace();
    await unpack?.(sources.path);
    const [cwd, boxes] = [project.path, freePorts(3).map((port) => `127.0.0.1:${port}`)];
    writeFiles(cwd, readFiles(fromFileUrl(new URL("../workflows/project", import.meta.url))));
    const routes = { children: ["children"] };
    const workflow = { type: "./runs.ts", activities: "./activities.ts", boxes, routes };
    Deno.writeTextFileSync(
      project.file("grid.json"),
      JSON.stringify({ agents: { runs: workflow, children: workflow } }),
    );

    await using stack = new AsyncDisposableStack();
    const start = (box: string, build: "old" | "new", ...flags: string[]): Running => {
      const { command, args: line } = ovidCommand([
        "box",
        "grid.json",
        box,
        "--supervised",
        ...flags,
      ], build === "old" ? sources.path : undefined);
      return stack.use(new Running([], { cwd, command, line }));
    };
    const awaitReady = async (box: string): Promise<void> => {
      const { code, stdout, stderr } = await ovid([
        "status",
        "grid.json",
        box,
        "--ready",
        "--wait",
        "60000",
      ], { cwd });
      assertEquals(code, 0, stdout + stderr);
    };
    const running = boxes.map((box) => start(box, "old", "--new"));
    for (const box of boxes) await awaitReady(box);
    await using client = new AgentClient({ agent: "runs", boxes, deadlineMs: 60_000 });

    for (const [round, [index, build]] of restarts.entries()) {
      for (const [name, { before }] of runs) {
        for (const message of before) await client.ask({ ...message, key: `${name} ${round}` });
      }
      await running[index]?.[Symbol.asyncDispose]();
      for (const [name, { after = [], end }] of runs) {
        const key = `${name} ${round}`;
        for (const message of after) {
          assertEquals((await client.ask({ ...message, key })).error, undefined, `run "${key}"`);
        }
        assertEquals((await client.ask({ type: "result", key })).output, end, `run "${key}"`);
      }
      running[index] = start(boxes[index] ?? "", build);
      await awaitReady(boxes[index] ?? "");
    }
  },
});
