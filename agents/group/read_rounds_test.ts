import { assertEquals } from "@std/assert";
import { rig } from "../../sim/rig/rig.ts";
import { vrReplica } from "../built_in_replicas.ts";

const replicas = ["r0", "r1", "r2", "r3", "r4"];
const stamp = { epoch: 0, view: 0 };

function start(id: string) {
  const attrs = { replicas, machine: "kv", bootstrap: true, viewChangeMs: 10_000 };
  const agent = rig(vrReplica, { id, attrs, peers: [...replicas, "c"] });
  /** The rounds and the answers that were sent since the last call. */
  const sent = () =>
    agent.take().sent.flatMap(({ to, message: { type, round, id, result } }) =>
      type === "leaderResult"
        ? [`${result === undefined ? "failed" : "read"} ${id}`]
        : type.startsWith("readRound") && (to === "r0" || to === "r1")
        ? [`${type} ${round}`]
        : []
    );
  return { agent, sent };
}

/** The primary of five, whose backups have reported. Those in `old` do not answer rounds. */
function primary(old: string[] = []) {
  const { agent, sent } = start("r0");
  for (const from of replicas.slice(1)) {
    const report = old.includes(from) ? {} : { report: { rounds: true } };
    agent.deliver(from, { type: "prepareOk", ...stamp, op: 0, ...report });
  }
  const read = (id: number) => {
    agent.deliver("c", { type: "leaderRead", id, operation: { kind: "get", key: "a" } });
    return sent();
  };
  const echo = (from: string, round: number, fields = {}) => {
    agent.deliver(from, { type: "readRoundOk", ...stamp, start: 1, round, ...fields });
    return sent();
  };
  return { agent, sent, read, echo };
}

Deno.test("rounds: reads that arrive during a round share the next, and need a quorum of echoes", () => {
  const { read, echo } = primary();
  assertEquals([read(1), read(2), read(3)], [["readRound 1"], [], []]);
  assertEquals([echo("r1", 1), echo("r1", 1), echo("r2", 1)], [[], [], ["read 1", "readRound 2"]]);
  assertEquals([echo("r3", 1), echo("r1", 2)], [[], []]);
  assertEquals([echo("r2", 2, { start: 0 }), echo("r2", 2, { view: 5 }), echo("c", 2)].flat(), []);
  assertEquals(echo("r2", 2), ["read 2", "read 3"]);
});

Deno.test("rounds: a lost round is repeated, and holds up no later read", () => {
  const { agent, sent, read, echo } = primary();
  read(1);
  agent.advance(40);
  assertEquals([sent(), echo("r1", 1), echo("r2", 2)], [["readRound 2"], [], ["read 1"]]);
  agent.advance(40);
  assertEquals(read(2), ["readRound 3"]);
});

Deno.test("rounds: a leader that leaves its view fails the waiting reads", () => {
  const { agent, sent, read } = primary();
  read(1);
  agent.deliver("r1", { type: "lead" });
  assertEquals(sent(), ["failed 1"]);
});

Deno.test("rounds: none is sent while a member answers none", () => {
  assertEquals(primary(["r4"]).read(1), ["failed 1"]);
});

Deno.test("rounds: a member echoes until it votes for a later view", () => {
  const { agent, sent } = start("r2");
  const ask = () => {
    agent.deliver("r0", { type: "readRound", ...stamp, start: 1, round: 7 });
    return sent();
  };
  assertEquals(ask(), ["readRoundOk 7"]);
  // After a start, a replica keeps the lease that it may have promised before.
  const vote = () => agent.deliver("r1", { type: "startViewChange", epoch: 0, view: 1 });
  vote();
  assertEquals(ask(), ["readRoundOk 7"]);
  agent.advance(100);
  vote();
  assertEquals(ask(), []);
});
