// The metrics of real boxes in this process, as Prometheus would read them.

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../../agents/group/client/client.ts";
import { asNew } from "../../../agents/new_group.ts";
import { withParts } from "../../../agents/replicated/definitions.ts";
import { AgentClient } from "../../../client/agent_client.ts";
import { parseGrid } from "../../../core/config/parse.ts";
import { NonRetryableError } from "../../../core/contract/activity.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { defineWorkflow } from "../../../core/workflow/define.ts";
import { virtualTimeTest } from "../../../tests/rigs/clock.ts";
import { MemoryNetwork } from "../../../transport/memory.ts";
import { Box } from "../../box.ts";
import { startLoneBox } from "../../../tests/rigs/lone_box.ts";
import { silent } from "../logger.ts";
import { AgentCounts } from "./agent_counts.ts";
import { catalog } from "./catalog.ts";
import { RequestTimer } from "./open_requests.ts";
import { formatMetrics, prometheusName } from "./prometheus.ts";

const note = defineAgent({
  type: "note",
  keyedBy: "key",
  protocol: {
    put: z.object({ key: z.string(), text: z.string() }),
    get: z.object({ key: z.string() }),
    done: z.object({}),
  },
  requests: { put: "done" },
  queries: { get: "done" },
  durable: z.object({ text: z.string().default("") }),
  on: {
    put(_, { text }, ctx) {
      if (text === "") throw new Error("no text");
      ctx.update({ text });
      ctx.answer({ type: "done" });
    },
    get: (_, __, ctx) => ctx.answer({ type: "done" }),
  },
});

const job = defineWorkflow({
  type: "job",
  input: z.boolean(),
  output: z.null(),
  *run(flow, hasBug) {
    if (hasBug) throw new TypeError("a bug");
    yield* flow.sleep(3_600_000);
    return null;
  },
});

const sale = defineWorkflow({
  type: "sale",
  input: z.object({ ms: z.int(), fails: z.boolean() }),
  output: z.null(),
  retentionMs: 20_000,
  *run(flow, { ms, fails }) {
    if (ms > 0) yield* flow.sleep(ms);
    if (fails) throw new NonRetryableError("sold out");
    return null;
  },
});

const addresses = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const placements = {
  box: { box: addresses[0] },
  boxes: { boxes: addresses },
  shard: { boxes: addresses, shard: { by: "key", into: 2 } },
};

async function start(clock, entry) {
  const { grid } = parseGrid(JSON.stringify({ agents: { it: entry } }), "grid.json");
  const types = new Map([note, job, sale, vrClient].map((each) => [each.type, each]));
  const definitions = withParts(types, grid);
  const transport = new MemoryNetwork();
  const boxes = await Promise.all(
    grid.boxes.map((box) =>
      Box.start({ box, grid: asNew(grid, definitions), definitions, transport, clock })
    ),
  );
  const client = new AgentClient({
    agent: "it",
    boxes: grid.boxes,
    transport,
    clock,
    deadlineMs: 60_000,
  });
  await clock.sleep(1000);
  const lines = () =>
    boxes.flatMap((box) =>
      formatMetrics({ status: box.status(), meter: box.host.meter }).split("\n")
    );
  return {
    boxes,
    ask: (message) => client.ask(message).catch(() => {}),
    /** The sum over all boxes of the series that have these labels. */
    sum(name, labels = "") {
      const found = lines().filter((line) =>
        line.startsWith(`ovid_${name}{`) && line.includes(labels)
      );
      assert(found.length > 0, `there is ${name} with ${labels}`);
      return found.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
    },
    throwing: () => boxes.flatMap((box) => box.status().requests.flatMap((each) => each.throwing)),
    [Symbol.asyncDispose]: () => Promise.all([client.close(), ...boxes.map((box) => box.close())]),
  };
}

