// Runs the README, docs/start.md and the step to three boxes as a new user would: in a shell, in a
// copy of the project. Only the ports differ, `npx deno` stands for the Deno that runs this test,
// and the executable is not built again if OVID_BINARY names one.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { dirname, join } from "@std/path";
import { projectFiles } from "../../tools/files.ts";
import { eventually } from "../eventually.ts";
import { assertShown } from "../e2e/shared/shown_output.ts";
import { onFreePorts, projectPath, Running, Workspace } from "../e2e/shared/support.ts";

const readme = Deno.readTextFileSync(projectPath("README.md"));
const startPage = Deno.readTextFileSync(projectPath("docs", "start.md"));
const replicatePage = Deno.readTextFileSync(projectPath("docs/operations/replicate.md"));

interface Command {
  readonly line: string;
  typed: string;
  /** Undefined if the page does not show the output. */
  printed: string | undefined;
  /** Undefined between `echo $?` and the line after it. */
  code: number | undefined;
}

/** The commands of all `sh` and `console` blocks, each with what is typed into it, and what it prints. */
function commandsOf(page: string): Command[] {
  const commands: Command[] = [];
  for (const [, kind, body = ""] of page.matchAll(/^```(sh|console)\n(.*?)^```$/gms)) {
    for (const text of body.trimEnd().split("\n")) {
      const last = commands.at(-1);
      if (kind === "sh") commands.push({ line: text, typed: "", printed: undefined, code: 0 });
      else if (last !== undefined && text === "$ echo $?") last.code = undefined;
      else if (last === undefined || text.startsWith("$ ")) {
        commands.push({ line: text.slice(2), typed: "", printed: "", code: 0 });
      } else if (last.code === undefined) last.code = Number(text);
      else if (text.startsWith("> ")) last.typed += `${text.slice(2)}\n`;
      else last.printed += `${text}\n`;
    }
  }
  return commands;
}

/** A shell that keeps its folder and its path from one command to the next. */
class Terminal {
  constructor(public cwd: string, public env: Record<string, string>) {}

  /** Starts a command that runs until it is stopped. */
  start(line: string): Running {
    return this.#bash(`exec ${line}`);
  }

  /** Runs a command to its end, and compares its exit code and its output with the page. */
  async run({ line, typed, printed, code }: Command): Promise<void> {
    await using shell = this.#bash(`${line}\ncode=$?; printf '\\0%s' "$PWD" "$PATH"; exit $code`);
    await shell.type(typed);
    await shell.endInput();
    const status = await shell.end();
    const [stdout = "", cwd = "", path = ""] = shell.stdout.split("\0");
    const what = `$ ${line}\n${stdout}${shell.stderr}`;
    assertEquals(status.code, code, what);
    if (printed !== undefined) assertShown(stdout, printed, what);
    this.cwd = cwd;
    this.env = { ...this.env, PATH: path };
  }

  #bash(script: string): Running {
    return new Running([], { command: "bash", line: ["-c", script], cwd: this.cwd, env: this.env });
  }
}

function moveToFreePorts(grid: string): void {
  Deno.writeTextFileSync(grid, onFreePorts(Deno.readTextFileSync(grid)));
}

async function npmSetting(name: string): Promise<string> {
  const { stdout } = await new Deno.Command("npm", { args: ["config", "get", name] }).output();
  return new TextDecoder().decode(stdout).trim();
}

/** Copies the project into `home`, and returns a terminal in that copy. */
async function openClone(home: string): Promise<Terminal> {
  const clone = join(home, "ovid");
  for (const path of await projectFiles(projectPath())) {
    Deno.mkdirSync(dirname(join(clone, path)), { recursive: true });
    Deno.copyFileSync(projectPath(path), join(clone, path));
  }
  moveToFreePorts(join(clone, "examples/kvs/grid.json"));
  Deno.mkdirSync(join(home, "bin"));
  const npx = `#!/bin/sh
    [ "$1 $2 $3" = "--no -- ovid" ] && shift 3 && exec node_modules/.bin/ovid "$@"
    shift 2
    [ "$*" = "task compile" ] && [ -n "$OVID_BINARY" ] && mkdir dist && exec cp "$OVID_BINARY" dist
    exec '${Deno.execPath()}' "$@"`;
  Deno.writeTextFileSync(join(home, "bin/npx"), npx, { mode: 0o755 });
  const info = await new Deno.Command(Deno.execPath(), { args: ["info", "--json"] }).output();
  return new Terminal(clone, {
    HOME: home,
    PATH: `${join(home, "bin")}:${Deno.env.get("PATH")}`,
    // The packages stay where they are, though the home has moved.
    DENO_DIR: JSON.parse(new TextDecoder().decode(info.stdout)).denoDir,
    npm_config_cache: await npmSetting("cache"),
    npm_config_userconfig: await npmSetting("userconfig"),
    OVID_CACHE: join(home, "cache"),
  });
}

