// Runs the session.txt of every example: the commands that a reader types, and the output that they must print.

import { assertEquals } from "@std/assert";
import { ovid, projectPath, Running, Workspace } from "./support.ts";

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

const foldersIn = (parent: string) =>
  [...Deno.readDirSync(projectPath("examples", parent))].filter((entry) => entry.isDirectory)
    .map(({ name }) => parent + name);

for (const name of [...foldersIn(""), ...foldersIn("workflows/")]) {
  // The guide's chapters are sessions themselves: guide_test.ts. What a run in real time prints is never the same:
  // tests/maelstrom runs those nodes. tests/master grades the labs.
  // The embedded agent is a program of its own: embedded_test.ts.
  if (/^(embedded|guide|maelstrom|workflows|(agent_|raft_)?lab)$/.test(name)) continue;
  Deno.test(`examples/${name}/session.txt prints what it says`, async () => {
    const steps = parseSession(
      await Deno.readTextFile(projectPath("examples", name, "session.txt")),
    );
    assertEquals(steps.length > 0, true, "a session without a command proves nothing");
    using workspace = new Workspace().copy("examples", name);
    await using stack = new AsyncDisposableStack();
    for (const { stays, args, stdin, expected } of steps) {
      const here = args.map((arg) => arg.replace(`examples/${name}/`, `${workspace.path}/`));
      if (stays) {
        await stack.use(new Running(here, { cwd: workspace.path })).up();
        // Boxes with activities come up later than the first box of a whole grid.
        const isWholeGrid = here.filter((arg) => arg !== "--new").length === 2;
        if (isWholeGrid) await ovid(["status", here[1], "--wait", "60000"]);
        continue;
      }
      const { stdout, stderr } = await ovid(here, { stdin, cwd: workspace.path });
      assertEquals(stdout, expected, `$ ovid ${args.join(" ")}\n${stderr}`);
    }
  });
}
