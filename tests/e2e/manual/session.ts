// Runs the session.txt of an example: the commands that a reader types, and the output that they must print.

import { assert, assertEquals } from "@std/assert";
import { join } from "@std/path";
import type { Build } from "../shared/real_boxes.ts";
import { ovidCommand, Running } from "../shared/support.ts";

interface Step {
  /** Whether it goes on running until the session is over. */
  readonly stays: boolean;
  readonly args: readonly string[];
  readonly stdin: string;
  readonly expected: string;
}

/**
 * Parses steps: `$ ovid ARGS`, or `& ovid ARGS` for one that keeps running while others follow, then lines of standard
 * input after `> `, and the expected output.
 */
function parseSession(text: string): Step[] {
  const steps: { stays: boolean; args: string[]; stdin: string; expected: string }[] = [];
  for (const line of text.split("\n")) {
    const current = steps.at(-1);
    if (line.startsWith("#")) continue;
    if (/^[$&] ovid /.test(line)) {
      const args = line.slice("$ ovid ".length).split(" ");
      steps.push({ stays: line.startsWith("&"), args, stdin: "", expected: "" });
    } else if (current === undefined || line === "") continue;
    else if (line.startsWith("> ")) current.stdin += `${line.slice(2)}\n`;
    else current.expected += `${line}\n`;
  }
  return steps;
}

/**
 * @param name The example's path below `examples/`.
 * @param cwd A copy of the example, with its grids on free ports.
 */
export async function followSession(
  name: string,
  cwd: string,
  build: Build = ovidCommand,
): Promise<void> {
  const steps = parseSession(await Deno.readTextFile(join(cwd, "session.txt")));
  assert(steps.length > 0, "a session without a command proves nothing");
  await using stack = new AsyncDisposableStack();
  function start(args: readonly string[]): Running {
    const { command, args: line } = build(args);
    return stack.use(new Running([], { cwd, command, line }));
  }
  const starting: Running[] = [];
  for (const { stays, args, stdin, expected } of steps) {
    const here = args.map((arg) => arg.replace(`examples/${name}/`, `${cwd}/`));
    // The boxes of a new grid wait for each other.
    if (!stays) await Promise.all(starting.splice(0).map((box) => box.up()));
    const running = start(here);
    if (stays) {
      starting.push(running);
      // Boxes with activities come up later than the first box of a whole grid.
      const isWholeGrid = here.filter((arg) => arg !== "--new").length === 2;
      if (!isWholeGrid) continue;
      await running.up();
      await start(["status", here[1] ?? "", "--wait", "60000"]).end();
      continue;
    }
    if (stdin !== "") await running.type(stdin);
    await running.endInput();
    await running.end();
    assertEquals(running.stdout, expected, `$ ovid ${args.join(" ")}\n${running.stderr}`);
  }
}