/** Saves the README's service in a new folder, and returns that. */
function saveService(folder: string): string {
  Deno.mkdirSync(folder);
  for (const [text, name = ""] of readme.matchAll(/^\/\/ (\w+\.\w+)\n.*?(?=^```)/gms)) {
    Deno.writeTextFileSync(join(folder, name), text);
  }
  return folder;
}

Deno.test("README.md, docs/start.md: every command prints what the page says", async () => {
  const commands = commandsOf(startPage + replicatePage + readme);
  const next = (start: string) => {
    const command = commands.shift();
    assert(command !== undefined, `found no more commands, expected ${start}`);
    assert(command.line.startsWith(start), `found ${command.line}, expected ${start}`);
    return command;
  };
  using workspace = new Workspace();
  const first = await openClone(workspace.path);
  const clone = first.cwd;
  const [npx] = /npx -y deno@\S+ task/.exec(readme) ?? [];
  await first.run(next(`${npx} compile`));

  await first.run(next("cd ~ && ovid new service"));
  const grid = join(first.cwd, "grid.json");
  moveToFreePorts(grid);
  const { web } = JSON.parse(Deno.readTextFileSync(grid)).agents;
  await first.run(next("npm install"));
  await first.run(next("npm test"));
  await using boxes = first.start(next("npm run dev").line);
  // Killing npm would leave the boxes running, and a failed test would wait for their output.
  await using stopping = new AsyncDisposableStack();
  stopping.defer(async () => {
    boxes.kill("SIGINT");
    await boxes.end();
  });
  const logged = (what: RegExp) =>
    eventually(`the log has ${what}`, () => what.exec(boxes.stdout + boxes.stderr)?.[1]);
  await logged(/listens at (http)/);
  const second = new Terminal(clone, first.env);
  const curl = (command: Command) => {
    const line = `${command.line.replace("8080", web.attrs.port)} && echo`;
    return second.run({ ...command, line });
  };
  await curl(next("curl"));
  const [repeat, add, list] = [next("curl"), next("curl"), next("curl")];
  for (const command of [repeat, add, list]) await curl(command);
  const replicas = onFreePorts(/"boxes".*/.exec(replicatePage)?.[0] ?? "");
  Deno.writeTextFileSync(grid, Deno.readTextFileSync(grid).replace(/"box": *"[^"]*"/, replicas));
  const { meter } = JSON.parse(Deno.readTextFileSync(grid)).agents;
  await first.run(next("npx --no -- ovid apply"));
  const pid = await logged(new RegExp(`^${meter.boxes[0]} \\| .* process (\\d+)`, "m"));
  Deno.kill(Number(pid), "SIGKILL");
  for (const command of [repeat, list, next("curl")]) await curl(command);
  await stopping.disposeAsync();

  await second.run(next(`${npx} box`));
  // The tests cannot run themselves. CI runs this very line.
  assertStringIncludes(Deno.readTextFileSync(projectPath(".ci/run")), next(`${npx} test`).line);
  // The README repeats this command of docs/start.md, which has run above.
  assertStringIncludes(startPage, next(`${npx} compile`).line);
  const waysIn = readme.match(/(?<=`)ovid new [^`]+/g) ?? [];
  assertEquals(waysIn.length, 3);
  const outside = new Terminal(Deno.makeTempDirSync({ dir: workspace.path }), first.env);
  for (const line of waysIn) await outside.run({ line, typed: "", printed: undefined, code: 0 });
  // The README opens with some lines of what this command prints.
  const story = /^```text\n(.*?)^```$/ms.exec(readme)?.[1] ?? "";
  assertStringIncludes(story, "THROWS");
  await new Terminal(saveService(workspace.file("order")), first.env)
    .run({ ...next("ovid sim"), printed: `...\n${story.replaceAll("\n", "\n...\n")}`, code: 10 });
  assertEquals(commands, []);

  const line = "ovid sim examples/guide/03_counter/broken.json 2 --shrink --diagram run.svg";
  await second.run({ line, typed: "", printed: undefined, code: 10 });
  assertEquals(
    Deno.readTextFileSync(join(clone, "run.svg")),
    Deno.readTextFileSync(projectPath("docs/reference/lost_total.svg")),
    `docs/reference/lost_total.svg is stale: run ${line}, and move run.svg there`,
  );
});
