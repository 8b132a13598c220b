// Nodes that are killed or paused, and what the command shows of a run.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { seededRandom } from "../../core/random.ts";
import { NodeCluster } from "../../master/maelstrom/cluster.ts";
import { ovid, Workspace } from "../e2e/shared/support.ts";
import { nodeFile, runNodes } from "./support.ts";

Deno.test("--nemesis kill: what is only in memory is lost, what is in a service is not", async () => {
  const options = { partitionMs: undefined, killMs: 10_000, nodeCount: 2, timeLimitMs: 2000 };
  const [ids, logs] = await Promise.all([
    runNodes("unique-ids", options),
    runNodes("kafka", { ...options, pauseMs: 200, rate: 100 }),
  ]);
  assertMatch(ids.finding?.lines[0] ?? "", /^The id "n\d-1" was given out twice$/);
  assertEquals([logs.finding?.lines, logs.kills], [undefined, 1]);
  assert(logs.pauses > 0);
});

for (const slow of ["init", "generate"]) {
  Deno.test(`--nemesis kill: clients see a node before and after it, even if its first ${slow} outlasts the run`, async () => {
    const program = `
      let made = 0;
      require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
        const { src, dest, body: { type, msg_id: in_reply_to } } = JSON.parse(line);
        const body = { type: type + "_ok", id: type === "init" ? 0 : ++made, in_reply_to };
        const answer = () => console.log(JSON.stringify({ src: dest, dest: src, body }));
        setTimeout(answer, type === "${slow}" && made <= 1 ? 800 : 0);
      });`;
    const { finding, kills } = await runNodes("unique-ids", {
      ...{ args: ["-e", program], nodeCount: 1, clientCount: 1 },
      ...{ partitionMs: undefined, killMs: 1e6, timeLimitMs: 600 },
    });
    assertEquals([finding?.lines[0], kills], ["The id 1 was given out twice", 1]);
  });
}

Deno.test("a paused node answers once it is resumed, and a restarted one gets its topology again", async () => {
  await using cluster = await NodeCluster.start({
    ...{ command: "node", args: [nodeFile, "broadcast"], nodeCount: 2, ids: ["a", "b"] },
    ...{ random: seededRandom(1n), loss: 0, latency: { meanMs: 0, distribution: "constant" } },
    ...{ onLog: () => {}, signal: new AbortController().signal },
  });
  const client = cluster.join();
  const read = (node: string, msMax = 60_000) => cluster.ask(client, node, { type: "read" }, msMax);
  await cluster.ask(client, "a", { type: "broadcast", message: 1 }, 60_000);
  cluster.suspend("a", "paused");
  assertEquals(await read("a", 100), undefined);
  const waiting = read("a");
  cluster.suspend("a", "resumed");
  assertEquals((await waiting)?.["messages"], [1]);

  await cluster.kill("a");
  const lost = read("a");
  await cluster.restart("a", { type: "topology", topology: { a: ["b"] } });
  assertEquals([await lost, (await read("a"))?.["messages"]], [undefined, []]);
  await cluster.ask(client, "a", { type: "broadcast", message: 2 }, 60_000);
  assertEquals((await read("b"))?.["messages"], [2]);
});

Deno.test("ovid maelstrom keeps a log for each node, counts both ways to a service, and prints no escape", async () => {
  using workspace = new Workspace();
  const program = `
    const waiting = [];
    require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body } = JSON.parse(line);
      const send = (to, body) => console.log(JSON.stringify({ src: dest, dest: to, body }));
      const answer = () => send(src, { type: body.type + "_ok", echo: "\\u009b2J", in_reply_to: body.msg_id });
      if (src === "lin-tso") return waiting.shift()();
      if (body.type === "init") return console.error("\\u001b[2J" + dest + " " + body.msg_id), answer();
      waiting.push(answer);
      send("lin-tso", { type: "ts", msg_id: 1 });
    });`;
  const flags = "-w echo --bin node --nodes a,b --time-limit 1 --test-count 2 --log-stderr";
  const { code, stdout, stderr } = await ovid(
    ["maelstrom", ...flags.split(" "), "--log-net-send", "--log-net-recv", "--", "-e", program],
    { cwd: workspace.path },
  );
  assertEquals([code, stdout.match(/^test .*/gm)], [10, ["test 1 of 2"]]);
  assertMatch(stdout, / 2\.0 per operation/);
  assertMatch(stderr, /^a: \\u001b\[2Ja 1$/m);
  assertMatch(stderr, /^send .*"ts_ok".*\nrecv .*"ts_ok"/m);
  assertEquals((stdout + stderr).match(/[^\P{Cc}\n]/gu), null);
  assertEquals(Deno.readTextFileSync(workspace.file(".ovid/node-logs/b.log")), "\u001b[2Jb 1\n");
});

Deno.test("at the rate 0 nodes run until the time limit, and no client asks", async () => {
  const startMs = performance.now();
  const { finding, calls, partitions } = await runNodes("echo", { rate: 0, timeLimitMs: 600 });
  assertEquals([finding, calls], [undefined, []]);
  assert(partitions > 0 && performance.now() - startMs >= 600);
});
