import { assertEquals } from "@std/assert";
import { Interruption } from "../../core/contract/time_limit.ts";
import type { Json } from "../../core/data/data.ts";
import { agentId } from "../../core/id.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";
import { Folder } from "../../tests/rigs/boxes.ts";
import { makeGrid } from "../../tests/rigs/hosts.ts";
import { BoxLogger, silent } from "./logger.ts";
import { PluginSource } from "../plugins/source.ts";

Deno.test("BoxLogger.note() logs news and warnings in words, and other notes only with debug", () => {
  const logged: string[] = [];
  const log = {
    ...silent,
    debug: (text: string) => void logged.push(`debug ${text}`),
    info: (text: string) => void logged.push(`info ${text}`),
    warn: (text: string) => void logged.push(`warn ${text}`),
  };
  const grid = plainGrid({ r1: { type: "replica", box: "b" } });
  const [news, warnings] = [new Map([["leads", "leads now"]]), new Map([["waits", "add it"]])];
  for (const debug of [false, true]) {
    const words = new BoxLogger(log, { grid, news, warnings, debug }, () => false);
    for (const event of ["leads", "waits", "works"]) words.note({ agent: agentId("r1"), event });
  }
  assertEquals(logged, [
    "info agent r1 leads now",
    "warn r1 waits: add it",
    "info agent r1 leads now",
    "debug r1 leads",
    "warn r1 waits: add it",
    "debug r1 works",
  ]);
});

Deno.test("BoxLogger.note() logs each failed run, up to a thousand at once", () => {
  const logged: string[] = [];
  const log = { ...silent, warn: (text: string) => void logged.push(text) };
  const grid = plainGrid({ a: { type: "own", box: "b" } });
  const logger = new BoxLogger(log, { grid, clock: { now: () => 0 } }, () => false);
  for (let run = 0; run < 1100; run++) {
    const detail = { key: `k${run}`, error: "sold\nout" };
    logger.note({ agent: agentId("a"), event: "workflow.failed", detail });
  }
  assertEquals([logged.length, logged[1]], [
    1001,
    'a workflow.failed {"key":"k1","error":"sold\\nout"}: the run has ended, and ovid entity shows its steps',
  ]);
});

Deno.test("BoxLogger.fault() logs a deferred call as a warning, and an interrupted one as an error", () => {
  const logged: string[] = [];
  const log = {
    ...silent,
    warn: (text: string) => void logged.push(`warn ${text}`),
    error: (text: string) => void logged.push(`error ${text}`),
  };
  const logger = new BoxLogger(
    log,
    { grid: plainGrid({ a: { type: "own", box: "b" } }) },
    () => false,
  );
  for (const isFinal of [false, true]) {
    const error = new Interruption("slow", { isFinal });
    logger.fault({ agent: agentId("a"), error, then: "rebuild" });
  }
  assertEquals(logged, ["warn slow", "error agent a starts again from its durable state: slow"]);
});

Deno.test("BoxLogger.fault() says that an entity's step is undone", () => {
  const logged: string[] = [];
  const log = { ...silent, error: (text: string) => void logged.push(text) };
  const options = { grid: plainGrid({ a: { type: "own", box: "b" } }) };
  const logger = new BoxLogger(log, options, () => false);
  logger.fault({ agent: agentId("a"), entity: "ann", error: "oops", then: "rebuild" });
  assertEquals(logged, ['a step of entity "ann" of agent a is undone: oops']);
});

const grid = makeGrid({
  a: { type: "./ping.ts", routes: { store: { b: 1 } } },
  b: { type: "kvs_replica" },
});

const plugin = `
on: {
  go(_, message, ctx) {
    ctx.send("stor", { type: "go" });
    ctx.send("store", {
      type: "putt",
    });
    // "putt" is no word.
  },
}`;

Deno.test("BoxLogger.note() names the mistake for which mail was dropped, and where the sender's code has it", () => {
  using folder = new Folder();
  const file = folder.write("ping.ts", plugin);
  const warnings: string[] = [];
  const log = { ...silent, warn: (text: string) => void warnings.push(text) };
  const sources = new Map([["./ping.ts", new PluginSource(file)]]);
  const words = new BoxLogger(log, { grid, sources }, (agent) => agent === "gone");
  const [a, b] = [agentId("a"), agentId("b")];
  const note = (agent: typeof a | undefined, event: string, detail: Json) =>
    words.note({ agent, event, detail });
  note(a, "mail.unrouted", { route: "stor" });
  note(b, "mail.refused", { from: "a", type: "putt", want: ["put", "get"] });
  note(b, "mail.refused", { from: "a", type: "gett", want: ["put", "get"] });
  note(b, "mail.unrouted", { route: "store" });
  note(b, "mail.invalid", { from: "b", type: "put", why: "key: expected a string" });
  note(a, "mail.unknown", { to: "c", type: "go" });
  note(a, "mail.unknown", { to: "gone", type: "go" });
  note(a, "agent.noted", { from: "a", type: "putt" });
  for (let i = 0; i < 3; i++) note(undefined, "mail.overflow", 5);
  assertEquals(warnings, [
    `dropped mail from agent a (./ping.ts): no agent is behind its route "stor", only behind store; see ${file}:4`,
    `dropped mail "putt" from agent a (./ping.ts): agent b (kvs_replica) takes put, get; see ${file}:6`,
    `dropped mail "gett" from agent a (./ping.ts): agent b (kvs_replica) takes put, get`,
    `dropped mail from agent b (kvs_replica): no agent is behind its route "store", it has no routes`,
    `dropped mail "put" from agent b (kvs_replica) to agent b (kvs_replica): key: expected a string`,
    `dropped mail "go" from agent a (./ping.ts): there is no agent "c" here; see ${file}:4`,
    "dropped mail: too much waits for this box",
  ]);
});
