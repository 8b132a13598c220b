import { assert, assertEquals, assertMatch } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import { type AgentId, agentId } from "../../core/id.ts";
import type { Proof } from "../../transport/identity.ts";
import { parseFrame } from "../../transport/wire.ts";
import { processSpace, traceBodyMax, traceQueueMax, tracersMax, Tracing } from "./tracing.ts";

const here = "127.0.0.1:40000";

/** A box's tracing, and what its tracers have received. */
function rig() {
  const sent: { to: string; message: AnyMessage }[] = [];
  const queued = new Map<AgentId, number>();
  let saw: ((envelope: Envelope) => string | void) | undefined;
  const states = new Map<AgentId, object>();
  const tracing = new Tracing({
    queued: (tracer) => queued.get(tracer) ?? 0,
    send: (to, message) => sent.push({ to, message }),
    date: () => 7,
    declared: () => ["ping", "put"],
    host: {
      get agents() {
        return [...states.keys()];
      },
      instanceOf: (agent) =>
        ({ status: "running", state: states.get(agent) ?? {}, definition: {} }) as never,
    },
    watch: (watcher) => saw = watcher,
  });
  return {
    tracing,
    sent,
    states,
    queued,
    watched: () => saw !== undefined,
    mail: (from: string, to: string, message: AnyMessage, trace?: string | void) =>
      saw?.({ from: agentId(from), to: agentId(to), message, ...trace && { trace } }),
    join: (name: string, trace?: unknown, states?: boolean, proof?: Proof) =>
      tracing.admit(agentId(name), {
        hello: JSON.parse(JSON.stringify({ client: name, trace, states })),
        remote: here,
        ...proof,
      }),
    got: (name: string) => sent.filter(({ to }) => to === name).map(({ message }) => message),
  };
}

Deno.test("Tracing: nothing is watched before the first tracer comes and after the last has left", () => {
  const { tracing, watched, join } = rig();
  assertEquals([join("guest"), watched()], [undefined, false]);
  join("a", {});
  join("b", {});
  assertEquals(watched(), true);
  tracing.remove(agentId("a"));
  tracing.remove(agentId("guest"));
  assertEquals(watched(), true);
  tracing.remove(agentId("b"));
  assertEquals(watched(), false);
});

Deno.test("Tracing: without parts, an event has its own type, and either type finds it", () => {
  const { tracing, mail, got } = rig();
  const filters = {
    all: {},
    own: { type: "said" },
    raw: { type: "ovid.event" },
    other: { type: "x" },
  };
  for (const [name, trace] of Object.entries(filters)) {
    tracing.admit(agentId(name), { hello: { trace, parts: false }, remote: here });
  }
  mail("1", "2", { type: "ovid.event", shard: 0, feed: "f", count: 1, event: { type: "said" } });
  const types = Object.keys(filters).map((name) => got(name).map(({ mail }) => mail));
  assertEquals(types, [["said"], ["said"], ["ovid.event"], []]);
});

Deno.test("Tracing: tells each tracer the mail that fits its filter", () => {
  const { join, mail, got } = rig();
  join("all", {});
  join("agent", { agent: "1" });
  join("type", { type: "put" });
  join("text", { text: '"key":"a"', agent: "2" });
  mail("1", "2", { type: "put", key: "a" });
  mail("2", "1", { type: "done" });
  mail("2", "3", { type: "get", key: "a" });
  mail("3", "4", { type: "put", key: "b" });
  const types = (name: string) => got(name).map(({ mail }) => mail);
  assertEquals(types("all"), ["put", "done", "get", "put"]);
  assertEquals(types("agent"), ["put", "done"]);
  assertEquals(types("type"), ["put", "put"]);
  assertEquals(types("text"), ["put", "get"]);
  const [{ id, ...first } = { id: "" }] = got("all");
  assertEquals(first, {
    type: "trace",
    ...{ at: 7, from: "1", to: "2", mail: "put", cut: false, cause: undefined },
    body: '{"type":"put","key":"a"}',
  });
  assertMatch(String(id), /^[0-9a-f]{16}$/);
});

Deno.test("Tracing: a message names the one whose handler has sent it, and its trace fits on the wire", () => {
  const { join, mail, got } = rig();
  join("a", {});
  const asked = mail("1", "2", { type: "ask" });
  const passed = mail("2", "3", { type: "pass" }, asked);
  mail("3", "2", { type: "answer" }, passed);
  const [ask, pass, answer] = got("a");
  assertEquals([pass?.["cause"], answer?.["cause"]], [ask?.["id"], pass?.["id"]]);
  assertEquals(parseFrame(`trace ${passed}`, "grid"), { kind: "trace", trace: `${passed}` });
});

