// Follows traces through a real grid. Each entity's key is the id of the trace that its activities must send.

import { assert, assertEquals } from "@std/assert";
import { eventually } from "../../../eventually.ts";
import { attribute, Collector, exportingTo, type Span } from "../collector.ts";
import { freePorts, Running, Workspace } from "../../shared/support.ts";

const waitMs = 30_000;
const callerSpan = "c".repeat(16);

function gridOf(boxes: string[], port: number): object {
  const [box] = boxes;
  const order = {
    type: "./order.ts",
    activities: "./activities.ts",
    routes: { next: ["sharded"] },
  };
  // A failover on a busy machine would end traces.
  const group = { boxes, electionTimeoutMs: 3000 };
  const agents = {
    single: { ...order, box },
    inBox: { ...order, box, activitiesInBox: true },
    replicated: { ...order, ...group },
    sharded: { ...order, ...group, shard: { by: "key", into: 2 } },
    flow: { ...order, type: "./flow.ts", ...group },
  };
  const attrs = { port, expose: Object.keys(agents), timeoutMs: waitMs };
  return { agents: { ...agents, web: { type: "gateway", box, attrs } } };
}

Deno.test("one trace goes from a caller to the fetch of an activity", async (t) => {
  await using collector = new Collector();
  const calls: { key: string; step: string; traceId: string; spanId: string; flags: string }[] = [];
  await using bank = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    const [, key, step] = new URL(request.url).pathname.split("/");
    const [, traceId, spanId, flags] = request.headers.get("traceparent")?.split("-") ?? [];
    calls.push({ key, step, traceId, spanId, flags });
    return new Response();
  });
  using workspace = new Workspace().copyAsIs("tests", "e2e", "operations", "tracing", "project");
  const [port, ...ports] = freePorts(4);
  const boxes = ports.map((each) => `127.0.0.1:${each}`);
  Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify(gridOf(boxes, port)));
  const env = {
    ...exportingTo(collector.endpoint, waitMs),
    OTEL_BSP_SCHEDULE_DELAY: "250",
    OTEL_BSP_MAX_QUEUE_SIZE: "100000",
    OVID_TRACE_KEYS: "true",
    BANK: `http://127.0.0.1:${bank.addr.port}`,
    BANK_TOKEN: "hidden-token-1234",
    BOX: boxes[0],
  };
  await using stack = new AsyncDisposableStack();
  const start = async (...flags: string[]) => {
    const running = boxes.map((box) =>
      stack.use(new Running(["box", workspace.file("grid.json"), box, ...flags], { env }))
    );
    await Promise.all(running.map((box) => box.up()));
    await eventually(
      "the gateway",
      () => (running[0].stdout + running[0].stderr).includes(`:${port}`),
      waitMs,
    );
    return running;
  };
  const running = await start("--new");

  let count = 0;
  const newKey = () => `${++count}`.padStart(32, "a");
  const post = async (path: string, key: string, traceparent = `00-${key}-${callerSpan}-01`) => {
    const response = await fetch(`http://127.0.0.1:${port}/${path}`, {
      method: "POST",
      headers: { "content-type": "application/json", traceparent },
      body: JSON.stringify({ key, ...path === "flow/start" && { input: key } }),
    });
    assertEquals(response.status, 200, await response.text());
  };
  const callsOf = (key: string) => calls.filter((call) => call.key === key);
  const tracesOf = (key: string) => [...new Set(callsOf(key).map(({ traceId }) => traceId))];
  const stepsOf = (key: string) => [...new Set(callsOf(key).map(({ step }) => step))];
  const spansOf = (key: string) => collector.traces.get(key) ?? [];
  const wayTo = (spans: Span[], id: string | undefined): Span[] => {
    const span = spans.find(({ spanId }) => spanId === id);
    return span === undefined ? [] : [...wayTo(spans, span.parentSpanId), span];
  };
  /** Waits until the parents of each fetch lead to the caller. Returns the spans that lead to the first. */
  const connected = async (key: string) => {
    assertEquals(tracesOf(key), [key]);
    const ways = () => callsOf(key).map(({ spanId }) => wayTo(spansOf(key), spanId));
    await eventually(
      `the spans of ${key}`,
      () => ways().every(([first]) => first?.parentSpanId === callerSpan),
      waitMs,
    );
    return ways()[0];
  };

  // Sent first, so that all later spans have been exported when its own are found to be missing.
  const unsampled = newKey();
  await post("sharded/pay", unsampled, `00-${unsampled}-${callerSpan}-00`);

  for (const agent of ["single", "inBox", "replicated", "sharded"]) {
    await t.step(
      `concurrent requests to ${agent} keep their traces, also over retries`,
      async () => {
        const keys = Array.from({ length: 12 }, newKey);
        await Promise.all(keys.map((key) => post(`${agent}/pay`, key)));
        for (const key of keys) {
          const way = await connected(key);
          const proxy = agent === "replicated" || agent === "sharded" ? ["pay"] : [];
          assertEquals(way.map(({ name }) => name), [
            "POST",
            ...proxy,
            "pay",
            "activity call",
            "GET",
          ]);
          assertEquals(way.slice(-3, -1).map((span) => attribute(span, "ovid.key")), [key, key]);
          assertEquals(callsOf(key).map(({ step }) => step), ["first", "first", "second"]);
          await eventually(
            "the span of the answer",
            () =>
              spansOf(key).some((span) =>
                span.name === "paid" && attribute(span, "ovid.to") === "web"
              ),
            waitMs,
          );
          assert(
            !spansOf(key).some(({ name }) =>
              /^(prepare|step|ovid\.(mail|hand|receipt))$/.test(name)
            ),
          );
        }
      },
    );
  }

  await t.step("a trace follows ctx.ask and its answer", async () => {
    await Promise.all(
      Array.from({ length: 8 }, newKey).map(async (key) => {
        await post("replicated/forward", key);
        await connected(key);
        assertEquals(stepsOf(key), ["first", "second", "answered"]);
      }),
    );
  });

  const startRun = async (key: string) => {
    await post("flow/start", key);
    await eventually(
      "its first step",
      () => spansOf(key).some(({ name }) => name === "activity call"),
      waitMs,
    );
  };
  const finishRun = async (key: string) => {
    await post("flow/go", key, `00-${newKey()}-${callerSpan}-01`);
    await post("flow/result", key, "");
  };
  const interrupted = newKey();
  await startRun(interrupted);

  await t.step(
    "all steps of a run, and an activity's client, are in the trace of its start",
    async () => {
      await Promise.all(
        Array.from({ length: 4 }, newKey).map(async (key) => {
          await startRun(key);
          await finishRun(key);
          await connected(key);
          assertEquals(
            callsOf(key).map(({ step }) => step).join(" "),
            "slept first first second client first first second",
          );
        }),
      );
    },
  );

  await t.step("an invalid header begins a new trace", async () => {
    const key = newKey();
    await post("single/pay", key, `ff-${key}-${callerSpan}-01`);
    assertEquals(tracesOf(key).map((id) => [id.length, id === key]), [[32, false]]);
  });

  await t.step("a trace that is not sampled is passed on, and not exported", () => {
    assertEquals(tracesOf(unsampled), [unsampled]);
    assertEquals(new Set(callsOf(unsampled).map(({ flags }) => flags)), new Set(["00"]));
    assertEquals(spansOf(unsampled), []);
  });

  await t.step("spans have URLs and errors without their secrets", () => {
    const text = JSON.stringify(collector.spans);
    assertEquals(/.{0,100}hidden-.{0,20}/.exec(text)?.[0], undefined);
    assert(text.includes("[BANK_TOKEN]?signature=***") && text.includes("Cannot reach"));
  });

  await t.step("after a restart, the rest of a run is in one new trace", async () => {
    for (const box of running) box.kill("SIGKILL");
    await Promise.all(running.map((box) => box.end()));
    await start();
    await finishRun(interrupted);
    const [before, after, ...others] = tracesOf(interrupted);
    assertEquals([before, others], [interrupted, []]);
    await eventually(
      "its first span",
      () => spansOf(after).some(({ name }) => name === "workflow run"),
      waitMs,
    );
  });
});