for (const [name, placement] of Object.entries(placements)) {
  virtualTimeTest(`each request counts once, by its outcome, with ${name}`, async (clock) => {
    await using grid = await start(clock, { type: "note", ...placement });
    const puts = () =>
      ["ok", "error", "rejected"].map((outcome) =>
        grid.sum("requests_total", `agent="it",type="put",outcome="${outcome}"`)
      );
    assertEquals(puts(), [0, 0, 0]);
    for (const key of "abcd") await grid.ask({ type: "put", key, text: "x" });
    for (let count = 0; count < 5; count++) {
      assertEquals(grid.throwing(), []);
      await grid.ask({ type: "put", key: "a", text: "" });
      await grid.ask({ type: "get", key: "a" });
    }
    await grid.ask({ type: "put", key: "a", text: 1 });
    assertEquals(puts(), [4, 5, 1]);
    assertEquals(grid.throwing(), ["put"]);
    assertEquals(grid.sum("handler_errors_total"), 5);
    assertEquals(grid.sum("entities"), 4);
    assertEquals(grid.sum("request_duration_seconds_bucket", 'le="+Inf"'), 15);
    assertEquals(grid.sum("request_wait_seconds_count"), 15);
    await grid.ask({ type: "put", key: "a", text: "x" });
    assertEquals(grid.throwing(), []);
  });

  virtualTimeTest(
    `a stuck run counts, and a sleeping one does not, with ${name}`,
    async (clock) => {
      await using grid = await start(clock, { type: "job", ...placement });
      for (const key of "abc") await grid.ask({ type: "start", key, input: key !== "a" });
      await clock.sleep(1500);
      assertEquals([grid.sum("runs_stuck"), grid.sum("work_pending", "alarm")], [2, 3]);
    },
  );

  virtualTimeTest(
    `runs count by status, and ended ones are not pending, with ${name}`,
    async (clock) => {
      await using grid = await start(clock, { type: "sale", ...placement });
      const figures = () => [
        ...["running", "done", "failed", "cancelled"].map((status) => grid.sum("runs", status)),
        grid.sum("work_pending"),
      ];
      assertEquals(grid.sum("runs_failed_total"), 0);
      for (const key of "abcdefg") {
        await grid.ask({
          type: "start",
          key,
          input: { ms: key < "d" ? 3_600_000 : 0, fails: key > "d" },
        });
      }
      assertEquals(figures(), [3, 1, 3, 0, 3]);
      await clock.sleep(5000);
      await grid.ask({ type: "cancel", key: "a" });
      assertEquals([figures(), grid.sum("runs_failed_total")], [[2, 1, 3, 1, 2], 3]);
      const leader = grid.boxes.findIndex((box) => box.status().replicas?.[0]?.leading);
      if (leader >= 0) await grid.boxes.splice(leader, 1)[0].close();
      await clock.sleep(5000);
      assertEquals(figures(), [2, 1, 3, 1, 2]);
      await clock.sleep(20_000);
      assertEquals(figures(), [2, 0, 0, 0, 2]);
    },
  );
}

for (const consensus of ["vr", "paxos"]) {
  virtualTimeTest(
    `a lost leader shows as an election and a missing replica, with ${consensus}`,
    async (clock) => {
      await using grid = await start(clock, { type: "note", boxes: addresses, consensus });
      const figures = () =>
        ["elections_total", "group_replicas", "group_replicas_up", "group_lag_operations"]
          .map((name) => grid.sum(name, 'agent="it",group="it"'));
      await grid.ask({ type: "put", key: "a", text: "x" });
      await clock.sleep(3000);
      assertEquals(figures(), [1, 3, 3, 0]);
      const leader = grid.boxes.findIndex((box) => box.status().replicas[0].leading);
      await grid.boxes.splice(leader, 1)[0].close();
      assertEquals(grid.sum("elections_total"), 0);
      await clock.sleep(4000);
      assertEquals(figures(), [1, 3, 2, 0]);
    },
  );
}

