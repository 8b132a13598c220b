// Gobby on real processes: the library, the commands, and programs that are paused while their session ends.

import {
  assert,
  assertEquals,
  assertMatch,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { RefusedError } from "../../../client/gobby_error.ts";
import { eventually } from "../../eventually.ts";
import { GobbyBoxes } from "../shared/gobby_support.ts";
import { bundleClient, runOnNode } from "../shared/node_support.ts";
import { ovid, Running } from "../shared/support.ts";

Deno.test("what is old is read from one server alone, with how old it is", async () => {
  await using boxes = new GobbyBoxes().startAll();
  await using gobby = boxes.client({ deadlineMs: 30_000 });
  const { revision } = await gobby.put("a", "1");
  const { master } = await gobby.status();
  const [one = "", ...others] = Object.keys(boxes.servers).filter((server) => server !== master);
  // Asked by a client, it would pass the question on to the master until it knows.
  const operation = { kind: "get", key: "a" };
  const question = JSON.stringify({ type: "staleRead", client: "test", number: 1, operation });
  await eventually("the server that will be left alone knows how old its copy is", async () => {
    const { stdout } = await ovid(["send", boxes.grid, one, question]);
    return /"ageMs":\d/.test(stdout) && stdout.includes('"value":"1"');
  }, 30_000);
  const killedAt = performance.now();
  for (const server of [master, ...others]) await boxes.kill(server);
  const read = await boxes.gobby(["get", "a", "--stale", "--json", "--timeout", "20000"]);
  assertEquals(read.code, 0, read.stderr);
  const found = JSON.parse(read.stdout);
  assertEquals([found.entry.value, found.revision >= revision], ["1", true]);
  // It was up to date shortly before.
  const sinceMs = performance.now() - killedAt;
  assert(
    found.ageMs > 0 && found.ageMs <= sinceMs + 30_000,
    `it is ${found.ageMs} ms old ${sinceMs} ms after the others were killed`,
  );
  const shown = await boxes.gobby(["range", "a", "--stale", "--timeout", "20000"]);
  assertStringIncludes(shown.stdout, "ms old at most)");
  const fresh = await boxes.gobby(["get", "a", "--timeout", "1000"]);
  assertEquals(fresh.code, 1, fresh.stdout);
});

Deno.test("ovid gobby reports wrong arguments, and servers that do not answer", async () => {
  await using boxes = new GobbyBoxes();
  for (
    const args of [["sing"], ["put", "a"], ["cas", "a", "x", "b"], ["get", "a", "--timeout", "0"]]
  ) assertEquals((await boxes.gobby(args)).code, 2, args.join(" "));
  assertEquals((await ovid(["gobby", "examples/kvs/grid.json", "get", "a"])).code, 3);
  const silent = await boxes.gobby(["put", "a", "1", "--timeout", "300"]);
  assertEquals(silent.code, 1);
  assertStringIncludes(silent.stderr, "the operation did not happen");
});

Deno.test("ovid gobby lock and elect run a command with the lock's token, and pass its exit code", async () => {
  await using boxes = new GobbyBoxes().startAll();
  await using gobby = boxes.client({ deadlineMs: 30_000 });
  await gobby.put("a", "1");
  const script = "echo $OVID_LOCK $OVID_TOKEN; exit 7";
  const done = await boxes.gobby(["lock", "jobs", "--", "sh", "-c", script]);
  assertEquals(done.code, 7, done.stderr);
  assert(Number(/^jobs (\d+)\n$/.exec(done.stdout)?.[1]) > 0, done.stdout);
  const none = await boxes.gobby(["lock", "jobs", "--", "no_such_program"]);
  assertEquals(none.code, 2);
  assertStringIncludes(none.stderr, 'Cannot run "no_such_program": there is no such program');
  await using lock = await gobby.lock("jobs", { waitMs: 0 });
  const busy = await boxes.gobby(["lock", "jobs", "--wait", "0", "--", "echo", "no"]);
  assertEquals([busy.stdout, busy.code], ["", 75]);
  assertStringIncludes(busy.stderr, `held under token ${lock.token}`);
  assertMatch(busy.stderr, /; client has the lock\n$/);

  const args = ["gobby", boxes.grid, "elect", "boss", "--", "sleep", "600"];
  // After SIGHUP, its terminal was closed.
  for (const [signal, code] of [["SIGTERM", 143], ["SIGHUP", 129]] as const) {
    await using leader = new Running(args);
    const value = await eventually(
      "a leader",
      async () => (await gobby.get("boss"))?.value,
      30_000,
    );
    assertStringIncludes(value, `:${leader.process.pid}`);
    leader.kill(signal);
    assertEquals((await leader.end()).code, code, leader.stderr);
    assertEquals(await gobby.get("boss"), undefined);
  }
});

Deno.test("the command under a lock is stopped when the lock is in doubt", async () => {
  await using boxes = new GobbyBoxes().startAll();
  await using gobby = boxes.client({ deadlineMs: 30_000 });
  await gobby.put("a", "1");
  // One program that ends on SIGTERM, and one that ignores it.
  const polite = "trap 'echo told; exit 0' TERM; echo begun; while :; do sleep 0.1; done";
  const stubborn = "trap '' TERM; echo begun; while :; do sleep 0.1; done";
  const hold = (key: string, script: string) =>
    new Running(
      ["gobby", boxes.grid, "lock", key, "--session", "8000", "--", "sh", "-c", script],
    );
  await using first = hold("l1", polite);
  await using second = hold("l2", stubborn);
  for (const each of [first, second]) {
    await eventually("its command", () => each.stdout.includes("begun"), 30_000);
  }
  for (const server of Object.keys(boxes.servers)) await boxes.kill(server);
  assertEquals([(await first.end()).code, first.stdout], [1, "begun\ntold\n"], first.stderr);
  assertStringIncludes(first.stderr, 'lock "l1" is not safe');
  assertEquals([(await second.end()).code, second.stdout], [137, "begun\n"], second.stderr);
});

Deno.test("of two processes with one exclusive job, one runs it, and the other when that is killed", async () => {
  await using boxes = new GobbyBoxes().startAll();
  const ticker = () => Running.program(boxes.workspace.file("ticker.ts"), []);
  await using one = ticker();
  const ticks = ({ stdout }: Running) => stdout.split("tick ").length - 1;
  await eventually("ticks of the first", () => ticks(one) >= 3, 60_000);
  await using two = ticker();
  await eventually("the second to wait", () => two.stdout.includes("waits"), 60_000);
  const before = ticks(one);
  await eventually("more ticks", () => ticks(one) >= before + 3, 60_000);
  assertEquals(ticks(two), 0);
  one.kill("SIGKILL");
  await eventually("ticks of the second", () => ticks(two) >= 3, 60_000);
  const [first, second] = [one, two].map(({ stdout }) => Number(/token (\d+)/.exec(stdout)?.[1]));
  assert(Number(second) > Number(first), "later tokens are larger");
});

Deno.test("GobbyClient, bundled, works from Node", async () => {
  await using boxes = new GobbyBoxes().startAll();
  await bundleClient(boxes.workspace);
  const { code, stdout, stderr } = await runOnNode(
    boxes.workspace,
    `
    import { GobbyClient } from "./client.mjs";
    const servers = ${JSON.stringify(boxes.servers)};
    const gobby = new GobbyClient({ servers, deadlineMs: 30_000 });
    const lock = await gobby.lock("l");
    await gobby.put("from", "node", { fence: lock });
    for await (const event of gobby.watch({ kind: "key", key: "from" }, { from: 1 })) {
      console.log(event.kind, event.entry.value, event.revision > lock.token);
      break;
    }
    const place = await gobby.semaphore("s", 1);
    await place.release();
    await lock.release();
    await gobby.close();
  `,
  );
  assertEquals([stdout, code], ["keyStored node true\n", 0], stderr);
});

// A program that is paused: when it resumes, it writes at once with its old token.
const sleeper = `
  import { GobbyClient } from "ovid/client";
  const [servers, ...fence] = Deno.args;
  await using gobby = new GobbyClient({ servers: JSON.parse(servers), sessionTtlMs: 1000 });
  const lock = await gobby.lock("l");
  for (let count = 0; true; count++) {
    try {
      await gobby.put("k", "sleeper " + count, { fence: lock });
      if (count === 0) console.log("token " + lock.token);
    } catch (error) {
      console.log(error.refusal?.why ?? error.message, lock.signal.reason?.state);
      break;
    }
  }
`;

Deno.test("a program that slept past its session does not write with its old token", async () => {
  await using boxes = new GobbyBoxes().startAll();
  await using gobby = boxes.client({ deadlineMs: 30_000 });
  await gobby.put("a", "1");
  const program = boxes.workspace.file("sleeper.ts");
  await Deno.writeTextFile(program, sleeper);
  await using asleep = Running.program(program, [JSON.stringify(boxes.servers)]);
  await eventually("its first write", () => asleep.stdout.includes("token "), 30_000);
  asleep.kill("SIGSTOP");
  // The next client gets the lock only after that session has ended.
  await using lock = await gobby.lock("l", { waitMs: 30_000 });
  const token = Number(/token (\d+)/.exec(asleep.stdout)?.[1]);
  assert(lock.token > token, "the token of the next holder is larger");
  const { revision } = await gobby.put("k", "ours", { fence: lock });
  asleep.kill("SIGCONT");
  assertEquals((await asleep.end()).code, 0, asleep.stderr);
  assertStringIncludes(asleep.stdout, "fenced lost\n");
  assertEquals((await gobby.get("k"))?.modifyRevision, revision);
  await assertRejects(() => gobby.put("k", "old", { fence: { key: "l", token } }), RefusedError);
});

Deno.test("acquire and release hold a lock at the prompt, and nowhere else", async () => {
  await using boxes = new GobbyBoxes().startAll();
  await using gobby = boxes.client({ deadlineMs: 30_000 });
  await using _taken = await gobby.lock("b");
  const lines = ["acquire a", "acquire a", "release a 0", "release a", "release a", "acquire b"];
  const { stdout, stderr, code } = await boxes.gobby([], [...lines, "acquire a"].join("\n"));
  assertMatch(stdout, /^acquired, token \d+\nreleased\nacquired, token \d+\n$/);
  assertMatch(stderr, /holds it already\n.*token "0".*\n.*does not hold it\n.*held under.*\n$/);
  assertEquals([code, await gobby.holders("a")], [1, []]);
  assertEquals((await boxes.gobby(["acquire", "a"])).code, 2);
});

Deno.test("a command under a safe lock gets all of its --grace, and no more", async () => {
  await using boxes = new GobbyBoxes().startAll();
  // The command needs more than a quarter of the session to end.
  const script = "trap 'sleep 3; echo finished; exit' TERM; kill $PPID; while :; do sleep 1; done";
  const stop = (ms: string) => boxes.gobby(["lock", "l", "--grace", ms, "--", "sh", "-c", script]);
  assertEquals((await stop("60000")).stdout, "finished\n");
  assertStringIncludes((await stop("100")).stderr, "did not end within --grace, 100 ms");
});
