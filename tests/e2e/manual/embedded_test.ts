// The example of a program with a replicated agent inside, in processes as its page describes.

import { assertEquals } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { freePorts, programCommand, projectPath, Running, Workspace } from "../shared/support.ts";

Deno.test("examples/embedded: a process that starts again finds all names", async () => {
  using workspace = new Workspace();
  const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
  const start = (name: string, index: number, ...mode: string[]) => {
    const main = projectPath("examples", "embedded", "main.ts");
    const { args } = programCommand(main, [name, boxes[index], boxes.join(), ...mode]);
    return new Running([], { line: args, cwd: workspace.path });
  };
  const namesOf = async (program: Running) => {
    await eventually("the members", () => program.stdout.endsWith("\n"), 60_000);
    return program.stdout.trim().replace("members: ", "").split(", ").sort();
  };
  await using first = start("red", 0, "new");
  await using second = start("green", 1, "new");
  await using third = start("blue", 2, "new");
  await Promise.all([first, second, third].map(namesOf));
  first.kill("SIGINT");
  assertEquals([(await first.end()).code, first.stderr], [0, ""]);
  await using again = start("white", 0);
  assertEquals(await namesOf(again), ["blue", "green", "red", "white"]);
});
