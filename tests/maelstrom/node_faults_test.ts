// Nodes that break the protocol, end early, or leave processes behind.

import { assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { seededRandom } from "../../core/random.ts";
import { NodeCluster, NodeError } from "../../master/maelstrom/cluster.ts";
import { History } from "../../sim/checker/history.ts";
import { ovid, ovidCommand, Workspace } from "../e2e/shared/support.ts";
import { nodeFile, runNodes } from "./support.ts";

/** What a run says of a node that does this when it is asked for anything, and the node's last log lines. */
async function faultOf(
  deed: string,
  { workload = "echo", history = new History() } = {},
): Promise<[message: string, log: readonly string[]]> {
  const program = `
    const answer = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));
    require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body: { type, msg_id: in_reply_to } } = JSON.parse(line);
      if (type === "init") return answer(dest, src, { type: "init_ok", in_reply_to });
      ${deed}
    });`;
  const options = { nodeCount: 1, partitionMs: undefined, args: ["-e", program], history };
  const { message, log } = await assertRejects(() => runNodes(workload, options), NodeError);
  return [message, log];
}

Deno.test("a node that ends is reported with the end of its log, and the history has what it was asked", async () => {
  const deed =
    'for (let i = 0; i < 30; i++) console.error("line " + i); process.exitCode = 7; process.stdin.destroy();';
  const history = new History();
  const [message, log] = await faultOf(deed, { history });
  assertEquals(Object(history.calls()[0]?.operation).type, "echo");
  assertEquals([message, log.length, log.at(-1)], ["n0 ended with code 7", 20, "line 29"]);
});

Deno.test("a node that prints anything but messages is reported with what it printed", async () => {
  const [message] = await faultOf('console.log("got " + type);');
  assertEquals(message.startsWith('n0 printed "got echo", which is not JSON'), true);
  const [unknown] = await faultOf('answer(dest, "n7", {});');
  assertEquals(unknown.includes(': dest "n7", expected a client or one of n0, lin-kv'), true);
  const [other] = await faultOf('answer("n7", src, {});');
  assertEquals(other.includes(': src "n7", expected a client or one of n0'), true);
  const [wrong] = await faultOf('answer(dest, src, { type: "echo_ok", in_reply_to });');
  assertEquals(wrong.endsWith("echo is missing"), true);
  const refusal = 'answer(dest, src, { type: "error", code: 10, in_reply_to });';
  const [refused] = await faultOf(refusal, { workload: "broadcast" });
  assertEquals(refused.endsWith("expected topology_ok"), true);
});

Deno.test("a node that does not end its line is reported with what it printed", async () => {
  const program = `
    process.stdin.on("data", (line) => {
      const { src, dest, body: { type, msg_id: in_reply_to } } = JSON.parse(line);
      const body = { type: "init_ok", in_reply_to };
      if (type === "init") process.stdout.write(JSON.stringify({ src: dest, dest: src, body }) + "\\n{}");
    });`;
  await using cluster = await NodeCluster.start({
    ...{ command: "node", args: ["-e", program], nodeCount: 1, random: seededRandom(1n), loss: 0 },
    ...{ latency: { meanMs: 0, distribution: "constant" }, onLog: () => {} },
    signal: new AbortController().signal,
  });
  await cluster.prepare("n0", { type: "topology" }, 1);
  const why = 'n0 has not answered topology within 0.001 s: it printed "{}" without a line feed';
  assertEquals(cluster.signal.reason.message, why);
});

Deno.test("a script that names no interpreter is refused, as the shell would misread it", async () => {
  using workspace = new Workspace();
  const script = join(workspace.path, "node.py");
  await Deno.writeTextFile(script, "import json\n", { mode: 0o755 });
  const { code, stderr } = await ovid(["maelstrom", "-w", "echo", "--bin", script]);
  assertEquals([code, /its first line must name its interpreter/.test(stderr)], [2, true]);
});

Deno.test("a run ends at once when it is stopped, also while clients wait for an answer", async () => {
  const stop = new AbortController();
  const onLog = () => stop.abort(new Error("stopped"));
  const silent = `
    require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body } = JSON.parse(line);
      if (body.type === "echo") return console.error("asked");
      const answer = { type: "init_ok", in_reply_to: body.msg_id };
      console.log(JSON.stringify({ src: dest, dest: src, body: answer }));
    });`;
  const options = { args: ["-e", silent], timeLimitMs: 1e9, signal: stop.signal, onLog };
  await assertRejects(() => runNodes("echo", options), Error, "stopped");
});

Deno.test("a node may write lines of 10 MB, and a long log", async () => {
  const program = `
    require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body } = JSON.parse(line);
      const answer = { ...body, type: body.type + "_ok", in_reply_to: body.msg_id, pad: "x".repeat(1e7) };
      console.error(answer.pad);
      console.log(JSON.stringify({ src: dest, dest: src, body: answer }));
    });`;
  const options = { nodeCount: 1, partitionMs: undefined, rate: 10, args: ["-e", program] };
  assertEquals((await runNodes("echo", options)).finding, undefined);
});

/** A node with children, one of which leaves its process group. Each of them keeps the file open for writing. */
const family =
  `exec 3>"$0"; sleep 1000 & command -v setsid >/dev/null && setsid sleep 1000 & exec node "$@"`;

/** Makes a named pipe. Reading it ends once no process can write to it. */
async function makePipe(workspace: Workspace): Promise<string> {
  const pipe = join(workspace.path, "pipe");
  await new Deno.Command("mkfifo", { args: [pipe] }).output();
  return pipe;
}

Deno.test("a run leaves no process of its nodes behind", async () => {
  using workspace = new Workspace();
  const pipe = await makePipe(workspace);
  const ended = Deno.readFile(pipe);
  const args = ["-c", family, pipe, nodeFile, "echo"];
  assertEquals((await runNodes("echo", { command: "sh", args })).finding, undefined);
  await ended;
});

Deno.test("nodes end with ovid maelstrom, even if it is killed", async () => {
  using workspace = new Workspace();
  const pipe = await makePipe(workspace);
  const { command, args } = ovidCommand([
    "maelstrom",
    "-w",
    "echo",
    "--bin",
    "sh",
    "--time-limit",
    "1000",
  ]);
  const program = new Deno.Command(command, {
    args: [...args, "--", "-c", family, pipe, nodeFile, "echo"],
  }).spawn();
  using nodes = await Deno.open(pipe); // Once the first of them runs.
  program.kill("SIGKILL");
  await program.status;
  assertEquals(await nodes.read(new Uint8Array(1)), null);
});
