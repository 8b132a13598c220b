// Runs the chapters of docs/teaching/guide: every block marked `console` is a session, and must print what it shows.
// docs/teaching/guide/README.md describes how to write blocks, and ../shared/shown_output.ts masks what varies.
// A search of 100 seeds or more runs at a tenth of its size, except in `deno task nightly`. Each line of code must be in
// a file of the chapter's folder.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { assertShown } from "../shared/shown_output.ts";
import { ovid, type ProcessResult, projectPath, Running, Workspace } from "../shared/support.ts";
import { searchSize } from "../../rigs/search_size.ts";

/** How many seeds a repaired program must pass. Those of chapter 10, with its replicas, take ten times as long. */
const repairedRuns = (chapter: string) => chapter === "10_one_word" ? 100 : 300;

interface Command {
  readonly line: string;
  /** Whether it goes on running until the session is over. */
  readonly stays: boolean;
  stdin: string;
  printed: string;
}

type Session = readonly Command[];

/** The sessions of a page, in their order. */
function sessionsOf(page: string): Session[] {
  return Array.from(page.matchAll(/^```console\n(.*?)^```$/gms), ([, body]) => {
    const commands: Command[] = [];
    for (const line of (body ?? "").trimEnd().split("\n")) {
      const current = commands.at(-1);
      if (/^[$&] /.test(line)) {
        const stays = line.startsWith("&");
        commands.push({ line: line.slice(2), stays, stdin: "", printed: "" });
      } else if (line.startsWith("> ") && current) current.stdin += `${line.slice(2)}\n`;
      else if (current) current.printed += `${line}\n`;
    }
    return commands;
  });
}

/** A search through hundreds of seeds has its full size only in `deno task nightly`, and otherwise a tenth. */
function sized(command: Command): Command {
  const [, runs] = /--runs (\d+00)\b/.exec(command.line) ?? [];
  if (runs === undefined) return command;
  const size = `${searchSize(Number(runs) / 10, Number(runs))}`;
  const count = new RegExp(`(?<=--runs |fine |^)${runs}\\b`, "gm");
  return {
    ...command,
    line: command.line.replace(count, size),
    printed: command.printed.replace(count, size),
  };
}

/** Runs a command of a page. Grids are run where a reader runs them: their boxes are part of what a seed draws. */
async function run({ line, stdin }: Command, { path: cwd }: Workspace): Promise<ProcessResult> {
  const [program = "", ...args] = line.split(" ");
  const root = projectPath("");
  if (program === "deno") {
    const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      // The gate checks the types of the examples.
      args: [...args, "--no-check"],
      cwd: root,
      env: { NO_COLOR: "1" },
    }).output();
    const decoder = new TextDecoder();
    return { code, stdout: decoder.decode(stdout), stderr: decoder.decode(stderr) };
  }
  assertEquals(program, "ovid", "only ovid and deno are executed");
  const given = locate(args, cwd);
  // One process is enough, and prints the same: a small batch mostly spends its time on starting processes.
  const jobs = given.includes("--runs") ? ["--jobs", "1"] : [];
  // Boxes that have just been started may need a while on a busy machine.
  const patience = given[0] === "send" ? ["--timeout", "60000"] : [];
  const outcome = await ovid([...given, ...jobs, ...patience], { stdin, cwd });
  return { ...outcome, stdout: outcome.stdout.replaceAll(root, "") };
}

/** Replaces paths by those of this test: boxes, and commands that connect to them, use free ports. */
function locate(args: readonly string[], cwd: string): string[] {
  const isCopy = ["box", "trace", "send", "gobby"].includes(args[0] ?? "");
  const guide = projectPath("examples", "guide");
  const path = (arg: string, copies: boolean) =>
    arg.replace(
      /^examples\/guide(\/\d\d_\w+)?/,
      (_, folder = "") => copies ? cwd : guide + folder,
    );
  return args.map((arg) => {
    if (isCopy && /^127\.0\.0\.1:\d+$/.test(arg)) {
      const grid = args[1] ?? "";
      return boxesIn(path(grid, true))[boxesIn(path(grid, false)).indexOf(arg)] ?? arg;
    }
    // The shell would take the quotation marks off.
    return path(arg, isCopy).replace(/^'(.*)'$/, "$1");
  });
}

/** The addresses in a grid file, in their order. */
function boxesIn(grid: string): string[] {
  return Deno.readTextFileSync(grid).match(/127\.0\.0\.1:\d+/g) ?? [];
}

async function follow(commands: Session, workspace: Workspace): Promise<void> {
  let last: { readonly code: number; readonly line: string } | undefined;
  const finish = () => {
    assertEquals(
      last?.code ?? 0,
      0,
      `$ ${last?.line} failed, and the page does not show its exit code`,
    );
  };
  await using stack = new AsyncDisposableStack();
  const running: Running[] = [];
  const starting: Running[] = [];
  for (const command of commands.map(sized)) {
    const { line, printed, stays } = command;
    if (stays) {
      const args = locate(line.split(" ").slice(1), workspace.path);
      const box = stack.use(new Running(args, { cwd: workspace.path }));
      running.push(box);
      starting.push(box);
      continue;
    }
    // The boxes of a new grid wait for each other.
    await Promise.all(starting.splice(0).map((box) => box.up()));
    const [, job] = /^kill -9 %(\d)$/.exec(line) ?? [];
    if (job !== undefined) {
      await running[Number(job) - 1]?.[Symbol.asyncDispose]();
      continue;
    }
    if (line === "echo $?") {
      assertEquals(`${last?.code}\n`, printed, `the exit code of $ ${last?.line}`);
      last = undefined;
      continue;
    }
    finish();
    const { code, stdout, stderr } = await run(command, workspace);
    last = { code, line };
    const said = stdout.trimEnd();
    assertShown(said === "" ? "" : `${said}\n`, printed, `$ ${line}\n${stdout}${stderr}`);
  }
  finish();
}