Deno.test("a request is timed from its first copy, and an invented type adds no label", () => {
  let now = 0;
  const counts = new AgentCounts("it", undefined);
  counts.follow(note);
  const open = new RequestTimer(counts, { now: () => now });
  const request = (number) => ({ type: `invented${number}`, "ovid.request": [number, 0, 0] });
  for (const number of [1, 2, 1]) {
    open.arrived("kim", request(number));
    now += 10;
  }
  open.begun("kim", request(1));
  now += 5;
  open.answered("kim", { type: "ovid.failed", code: "overloaded", "ovid.answer": 2 });
  for (const caller of ["lee", "kim", "kim"]) {
    open.answered(caller, { type: "done", "ovid.answer": 1 });
  }
  assertEquals([...counts.types.keys()], ["put", "get", "other"]);
  assertEquals([counts.wait.sumMs, counts.duration.sumMs], [30, 35]);
  const { ok, overloaded } = counts.status(now).outcomes;
  assertEquals([ok, overloaded], [1, 1]);
});

Deno.test("the status forgets errors after a minute", () => {
  const counts = new AgentCounts("it", undefined);
  counts.follow(note);
  for (const now of [0, 0, 0, 30_000, 30_000]) {
    counts.addError(now);
    counts.ofType("put").add("error", now);
  }
  const seen = [59_000, 61_000, 91_000].map((now) => counts.status(now));
  assertEquals(seen.map(({ errors, throwing }) => [errors, ...throwing]), [[5, "put"], [2, "put"], [
    0,
  ]]);
});

Deno.test("a box serves its metrics at a port, and does not start if that is taken", async () => {
  let address;
  const log = { ...silent, info: (line) => address ??= /metrics.listening (\S+)/.exec(line)?.[1] };
  const box = await startLoneBox({ agents: { it: note }, metrics: "127.0.0.1:0", log });
  try {
    const read = async (path, method) => {
      const response = await fetch(`http://${address}${path}`, { method });
      return `${response.status} ${await response.text()}`;
    };
    assertStringIncludes(await read("/metrics", "GET"), "200 # HELP ovid_requests_total");
    const refusal = "This port serves only GET /metrics, /live, /ready\n";
    assertEquals(await read("/", "GET"), `404 ${refusal}`);
    assertEquals(await read("/metrics", "POST"), `405 ${refusal}`);
    assertEquals(await read("/live", "GET"), "200 live\n");
    await assertRejects(
      () => startLoneBox({ agents: { it: note }, metrics: address }),
      Error,
      "is in use",
    );
  } finally {
    await box.close();
  }
});

Deno.test("docs/reference/metrics.md names all metrics, and no others", () => {
  const manual = Deno.readTextFileSync(
    new URL("../../../docs/reference/metrics.md", import.meta.url),
  );
  assertEquals(new Set(manual.match(/\bovid_\w+/g)), new Set(catalog.map(prometheusName)));
});

virtualTimeTest(
  "malformed mail in a proxy's form is not counted, and harms no box",
  async (clock) => {
    await using grid = await start(clock, { type: "note", ...placements.box });
    const guest = grid.boxes[0].addGuest("guest", () => {});
    const unprintable = { toString: 0 };
    const tagged = (type) => ({ type, "ovid.request": [1, 0, 0, { shard: 0 }] });
    guest.send("it", { type: "ovid.mail", from: "a", message: tagged(unprintable) });
    guest.send("it", { type: "ovid.mail", from: unprintable, message: tagged("put") });
    const message = { type: "done", "ovid.answer": 1, "ovid.shard": unprintable };
    grid.boxes[0].host.meter.released({ from: "it", to: "a", message });
    await grid.ask({ type: "put", key: "a", text: "x" });
    assertEquals([grid.sum("requests_total"), grid.sum("request_wait_seconds_count")], [1, 1]);
  },
);
