// `ovid trace` with real boxes.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { Box } from "../../../box/box.ts";
import { parseGrid } from "../../../core/config/parse.ts";
import { agentId } from "../../../core/id.ts";
import { builtIns } from "../../../agents/registry.ts";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const waitMs = 120_000;

Deno.test("ovid trace: shows the mail of all boxes, narrowed down by agent, type and text", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const grid = workspace.file("grid.json");
  await using box = new Running(["box", grid]);
  const tracers = [
    new Running(["trace", grid]),
    new Running(["trace", grid, "--json", "--agent", "300"]),
    new Running(["trace", grid, "--text", "needle", "--count", "1"]),
    new Running(["trace", grid, "--type", "nothing"]),
  ] as const;
  await using _all = tracers[0];
  await using _agent = tracers[1];
  await using _text = tracers[2];
  await using none = tracers[3];
  for (const tracer of tracers) {
    const up = () => tracer.stderr.split("traces 127.0.0.1:").length === 3;
    await eventually("both boxes are traced", up, waitMs);
  }
  await box.type("put needle 1\n");
  await eventually("the answer", () => box.stdout.includes("ok"), waitMs);
  const [all, agent, text] = tracers;
  const lines = () => all.stdout.split("\n").slice(0, -1);
  // From terminal to client to replica, and back. The terminal asks again if the answer takes long.
  const ends = () => new Set(lines().map((line) => / (\d+ -> \d+) /.exec(line)?.[1]));
  await eventually("four kinds of lines", () => ends().size === 4, waitMs);
  for (const line of lines()) {
    assertMatch(line, /^\d\d:\d\d:\d\d\.\d{3} {2}\d+ -> \d+ {2}\w+ {2}\{/);
  }
  assertEquals([...ends()].sort(), ["100 -> 200", "200 -> 100", "200 -> 300", "300 -> 200"]);
  const told = () => agent.stdout.split("\n").slice(0, -1).map((line) => JSON.parse(line));
  // A request that was repeated may come between the two.
  await eventually("an answer that follows from its request, in another box", () => {
    const asked = told().filter(({ to }) => to === "300").map(({ id }) => id);
    return told().some(({ from, cause }) => from === "300" && asked.includes(cause));
  }, waitMs);
  assert(told().every(({ from, to }) => [from, to].includes("300")), agent.stdout);
  assertEquals(typeof told()[0].message, "object");
  assertEquals((await text.end()).code, 0);
  assertEquals(text.stderr.includes("the client closes"), false, text.stderr);
  assertStringIncludes(text.stdout, "needle");
  assertEquals(none.stdout, "");
  const warning = "Unknown message type nothing, which no agent declares, expected one of";
  await eventually("the warning", () => none.stderr.includes(warning), waitMs);
  for (const endless of [agent, none]) {
    endless.kill("SIGTERM");
    assertEquals((await endless.end()).code, 143);
  }
});

Deno.test("ovid trace: waits for boxes that do not run yet", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const grid = workspace.file("grid.json");
  await using tracer = new Running(["trace", grid, "--count", "1"]);
  await eventually("it says so", () => tracer.stderr.includes("does not trace"), waitMs);
  await using box = new Running(["box", grid]);
  const up = () => tracer.stderr.split(": traces 127.0.0.1:").length === 3;
  await eventually("both boxes are traced", up, waitMs);
  await box.type("get a\n");
  assertEquals((await tracer.end()).code, 0);
});

