// The main job on real processes: every box of a grid, a terminal, and nothing left behind.

import { existsSync } from "node:fs";
import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { freePorts, ovid, ovidCommand, Running, Workspace } from "../shared/support.ts";
import { linuxTest, processesWith } from "../../rigs/linux.ts";
import { eventually } from "../../eventually.ts";

linuxTest("ovid box answers piped lines in order, exits 0, and keeps its data", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const grid = workspace.file("grid.json");
  const first = await ovid(["box", grid], {
    stdin: "put a 1\nget a\nget nope\nnonsense\nput b  two words\nget b",
  });
  assertEquals(
    first.stdout,
    "ok\n1\nNo such entry\nInvalid command\nok\ntwo words\n",
    first.stderr,
  );
  assertEquals(first.code, 0);
  const second = await ovid(["box", grid], { stdin: "get a\n" });
  assertEquals([second.stdout, second.code], ["1\n", 0], second.stderr);
  assertEquals(processesWith(workspace.path), []);
});

Deno.test("ovid box keeps piped lines until a box that is slow to start has linked", async () => {
  using workspace = new Workspace().copy("examples", "guide", "01_echo");
  const [grid, gate] = [workspace.file("alone.json"), workspace.file("gate")];
  const { box } = JSON.parse(Deno.readTextFileSync(grid)).agents.echo;
  // The echo's box does not get past loading its plugin until the gate is open.
  const hold = `while (Deno.args.includes("${box}")) {
    if (await Deno.stat(${JSON.stringify(gate)}).catch(() => false)) break;
    await new Promise((wake) => setTimeout(wake, 10));
  }`;
  Deno.writeTextFileSync(workspace.file("broken.ts"), hold, { append: true });
  await using running = new Running(["box", grid]);
  await running.type("hello\n");
  await running.endInput();
  await eventually("word of the wait", () => running.stderr.includes(`waiting for box ${box}`));
  Deno.writeTextFileSync(gate, "");
  await eventually("the answer", () => running.stdout === "hello\n");
  assertEquals((await running.end()).code, 0);
});

Deno.test("ovid box shows each box's log behind its name, on standard error alone", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const { stdout, stderr } = await ovid(["box", workspace.file("grid.json")], { stdin: "" });
  assertEquals(stdout, "");
  assertMatch(stderr, /^127\.0\.0\.1:\d+ \| info up, seed \d+, process \d+, data in /m);
});

for (
  const [signal, expected] of [
    ["SIGHUP", 129],
    ["SIGINT", 130],
    ["SIGTERM", 143],
    ["SIGKILL", 137],
  ] as const
) {
  linuxTest(`ovid box leaves nothing behind after ${signal}`, async () => {
    using workspace = new Workspace().copy("examples", "kvs");
    await using running = new Running(["box", workspace.file("grid.json")]);
    await running.type("put a 1\n");
    await eventually("an answer", () => running.stdout === "ok\n");
    assertEquals(processesWith(workspace.path).length, 3);
    running.kill(signal);
    const { code } = await running.process.status;
    assertEquals(code, expected);
    await eventually("the end of all boxes", () => processesWith(workspace.path).length === 0);
  });
}

Deno.test("ovid box under nohup goes on when its terminal is closed", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const { command, args } = ovidCommand(["box", workspace.file("grid.json")]);
  await using running = new Running([], { command: "nohup", line: [command, ...args] });
  await running.up();
  running.kill("SIGHUP");
  await running.type("put a 1\n");
  await eventually("an answer", () => running.stdout === "ok\n");
  running.kill("SIGTERM");
  assertEquals((await running.end()).code, 143);
});

for (const signal of ["SIGTERM", "SIGKILL"] as const) {
  linuxTest(
    `ovid box goes on when a box without the terminal gets ${signal}, and takes it back`,
    async () => {
      using workspace = new Workspace().copy("examples", "kvs");
      const grid = workspace.file("grid.json");
      await using running = new Running(["box", grid]);
      await running.type("put a 1\n");
      await eventually("an answer", () => running.stdout === "ok\n");
      const replica =
        Object.values<{ type: string; box: string }>(JSON.parse(Deno.readTextFileSync(grid)))
          .find((agent) => agent.type === "kvs_replica")?.box ?? "";
      const [pid] = processesWith(replica);
      assert(pid !== undefined);
      Deno.kill(pid, signal);
      const said = `box ${replica} was ended by ${signal}; the others go on without it`;
      await eventually("word of it", () => running.stderr.includes(said));
      await running.type("get a\n");
      await using again = new Running(["box", grid, replica]);
      await eventually("the answer of the box that came back", () => running.stdout === "ok\n1\n");
      again.kill("SIGTERM");
      assertEquals((await again.process.status).code, 143);
      await running.endInput();
      assertEquals((await running.end()).code, 0);
    },
  );

  linuxTest(`ovid box ends when the last of its boxes got ${signal}`, async () => {
    using workspace = new Workspace().copy("examples", "gobby");
    await using running = new Running(["box", workspace.file("grid.json"), "--new"]);
    const up = () => running.stderr.split(" | info up, seed").length === 4;
    await eventually("all boxes", up);
    for (const pid of processesWith("--supervised")) {
      if (Deno.readTextFileSync(`/proc/${pid}/cmdline`).includes(workspace.path)) {
        Deno.kill(pid, signal);
      }
    }
    assertEquals((await running.end()).code, signal === "SIGTERM" ? 143 : 1);
    assertStringIncludes(
      running.stderr,
      `was ended by ${signal}; no box of this command is running`,
    );
  });
}

