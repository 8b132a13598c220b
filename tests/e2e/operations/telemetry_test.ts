// OpenTelemetry of real boxes, received by a small collector.

import { assert, assertEquals } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { freePorts, Running, Workspace } from "../shared/support.ts";
import { attribute, Collector, exportingTo, type Point, type Span } from "./collector.ts";

const waitMs = 120_000;

/** The spans that led to the first answer at the terminal, each of which follows from the one before. */
function wayToAnswer(spans: readonly Span[]): Span[] {
  const byId = new Map(spans.map((span) => [span.spanId, span]));
  const wayTo = (span: Span | undefined): Span[] =>
    span === undefined ? [] : [...wayTo(byId.get(span.parentSpanId ?? "")), span];
  const answers = spans.filter((span) => attribute(span, "ovid.to") === "100").map(wayTo);
  return answers.sort((a, b) => a.length - b.length)[0] ?? [];
}

async function runGrid(grid: string, env: Record<string, string>, done: () => Promise<unknown>) {
  await using boxes = new Running(["box", grid], { env });
  await boxes.type("put a 1\nget a\n");
  await done();
  await boxes.endInput();
  const { code } = await boxes.end();
  return { code, stdout: boxes.stdout };
}

Deno.test("a box exports traces and metrics where OTEL_DENO says so", async () => {
  await using collector = new Collector();
  using workspace = new Workspace().copy("examples", "kvs");
  const env = { ...exportingTo(collector.endpoint, 200), OTEL_BSP_SCHEDULE_DELAY: "200" };
  const names = [
    ...["ovid.messages", "ovid.step.time", "ovid.journal.sync.time", "ovid.queue", "ovid.held"],
    ...["ovid.link.up", "ovid.link.queue", "ovid.step.duration", "ovid.journal.sync.duration"],
  ];
  const run = await runGrid(
    workspace.file("grid.json"),
    env,
    () =>
      eventually(
        "all metrics and spans",
        () =>
          names.every((name) => collector.points(name).length > 0) &&
          collector.boxes("ovid.messages").size === 2 &&
          collector.points("ovid.link.up").some(({ asInt, asDouble }) =>
            Number(asInt ?? asDouble) === 1
          ) &&
          ["step", "journal.sync"].every((name) =>
            collector.spans.some((span) => span.name === name)
          ) &&
          wayToAnswer(collector.spans).length === 4,
        waitMs,
      ),
  );
  assertEquals(run, { code: 0, stdout: "ok\n1\n" });
  const boxes = Array.from(collector.boxes("ovid.messages"), (box) => `ovid ${box}`);
  assertEquals([...collector.senders].sort(), boxes.sort());
  // From the terminal to the client, to the store in the other box, and back.
  const way = wayToAnswer(collector.spans);
  assertEquals(way.map((span) => `${attribute(span, "ovid.from")} ${attribute(span, "ovid.to")}`), [
    ...["100 200", "200 300", "300 200", "200 100"],
  ]);
  assertEquals(new Set(way.map((span) => attribute(span, "ovid.box"))).size, 2);
  assertEquals(new Set(way.map(({ traceId }) => traceId)).size, 1);
  const types = collector.points("ovid.messages").map((each) => attribute(each, "ovid.type"));
  assert(types.every((type) => type !== undefined));
  const steps = collector.spans.filter(({ name }) => name === "step");
  assert(steps.every(({ events = [] }) => events.length > 0));
  for (const { startTimeUnixNano, endTimeUnixNano } of collector.spans) {
    assert(BigInt(startTimeUnixNano) <= BigInt(endTimeUnixNano));
  }
  const unitOf = (name: string) => collector.metrics.find((each) => each.name === name)?.unit;
  for (const name of ["ovid.step", "ovid.journal.sync"]) {
    const [seconds = [], ms = []] = [".duration", ".time"].map((end) =>
      collector.points(name + end)
    );
    assertEquals([unitOf(`${name}.duration`), unitOf(`${name}.time`)], ["s", "ms"]);
    assertEquals(seconds[0]?.explicitBounds?.slice(0, 3), [0.00001, 0.000025, 0.00005]);
    assertEquals(ms[0]?.explicitBounds?.slice(0, 4), [0, 0.01, 0.025, 0.05]);
    const most = (points: Point[]) => Math.max(...points.map(({ sum = 0 }) => sum));
    assert(most(seconds) > 0 && most(seconds) < most(ms) / 10, name);
  }
  assertEquals(unitOf("ovid.messages"), "{message}");
});

Deno.test("a replica of ovid vr names itself to collectors as a box does", async () => {
  await using collector = new Collector();
  using workspace = new Workspace();
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  const env = { ...exportingTo(collector.endpoint, 200), OTEL_BSP_SCHEDULE_DELAY: "200" };
  const args = ["vr", "server", "--members", box, "--id", "0"];
  await using _server = new Running(args, { env, cwd: workspace.path });
  await eventually("its name", () => collector.named.has(`ovid ${box}`), waitMs);
});

Deno.test("a box exports nothing where nothing says so", async () => {
  await using collector = new Collector();
  using workspace = new Workspace().copy("examples", "kvs");
  const env = {
    OTEL_EXPORTER_OTLP_ENDPOINT: collector.endpoint,
    OTEL_METRIC_EXPORT_INTERVAL: "50",
  };
  const run = await runGrid(workspace.file("grid.json"), env, () => Promise.resolve());
  assertEquals(run.code, 0);
  assertEquals([collector.metrics, collector.spans], [[], []]);
});

Deno.test("a command ends with its code also while its metrics are collected", async () => {
  await using collector = new Collector();
  for (let run = 0; run < 20; run++) {
    const code = await exporting(collector.endpoint, ["check", "no_such_file.json"]);
    assertEquals(code, 3, `run ${run}`);
  }
});

Deno.test("a command ends with its code also where a collector is deaf", async () => {
  using deaf = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const code = await exporting(`http://127.0.0.1:${deaf.addr.port}`, [
    "check",
    "no_such_file.json",
  ]);
  assertEquals(code, 3);
});

/** The exit code of a command that exports to `endpoint`, with metrics collected all the time. */
async function exporting(endpoint: string, args: readonly string[]): Promise<number | undefined> {
  await using command = new Running(args, { env: exportingTo(endpoint, 20) });
  let code: number | undefined;
  command.end().then((status) => code = status.code);
  await eventually("its end", () => code !== undefined, waitMs);
  return code;
}