Deno.test("ovid trace: an agent on several boxes has its own name and mail, and parts on request", async () => {
  using workspace = new Workspace().copy("examples", "survivor");
  const grid = workspace.file("grid.json");
  await using _box = new Running(["box", grid, "--new"]);
  await using own = new Running(["trace", grid]);
  await using named = new Running(["trace", grid, "--agent", "counter", "--count", "1"]);
  await using parts = new Running(["trace", grid, "--agent", "counter", "--parts"]);
  await using part = new Running(["trace", grid, "--agent", "counter/r2of3", "--count", "1"]);
  await using json = new Running(["trace", grid, "--json"]);
  for (const tracer of [own, named, parts, json]) {
    const up = () => tracer.stderr.split(": traces 127.0.0.1:").length === 4;
    await eventually("all boxes are traced", up, waitMs);
  }
  const message = '{"type":"add","amount":2}';
  const sent = await ovid(["send", grid, "counter", message, "--as", "ann", "--timeout", "60000"]);
  assertEquals(sent.stdout, 'add.done {"value":2}\n', sent.stderr);
  await eventually("the answer", () => own.stdout.includes('{"value":2}\n'), waitMs);
  // The client repeats its request if the answer takes long.
  assertEquals(
    new Set(own.stdout.split("\n").slice(0, -1).map((line) => line.slice(14))),
    new Set(['ann -> counter  add  {"amount":2}', 'counter -> ann  add.done  {"value":2}']),
  );
  assertEquals([(await named.end()).code, (await part.end()).code], [0, 0]);
  assertMatch(named.stdout, /ann -> counter {2}add/);
  assertMatch(part.stdout, /counter\/r2of3/);
  await eventually("heartbeats", () => /r\dof3 -> counter\/r/.test(parts.stdout), waitMs);
  await eventually("all mail as JSON", () => {
    const lines = json.stdout.split("\n").slice(0, -1).map((line) => JSON.parse(line));
    return lines.some(({ type, internal }) => type === "ovid.mail" && internal) &&
      lines.some(({ type, internal }) => type === "add" && internal === undefined);
  }, waitMs);
});

Deno.test("ovid trace: an unknown agent suggests the nearest, and a bad grid is one", async () => {
  const unknown = await ovid(["trace", "examples/gobby/grid.json", "--agent", "locks/s11"]);
  assertEquals(unknown.code, 2);
  assertStringIncludes(unknown.stderr, "Did you mean locks/s1");
  const bad = await ovid(["trace", "tests/conformance/goovid/configs/invalid2.json"]);
  assertEquals(bad.code, 3);
});

Deno.test("a tracer that does not read does not slow the box, and is told how much it has missed", async () => {
  const [port = 0] = freePorts(1);
  const { grid } = parseGrid(`{ "1": { "type": "dummy", "box": "127.0.0.1:${port}" } }`, "g.json");
  const [address] = grid?.boxes ?? [];
  assert(grid !== undefined && address !== undefined);
  const box = await Box.start({ box: address, grid, definitions: builtIns });
  try {
    assertEquals(box.host.observer, undefined);
    const connection = await Deno.connect({ hostname: "127.0.0.1", port });
    using _closing = { [Symbol.dispose]: () => connection.close() };
    const hello = 'hello {"client":"slow","trace":{}}\n';
    await connection.write(new TextEncoder().encode(hello));
    await eventually("it is traced", () => box.host.observer !== undefined, waitMs);
    const client = box.addGuest(agentId("me"), () => {});
    const { delivered } = box.host.counters;
    // Far more than the socket buffers of both ends hold.
    const rounds = 20_000;
    for (let round = 0; round < rounds; round++) {
      client.send(agentId("1"), { type: "ignored", filler: "x".repeat(1500) });
      if (round % 100 === 0) await box.settle();
    }
    await box.settle();
    assertEquals(box.host.counters.refused + box.host.counters.delivered - delivered, rounds);
    const { seen, missed } = await count(connection, rounds);
    assert(missed > 0, "nothing was missed");
    assertEquals(seen + missed, rounds);
  } finally {
    await box.close();
  }
});

/** Reads lines until all rounds are accounted for. */
async function count(
  connection: Deno.Conn,
  rounds: number,
): Promise<{ seen: number; missed: number }> {
  let [seen, missed, rest] = [0, 0, ""];
  const decoder = new TextDecoder();
  const bytes = new Uint8Array(1 << 16);
  while (seen + missed < rounds) {
    const length = await connection.read(bytes);
    if (length === null) break;
    const lines = (rest + decoder.decode(bytes.subarray(0, length), { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      const trace = /^mail \S+ slow (.*)$/.exec(line)?.[1];
      if (trace === undefined) continue;
      const { type, count = 0 } = JSON.parse(trace);
      if (type === "trace") seen++;
      else if (type === "trace_missed") missed += count;
    }
  }
  return { seen, missed };
}