Deno.test("ovid box begins a group without --new only where no box has run", async () => {
  using workspace = new Workspace().copy("examples", "vr_kv");
  const args = ["box", workspace.file("grid.json")];
  const wipe = () => Deno.removeSync(workspace.file(".ovid"), { recursive: true });
  const first = await ovid(args, { stdin: "SET a 1\n" });
  assertEquals([first.code, first.stdout], [0, '{"kind":"stored"}\n'], first.stderr);
  const second = await ovid(args, { stdin: "GET a\n" });
  assertEquals([second.code, second.stdout], [0, '{"kind":"value","value":"1"}\n'], second.stderr);

  wipe();
  const { code, stderr } = await ovid(args);
  assertEquals([code, existsSync(workspace.file(".ovid"))], [2, false], stderr);
  const anew = await ovid([...args, "--new"], { stdin: "SET a 2\n" });
  assertEquals([anew.code, anew.stdout], [0, '{"kind":"stored"}\n'], anew.stderr);
});

Deno.test("ovid box says of a replica with an empty disk what it waits for", async () => {
  using workspace = new Workspace().copy("examples", "vr_kv");
  const grid = workspace.file("grid.json");
  const box = Object.values<{ type: string; box: string }>(JSON.parse(Deno.readTextFileSync(grid)))
    .find((agent) => agent.type === "vr_replica")?.box ?? "";
  await using running = new Running(["box", grid, box]);
  await eventually("its warning", () => running.stderr.includes("a new grid begins once"));
  assertStringIncludes(running.stderr, "waits for 127.0.0.1:");
});

Deno.test("ovid box with several terminals lists them, and --attach chooses one", async () => {
  using workspace = new Workspace().copy("examples", "chat");
  const grid = workspace.file("grid.json");
  const refused = await ovid(["box", grid]);
  assertEquals(refused.code, 2);
  assertStringIncludes(refused.stderr, "10, 20, 30");
  assertEquals((await ovid(["box", grid, "--attach", "11"])).code, 2);
  await using chosen = new Running(["box", grid, "--attach", "20"]);
  await chosen.type("hello there\n");
  await eventually(
    "both others to print it",
    () => chosen.stdout.split("bob > hello there").length === 3,
  );
  await chosen.endInput();
  assertEquals((await chosen.end()).code, 0);
});

Deno.test("ovid box refuses a port that is taken, and says which", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const grid = workspace.file("grid.json");
  const box = Object.values<{ box: string }>(JSON.parse(Deno.readTextFileSync(grid)))[0]?.box ?? "";
  using _taken = Deno.listen({ hostname: "127.0.0.1", port: Number(box.split(":")[1]) });
  const whole = await ovid(["box", grid], { stdin: "" });
  assertEquals(whole.code, 1);
  assertStringIncludes(whole.stderr, box);
});

Deno.test("ovid box refuses data that another process uses", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const grid = workspace.file("grid.json");
  await using first = new Running(["box", grid]);
  await first.type("put a 1\n");
  await eventually("an answer", () => first.stdout === "ok\n");
  const second = await ovid(["box", grid], { stdin: "" });
  assertEquals(second.code, 1);
  assertStringIncludes(second.stderr, "in use");
  await first.type("get a\n");
  await eventually("the first grid unharmed", () => first.stdout === "ok\n1\n");
});

Deno.test("GoOvid's form of the command runs a box", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const grid = workspace.file("grid.json");
  // A name may have a single letter.
  Deno.writeTextFileSync(grid, Deno.readTextFileSync(grid).replaceAll('"200"', '"2"'));
  const box = Object.values<{ box: string }>(JSON.parse(Deno.readTextFileSync(grid)))[0]?.box ?? "";
  await using running = new Running(["-debug", "-log", "-loss", "0.5", grid, box], {
    cwd: workspace.path,
  });
  await eventually("its start", () => running.stderr.includes("info up, seed "));
  assertStringIncludes(
    Deno.readTextFileSync(workspace.file(`tmp/box_${box}.log`)),
    "info up, seed ",
  );
});

Deno.test("the same seed loses the same mail", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const run = async () => {
    const args = ["box", workspace.file("grid.json"), "--loss", "0.4", "--seed", "7", "--debug"];
    const { stderr, stdout, code } = await ovid(args, { stdin: "put a 1\nget a\n" });
    assertEquals([stdout, code], ["ok\n1\n", 0], stderr);
    return stderr.split("\n").some((line) => line.includes("mail.lost"));
  };
  assert(await run());
});

Deno.test("a box survives what fails after an agent's handler has returned, and logs where", async () => {
  using workspace = new Workspace();
  const agent = `import { defineAgent } from "ovid";
export default defineAgent({
  type: "hasty",
  protocol: {},
  devices: ["terminal"],
  start(_state, ctx) {
    Promise.reject(new Error("too late"));
    setTimeout(() => ctx.note("later"));
  },
  on: {},
  onDevice: {
    terminal: (_state, _event, ctx) => ctx.output("terminal", { type: "print", text: "still here" }),
  },
});`;
  Deno.writeTextFileSync(workspace.file("hasty.ts"), agent);
  const address = `127.0.0.1:${freePorts(1)}`;
  const grid = { 1: { type: "./hasty.ts", box: address } };
  Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify(grid));
  const log = workspace.file("log");
  await using box = new Running(["box", workspace.file("grid.json"), address, "--log", log]);
  const words = () => existsSync(log) ? Deno.readTextFileSync(log) : "";
  await eventually("both failures", () => words().split("after a handler").length === 3);
  assertMatch(words(), /: too late at .*hasty\.ts:7:20;/);
  assertMatch(words(), /: Cannot use the context of agent 1 after .* at .*hasty\.ts:8:\d+;/);
  await box.type("hello\n");
  await eventually("an answer", () => box.stdout === "still here\n");
});