Deno.test("Tracing: cuts a long body, and says so", () => {
  const { join, mail, got } = rig();
  join("a", { text: "end" });
  mail("1", "2", { type: "put", text: `${"x".repeat(traceBodyMax)}end` });
  const [told] = got("a");
  assertEquals([String(told?.["body"]).length, told?.["cut"]], [traceBodyMax, true]);
});

Deno.test("Tracing: a tracer that does not read misses mail, and is told how much before the next", () => {
  const { tracing, join, mail, got, queued } = rig();
  join("slow", {});
  join("fast", {});
  queued.set(agentId("slow"), traceQueueMax + 1);
  for (let round = 0; round < 3; round++) mail("1", "2", { type: "put" });
  tracing.tick();
  assertEquals([got("slow").length, got("fast").length], [0, 3]);
  queued.set(agentId("slow"), traceQueueMax);
  mail("1", "2", { type: "get" });
  assertEquals(got("slow").map(({ type, count, mail }) => [type, count ?? mail]), [
    ["trace_missed", 3],
    ["trace", "get"],
  ]);
  queued.set(agentId("slow"), traceQueueMax + 1);
  mail("1", "2", { type: "put" });
  queued.set(agentId("slow"), 0);
  tracing.tick();
  tracing.tick();
  assertEquals(got("slow").slice(2), [{ type: "trace_missed", count: 1 }]);
});

Deno.test("Tracing: tells those who want states what has changed, in outline, and waits for no slow one", () => {
  const { tracing, join, got, queued, states } = rig();
  const entries = Array.from(
    { length: 100_000 },
    (_, index): [string, number] => [`k${index}`, index],
  );
  const state = { view: 1, log: Array.from(entries, ([key]) => key), table: new Map(entries) };
  states.set(agentId("1"), state);
  join("mail", {});
  join("slow", {}, true);
  join("fast", {}, true);
  queued.set(agentId("slow"), traceQueueMax + 1);
  tracing.tick();
  tracing.tick();
  assertEquals(got("mail"), []);
  assertEquals(got("slow"), []);
  const [box, first, ...more] = got("fast");
  assertEquals(box, { type: "trace_box", process: Deno.pid, space: processSpace() });
  const shown = JSON.parse(String(first?.["state"]));
  assertEquals([shown.view, shown.log.at(-1), shown.table.k0], [1, "k99999", 0]);
  assert(String(first?.["state"]).length < 2000);
  assertEquals(more, []);
  queued.clear();
  tracing.tick();
  assertEquals(got("slow"), [box, first]);
  state.view = 2;
  tracing.tick();
  for (const name of ["slow", "fast"]) {
    assertEquals(JSON.parse(String(got(name).at(-1)?.["state"])).view, 2, name);
  }
});

Deno.test("Tracing: turns away wrong filters, programs from elsewhere, and one too many", () => {
  const { tracing, join, watched } = rig();
  for (const trace of [5, [], { agnet: "1" }, { agent: 1 }, null]) {
    assertEquals(join("a", trace), "its trace is no filter", JSON.stringify(trace));
  }
  for (const remote of ["10.0.0.7:5000", "[2001:db8::1]:5000", "elsewhere", ""]) {
    const fault = tracing.admit(agentId("b"), { hello: { trace: {} }, remote });
    assertEquals(fault, "it is on another machine", remote);
  }
  const stranger = join("b", {}, false, { trusted: false });
  assertEquals(stranger, "it does not know the secret of this grid");
  assertEquals(watched(), false);
  const identity = { role: "read", name: "viewer" } as const;
  const far = { hello: { trace: {} }, remote: "10.0.0.7:5000", identity };
  assertEquals(tracing.admit(agentId("far"), far), undefined);
  tracing.remove(agentId("far"));
  const own = Deno.networkInterfaces().map(({ address, family }) =>
    family === "IPv6" ? `[${address}]:5` : `${address}:5`
  );
  const here = new Set(["127.8.0.1:5", "[::1]:5", "[::ffff:127.0.0.1]:5", ...own.slice(0, 8)]);
  for (const remote of here) {
    assertEquals(tracing.admit(agentId(remote), { hello: { trace: {} }, remote }), undefined);
  }
  for (let index = here.size; index < tracersMax; index++) {
    assertEquals(join(`c${index}`, {}), undefined);
  }
  assert(join("late", {})?.includes("too many"));
});

Deno.test("Tracing: a tracer is told once that nothing declares its type", () => {
  const { tracing, join, got } = rig();
  for (const type of ["ping", "text", "ovid.failed", "pnig"]) join(type, { type });
  tracing.tick();
  tracing.tick();
  assertEquals([got("ping"), got("text"), got("ovid.failed")], [[], [], []]);
  assertEquals(got("pnig"), [{ type: "trace_undeclared", declared: ["ping", "put"] }]);
});
