// Which answers count for a verdict: the first final read, each echo, and a cas that must be refused.

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { MaelstromRunOptions } from "../../master/maelstrom/run.ts";
import { runNodes } from "./support.ts";

/** Runs one node. `code` defines `answer(body)`, which returns the fields of a reply, or an error's code. */
function runNode(workload: string, code: string, options: Partial<MaelstromRunOptions> = {}) {
  const program = `
    ${code}
    const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));
    require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body } = JSON.parse(line);
      if (body.in_reply_to) return;
      const found = /init|topology/.test(body.type) ? {} : answer(body, src, dest);
      const reply = typeof found === "number" ? { type: "error", code: found } : found;
      send(dest, src, { type: body.type + "_ok", in_reply_to: body.msg_id, ...reply });
    });`;
  const one = { nodeCount: 1, clientCount: 1, partitionMs: undefined, recoveryMs: 300 };
  // The history is full long before the time is up, so each run has the same requests.
  const size = { callsMax: 60, timeLimitMs: 600_000 };
  return runNodes(workload, { args: ["-e", program], ...one, ...size, ...options });
}

/** Defines `finalNumber()`, which counts the final reads: they come from clients that have joined later. */
const finals = (clientCount = 1) => `
  const clients = new Set();
  let finals = 0;
  const finalNumber = (client) => {
    if (clients.size < ${clientCount}) clients.add(client);
    return clients.has(client) ? 0 : ++finals;
  };`;

/** A node that keeps what is added. `final` may return another answer for the final read number `n`. */
const keeper = (workload: string, final: string, clientCount = 1) => `
  ${finals(clientCount)}
  const all = [];
  const shown = (all) => (${
  workload.endsWith("counter")
    ? "{ value: all.reduce((a, b) => a + b, 0) }"
    : "{ value: all, messages: all }"
});
  const stale = () => shown(all.slice(0, all.findLastIndex((each) => each !== 0)));
  function answer(body, client) {
    const n = finalNumber(client);
    if (body.type !== "read") return all.push(body.delta ?? body.element ?? body.message), {};
    ${final}
    return shown(all);
  }`;

for (const workload of ["broadcast", "g-set", "g-counter", "pn-counter"]) {
  Deno.test(`${workload}: a stale first final read fails, though the next would be right`, async () => {
    const { finding } = await runNode(workload, keeper(workload, "if (n === 1) return stale();"));
    assertMatch(finding?.lines[0] ?? "", /^n0 (never got \d+ of|has the sum -?\d+, expected)/);
  });
}

Deno.test("each client makes a final read, and all count", async () => {
  const code = keeper("g-counter", "if (n === 2) return stale();", 3);
  const { finding } = await runNode("g-counter", code, { clientCount: 3 });
  assertMatch(finding?.lines[0] ?? "", /^n0 has the sum/);
});

Deno.test("a refused final read is repeated, and counts against the availability", async () => {
  const code = keeper("g-set", "if (n === 1) return 11;");
  const [lenient, total, never] = await Promise.all([
    runNode("g-set", code, { recoveryMs: 3000 }),
    runNode("g-set", code, { recoveryMs: 3000, availability: 1 }),
    runNode("g-set", keeper("g-set", "if (n > 0) return 11;")),
  ]);
  assertEquals(lenient.finding, undefined);
  assertMatch(total.finding?.lines[0] ?? "", /^1 of \d+ requests have not succeeded/);
  assertEquals(never.finding?.lines[0], "No read has succeeded at n0 since the last fault");
});

Deno.test("a stale final read ends the run, though another node has not answered", async () => {
  const code = `
    ${finals()}
    function answer({ type }, client, node) {
      const n = finalNumber(client);
      if (type === "add") return {};
      return node === "n1" && n === 1 ? 11 : { value: 0 };
    }`;
  const options = { nodeCount: 2, clientCount: 2, recoveryMs: 2000 };
  const { finding, operations, calls } = await runNode("g-counter", code, options);
  assertMatch(finding?.lines[0] ?? "", /^n0 has the sum 0/);
  assertEquals(operations - calls.length, 2);
});

Deno.test("the final reads wait for the whole recovery, whose messages count for 10 s", async () => {
  // The node sends nothing until it has been left alone for 11 s, and catches up only then.
  const final = `
    if (n > 0 && !hasCaughtUp) return stale();
    clearTimeout(timer);
    timer = setTimeout(() => {
      hasCaughtUp = true;
      send("n0", "lin-tso", { type: "ts", msg_id: 1 });
    }, 11_000);`;
  const code = `let timer, hasCaughtUp; ${keeper("g-set", final)}`;
  const { finding, messages } = await runNode("g-set", code, { recoveryMs: 14_000 });
  assertEquals([finding, messages], [undefined, 0]);
});

Deno.test("kafka: the final polls go on until they have returned every message", async () => {
  const code = `
    ${finals()}
    const logs = {};
    function answer({ type, key, msg, offsets }, client) {
      const n = finalNumber(client);
      if (type === "send") return { offset: (logs[key] ??= []).push(msg) - 1 };
      if (type !== "poll") return { offsets: {} };
      const read = ([key, from]) => [key, (logs[key] ?? []).map((msg, at) => [at, msg]).slice(from)];
      return { msgs: n > 0 && n < 3 ? {} : Object.fromEntries(Object.entries(offsets).map(read)) };
    }`;
  assertEquals((await runNode("kafka", code, { recoveryMs: 3000 })).finding, undefined);
});

Deno.test("echo: each request must succeed, unless nodes are killed or paused", async () => {
  const code = "let n = 0; const answer = ({ echo }) => ++n === 2 ? 11 : { echo };";
  const { finding } = await runNode("echo", code);
  assertMatch(finding?.lines[0] ?? "", /^1 of \d+ requests have not succeeded/);
  const paused = await runNode("echo", code, { pauseMs: 100, timeLimitMs: 600, callsMax: 1e5 });
  assert(paused.pauses > 0);
  assertEquals(paused.finding, undefined);
});

Deno.test("lin-kv: one client finds a cas that ignores its condition, or creates a key", async () => {
  const store = (missing: string, differs: string) => `
    const values = new Map();
    function answer({ type, key, value, from, to }) {
      if (type === "read") return values.has(key) ? { value: values.get(key) } : 20;
      if (type === "cas" && !values.has(key) && ${missing}) return 20;
      if (type === "cas" && values.has(key) && values.get(key) !== from && ${differs}) return 22;
      return values.set(key, value ?? to), {};
    }`;
  const options = { callsMax: 4000, rate: 100_000 };
  const [right, creates, ignores] = await Promise.all([
    // A cas that must be refused does not count against the availability.
    runNode("lin-kv", store("true", "true"), { ...options, availability: 0.97 }),
    runNode("lin-kv", store("false", "true"), options),
    runNode("lin-kv", store("true", "false"), options),
  ]);
  assertEquals(right.finding, undefined);
  assertEquals([creates.finding?.kind, ignores.finding?.kind], ["safety", "safety"]);
});
