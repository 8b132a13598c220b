import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { type LaunchCommand, type ProcessOptions, RealProcess } from "./process.ts";
import { TestClock } from "../tests/rigs/clock.ts";
import { eventually } from "../tests/eventually.ts";

function shell(script: string, supervised: boolean): LaunchCommand {
  return { command: "sh", args: ["-c", script], supervised };
}

/** The clock stands still, so that the output is read to its end however long that takes. */
function start(launch: LaunchCommand, options: ProcessOptions = {}) {
  return new RealProcess(launch, { clock: new TestClock(), ...options });
}

async function isRunning(pid: number): Promise<boolean> {
  // A killed process keeps its number until its parent has waited for it.
  const { stdout } = await new Deno.Command("ps", { args: ["-o", "stat=", "-p", String(pid)] })
    .output();
  return /^[^Z\s]/.test(new TextDecoder().decode(stdout));
}

for (const supervised of [true, false]) {
  const kind = supervised ? "an own server" : "a server of others";

  Deno.test(`RealProcess: ${kind} that ends is noticed, with its code and last words`, async () => {
    const server = start(shell("echo no room >&2; exit 3", supervised));
    await eventually("the server has ended", () => server.ending !== undefined);
    assertEquals(server.ending, "ended with code 3");
    assertEquals(await server.lastOutput(), "no room");
    await server.kill();
    assertEquals(server.ending, "ended with code 3");
  });

  Deno.test(`RealProcess: passes on each line of ${kind}, the unfinished last one included`, async () => {
    const lines: string[] = [];
    const script = "echo one; echo two >&2; printf three >&2; exit 1";
    const server = start(shell(script, supervised), { onLine: (line) => lines.push(line) });
    await eventually("the server has ended", () => server.ending !== undefined);
    await server.kill();
    // Lines on different outputs have no defined order.
    assertEquals(lines.sort(), ["one", "three", "two"]);
  });

  Deno.test(`RealProcess: keeps no more than the last 2 kB of ${kind}`, async () => {
    const script = "seq 1 100000 >&2; exit 1";
    const server = start(shell(script, supervised));
    await eventually("the server has ended", () => server.ending !== undefined);
    const words = await server.lastOutput();
    await server.kill();
    assertMatch(words, /99999\n100000$/);
    assert(words.length > 2000 && words.length <= 2048, `${words.length}`);
  });

  Deno.test(`RealProcess: ${kind} can be killed while it runs, and twice`, async () => {
    const server = start(shell("exec sleep 1000", supervised));
    assertEquals(server.ending, undefined);
    await server.kill();
    assertEquals(server.ending, "was ended by SIGKILL");
    await server.kill();
  });
}

Deno.test("RealProcess: a script of others may put its server into the background, and kill() reaches it", async () => {
  const lines: string[] = [];
  const server = start(shell("sleep 1000 & echo $! >&2; cat", false), {
    onLine: (line) => lines.push(line),
  });
  await eventually("a line has come", () => lines.length === 1);
  const pid = Number(lines[0]);
  assertEquals(server.ending, undefined);
  assertEquals(await isRunning(pid), true);
  await server.kill();
  await eventually("the process is gone", async () => !await isRunning(pid));
});

Deno.test("RealProcess: who escapes from the group does not keep kill() waiting", async () => {
  const lines: string[] = [];
  const clock = new TestClock();
  const server = start({
    command: Deno.execPath(),
    args: [
      "eval",
      `const child = new Deno.Command("sleep", { args: ["1000"], detached: true }).spawn();
       child.unref(); console.error(child.pid); Deno.exit(0);`,
    ],
    supervised: false,
  }, { onLine: (line) => lines.push(line), clock });
  await eventually("a line has come", () => lines.length === 1);
  await clock.run(server.kill());
  assertEquals(await isRunning(Number(lines[0])), true);
  Deno.kill(Number(lines[0]), "SIGKILL");
});

Deno.test("RealProcess: a command that is not there throws", async () => {
  const missing = { command: "./no-such-command", args: [], supervised: true };
  await assertRejects(
    async () => await Promise.resolve(new RealProcess(missing)),
    Deno.errors.NotFound,
  );
});

Deno.test("RealProcess: gives a server its environment and its folder", async () => {
  const folder = await Deno.makeTempDir();
  const lines: string[] = [];
  for (const supervised of [true, false]) {
    const command = { ...shell("echo $MARK; pwd; exit 1", supervised), cwd: folder };
    const server = start({ ...command, env: { MARK: "here" } }, {
      onLine: (line) => lines.push(line),
    });
    await eventually("the server has ended", () => server.ending !== undefined);
    await server.kill();
  }
  const path = await Deno.realPath(folder);
  assertEquals(lines, ["here", path, "here", path]);
  await Deno.remove(folder);
});