const chapters = Array.from(
  Deno.readDirSync(projectPath("docs/teaching/guide")),
  ({ name }) => name,
)
  .flatMap((name) => /^(\d\d_\w+)\.md$/.exec(name)?.[1] ?? []).sort();

for (const chapter of chapters) {
  const page = Deno.readTextFileSync(projectPath("docs/teaching/guide", `${chapter}.md`));

  Deno.test(`docs/teaching/guide/${chapter}.md: every session prints what it says`, async () => {
    using workspace = new Workspace().copy("examples", "guide", chapter);
    for (const session of sessionsOf(page)) await follow(session, workspace);
  });

  Deno.test(`docs/teaching/guide/${chapter}.md breaks, repairs and breaks again, and shows its files`, () => {
    const commands = sessionsOf(page).flat();
    const sim = (grid: string) =>
      commands.find(({ line }) =>
        line.startsWith(`ovid sim examples/guide/${chapter}/${grid}.json`) &&
        // A bad upgrade shows only in a rehearsal.
        line.includes("--from") === page.includes("--from")
      );
    for (const grid of ["broken", "exercise"]) {
      const after = commands[commands.findIndex((command) => command === sim(grid)) + 1];
      assertMatch(`${after?.line} ${after?.printed}`, /^echo \$\? 1[01]\n$/, grid);
    }
    assertEquals(/--runs (\d+)/.exec(sim("repaired")?.line ?? "")?.[1], `${repairedRuns(chapter)}`);
    const files = [...Deno.readDirSync(projectPath("examples", "guide", chapter))]
      .filter(({ isFile }) => isFile)
      .map(({ name }) => Deno.readTextFileSync(projectPath("examples", "guide", chapter, name)));
    const known = new Set(files.flatMap((text) => text.split("\n").map((line) => line.trim())));
    for (const [, code = ""] of page.matchAll(/^```ts[^\n]*\n(.*?)^```$/gms)) {
      for (const line of code.trimEnd().split("\n")) {
        assert(known.has(line.trim()), `no file of examples/guide/${chapter} has: ${line}`);
      }
    }
  });
}

Deno.test("docs/teaching/guide/04_small_world.md: the broken counter fails the test of the repaired one", async () => {
  using workspace = new Workspace().copyAsIs("examples", "guide", "04_small_world");
  const test = workspace.file("counter_test.ts");
  const text = await Deno.readTextFile(test);
  await Deno.writeTextFile(test, text.replace('"./repaired.ts"', '"./broken.ts"'));
  const { code, stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["test", "-A", "--no-check", "--config", projectPath("deno.json"), test],
    env: { NO_COLOR: "1" },
  }).output();
  const said = new TextDecoder().decode(stdout);
  assertEquals(code, 1, said);
  assertMatch(said, /Values are not equal: seed 4\b/);
  assertMatch(said, /1 passed \| 2 failed/);
});

Deno.test("docs/teaching/guide/README.md lists every chapter, and every chapter has its folder", () => {
  const readme = Deno.readTextFileSync(projectPath("docs/teaching/guide/README.md"));
  const listed = Array.from(readme.matchAll(/^\d+\. \[.*?\]\((\w+)\.md\)/gm), ([, name]) => name);
  assertEquals(listed, chapters);
  const folders = Array.from(
    Deno.readDirSync(projectPath("examples", "guide")),
    ({ name }) => name,
  );
  assertEquals(folders.filter((name) => /^\d\d_/.test(name)).sort(), chapters);
  assert(chapters.length > 0);
  for (const picture of ["05_stale_read.svg", "05_shortest.svg", "09_two_sides.svg"]) {
    assert(Deno.statSync(join(projectPath("docs/teaching/guide"), picture)).isFile);
  }
});

Deno.test("a session that prints something else, or fails unseen, is found out", async () => {
  using workspace = new Workspace();
  const refuses = async (page: string, words: string) => {
    const [session] = sessionsOf(page);
    assert(session !== undefined);
    await assertRejects(() => follow(session, workspace), Error, words);
  };
  const help = "$ ovid help box\n";
  await refuses(`\`\`\`console\n${help}nothing\n\`\`\`\n`, "ovid help box");
  await refuses(`\`\`\`console\n${help}...\nSAFETY: alarm\n...\n\`\`\`\n`, "ovid help box");
  await refuses(`\`\`\`console\n${help}...\n$ echo $?\n10\n\`\`\`\n`, "the exit code of");
  await refuses(
    "```console\n$ ovid nonsense\n```\n",
    "the page does not show its exit code",
  );
  const [session] = sessionsOf(`\`\`\`console\n${help}...\n$ echo $?\n0\n\`\`\`\n`);
  assert(session !== undefined);
  await follow(session, workspace);
});
