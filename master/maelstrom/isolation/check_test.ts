// A canary for each anomaly, and databases that must never be blamed.

import { assert, assertEquals } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import type { Call } from "../../../sim/checker/history.ts";
import { txnListAppend, txnRwRegister } from "../workloads/txn.ts";
import { type MaelstromWorkload, txnDefaults, type TxnOptions } from "../workload.ts";
import { models } from "./models.ts";
import { slow } from "../../../tests/rigs/slow.ts";

type Step = [verb: string, key: number, value: Json];

const start = (workload: MaelstromWorkload, options: Partial<TxnOptions>, seed = 1) =>
  workload.start({
    random: seededRandom(BigInt(seed)),
    nodes: [],
    topology: {},
    txn: { ...txnDefaults, ...options },
  });

const request = (steps: Step[]) => ({
  type: "txn",
  txn: steps.map(([verb, key, value]) => [verb, key, verb === "r" ? null : value]),
});

/**
 * Transactions such as `a1=2 r1=[2]`, all at once with `|` between them, or one after the other
 * with `;`. A transaction may begin with `@` if it is of the one shared client, with `!` if it
 * failed, with `?` if it has no answer, and with `~` if it ends last.
 */
function callsOf(text: string): Call[] {
  let clients = 0;
  return text.split(";").flatMap((group, time) =>
    group.split("|").map((txn) => {
      const steps = [...txn.matchAll(/([raw])(\d)=(\S+)/g)].map(([, verb, key, value]): Step => [
        verb === "a" ? "append" : verb ?? "",
        Number(key),
        JSON.parse(value ?? ""),
      ]);
      const client = txn.includes("@") ? "c0 to n0" : `c${++clients} to n0`;
      const call = { client, operation: request(steps), invokeUs: 1000 * time };
      if (txn.includes("?")) return { ...call, result: undefined, returnUs: undefined };
      const result = txn.includes("!")
        ? { type: "error", code: 30 }
        : { type: "txn_ok", txn: steps };
      return { ...call, result, returnUs: call.invokeUs + (txn.includes("~") ? 9000 : 500) };
    })
  );
}

const linesOf = (workload: MaelstromWorkload, calls: Call[], model: string) =>
  start(workload, { models: [model] }).check(calls, [])?.lines;
const anomalyOf = (workload: MaelstromWorkload, calls: Call[], model: string) =>
  linesOf(workload, calls, model)?.[0]?.replace(/^The history is not \S+ ([^,]+),.*/, "$1");

/** The anomaly, a model that forbids it, one that allows it, and the history. */
type Canary = [anomaly: string, forbidding: string, allowing: string | undefined, history: string];
const [uncommitted, committed, snapshot] = [
  "read-uncommitted",
  "read-committed",
  "snapshot-isolation",
];
const session = (model: string) => `strong-session-${model}`;
const strong = (model: string) => `strong-${model}`;

// deno-fmt-ignore
const canaries = new Map<MaelstromWorkload, Canary[]>([[txnListAppend, [
  ["unwritten-value", uncommitted, undefined, "r1=[7]"],
  ["unwritten-value", uncommitted, undefined, "r1=[1]; a1=1"],
  ["duplicate-elements", uncommitted, undefined, "a1=1; r1=[1,1]"],
  ["G1a", committed, uncommitted, "! a1=1; r1=[1]"],
  ["dirty-update", committed, uncommitted, "! a1=1; a1=2; r1=[1,2]"],
  ["G1b", committed, uncommitted, "a1=1 a1=2 | r1=[1]"],
  ["future-read", committed, uncommitted, "r1=[1] a1=1"],
  ["internal", snapshot, committed, "a1=1 r1=null"],
  ["internal", snapshot, committed, "r1=[] r1=[1] | a1=1"],
  ["incompatible-order", committed, uncommitted, "a1=1 | a1=2; r1=[1,2] | r1=[2,1]"],
  ["lost-update", "cursor-stability", committed, "r1=null a1=1 | r1=[] a1=2"],
  ["G0", uncommitted, undefined, "a1=1 a2=1 | a1=2 a2=2; r1=[1,2] r2=[2,1]"],
  ["G1c", committed, uncommitted, "a1=1 r2=[1] | a2=1 r1=[1]"],
  ["G-single", "consistent-view", "cursor-stability", "a1=1 a2=1 | r1=[1] r2=[]"],
  ["G-single", snapshot, committed, "? a1=1 a2=1 | r1=[1] r2=[]; r2=[1]"],
  ["G-nonadjacent", snapshot, "consistent-view", "a1=1 | a2=1 | r1=[1] r2=[] | r1=[] r2=[1]"],
  ["G2-item", "repeatable-read", strong(snapshot), "r1=[] a2=1 | r2=[] a1=1"],
  ["G0-process", session(uncommitted), "serializable", "@ a1=1; @ a1=2; r1=[2,1]"],
  ["G0-realtime", strong(uncommitted), session("serializable"), "a1=1; a1=2; r1=[2,1]"],
  ["G1c-process", session(committed), "serializable", "@ r1=[1] | ? a1=1 a2=2; @ a2=1; r2=[1,2]"],
  ["G1c-realtime", strong(committed), session("serializable"), "r1=[1] | ? a1=1 a2=2; a2=1; r2=[1,2]"],
  ["G-single-process", session(snapshot), "serializable", "@ a1=1; @ r2=[]; @ r1=[]"],
  ["G-single-realtime", "strict-serializable", session("serializable"), "a1=1; r2=[]; r1=[]"],
  ["G-nonadjacent-process", session(snapshot), "serializable", "? a1=1 | a2=1 | @ r2=[1] | r1=[1] r2=[]; @ r1=[]"],
  ["G-nonadjacent-realtime", strong(snapshot), session("serializable"), "? a1=1 | ? a2=1 | r2=[1] | ~ r1=[1] r2=[]; r1=[]"],
  ["G2-item-process", session("serializable"), session(snapshot), "@ a2=1 | ~ r2=[] a1=1; @ r1=[]"],
  ["G2-item-realtime", "strict-serializable", strong(snapshot), "a2=1 | ~ r2=[] a1=1; r1=[]"],
]], [txnRwRegister, [
  ["unwritten-value", uncommitted, undefined, "r1=1; w1=1"],
  ["G1a", committed, uncommitted, "! w1=1; r1=1"],
  ["G1b", committed, uncommitted, "w1=1 w1=2; r1=1"],
  ["future-read", committed, uncommitted, "r1=1 w1=1"],
  ["internal", snapshot, committed, "w1=1 r1=2 | w1=2"],
  ["lost-update", snapshot, committed, "w1=1; r1=1 w1=2 | r1=1 w1=3"],
  ["G0", uncommitted, undefined, "w1=1 r2=1 w2=2 | w2=1 r1=1 w1=2"],
  ["G1c", committed, uncommitted, "w1=1 r2=1 | w2=1 r1=1"],
  ["G-single", snapshot, committed, "w1=1; r1=1 w1=2 w2=1 | r1=1 r2=1"],
  ["G-nonadjacent", snapshot, committed, "w1=1 | w2=1 | r1=1 r2=null | r1=null r2=1"],
  ["G2-item", "serializable", snapshot, "r1=null w2=1 | r2=0 w1=1"],
  ["G-single-process", session(snapshot), "serializable", "@ w1=1; @ r1=null"],
  ["G-single-realtime", "strict-serializable", session("serializable"), "w1=1; w1=2; r1=1"],
  ["G-single-realtime", "strict-serializable", session("serializable"), "w1=1 | w1=2; r1=1; r1=2"],
]]]);

for (const [workload, some] of canaries) {
  Deno.test(`${workload.doc}: each anomaly is found by the models that forbid it`, () => {
    for (const [anomaly, forbidding, allowing, history] of some) {
      const calls = callsOf(history);
      assertEquals(anomalyOf(workload, calls, forbidding), anomaly, history);
      assert(anomalyOf(workload, calls, "strict-serializable") !== undefined, history);
      if (allowing !== undefined) {
        assertEquals(linesOf(workload, calls, allowing), undefined, history);
      }
    }
  });
}

Deno.test("checkTransactions() explains each step of a cycle", () => {
  assertEquals(
    linesOf(txnListAppend, callsOf("a1=1; a1=2; r2=[]; r1=[1]"), "strict-serializable"),
    [
      "The history is not strict-serializable: G-single-realtime, a read that missed an earlier write",
      '  T1  c4 to n0  3.000..3.500 ms  [["r",1,[1]]]',
      '  T2  c2 to n0  1.000..1.500 ms  [["append",1,2]]',
      "T1 must come before T2: T1 read [1] in key 1, without the 2 that T2 appended",
      "T2 must come before T1: T2 was answered before T1 began",
      "So T1 must come before itself",
    ],
  );
});

Deno.test("checkTransactions() refuses an answer that is another transaction", () => {
  for (const txn of [[], [["append", 1, 2]], [["append", "1", 1]], [["r", 1, 1]], [7]]) {
    const calls = callsOf("a1=1").map((call) => ({ ...call, result: { type: "txn_ok", txn } }));
    assertEquals(
      linesOf(txnListAppend, calls, uncommitted)?.[0],
      "This answer is not the transaction with its reads filled in",
    );
  }
});

/**
 * The history of a database that runs a transaction on the state at its commit, or else on a
 * snapshot from its start, where the first to commit wins. Some transactions fail, and some get no
 * answer, before or after they take effect.
 */
function simulate(
  workload: MaelstromWorkload,
  seed: number,
  count: number,
  isSnapshot: boolean,
): Call[] {
  const random = seededRandom(BigInt(seed));
  const options = {
    keyCount: randomInteger(random, 1, 5),
    lengthMax: randomInteger(random, 1, 6),
    writesPerKeyMax: randomInteger(random, 1, 40),
  };
  const requests = start(workload, options, seed).client();
  const calls: Call[] = [];
  const state = new Map<number, Json>();
  function* client(): Generator<void, void, number> {
    for (let name = `c${random()} to n0`;;) {
      const invokeUs: number = yield;
      const operation = requests.next().value ?? {};
      const steps = operation["txn"] as Step[];
      const call = { client: name, operation, invokeUs, result: undefined, returnUs: undefined };
      calls.push(call);
      const copy = () => new Map(steps.map(([, key]) => [key, state.get(key) ?? null]));
      const snapshot = copy();
      yield;
      const written = steps.filter(([verb]) => verb !== "r").map(([, key]) => key);
      const isRefused = random() < 0.1 ||
        (isSnapshot && written.some((key) => snapshot.get(key) !== (state.get(key) ?? null)));
      const own = isSnapshot ? snapshot : copy();
      const txn = steps.map(([verb, key, value]) => {
        if (verb === "r") return [verb, key, own.get(key)];
        own.set(key, verb === "w" ? value : [...(own.get(key) ?? []) as Json[], value]);
        return [verb, key, value];
      });
      if (!isRefused) { for (const key of written) state.set(key, own.get(key) ?? null); }
      const returnUs: number = yield;
      const result = isRefused ? { type: "error", code: 30 } : { type: "txn_ok", txn };
      if (random() < 0.1) name = `c${random()} to n0`;
      else Object.assign(call, { result, returnUs });
    }
  }
  const clients = Array.from({ length: randomInteger(random, 2, 8) }, client);
  for (let nowUs = 0; calls.length < count; nowUs += randomInteger(random, 0, 1)) {
    clients[randomInteger(random, 0, clients.length - 1)]?.next(nowUs);
  }
  return calls;
}

for (const workload of canaries.keys()) {
  slow.test(`${workload.doc}: no model blames a serial database`, () => {
    const names = [...models.keys()];
    for (let seed = 0; seed < 100; seed++) {
      const calls = simulate(workload, seed, 100, false);
      for (const model of ["strict-serializable", names[seed % names.length] ?? ""]) {
        assertEquals(linesOf(workload, calls, model), undefined, `seed ${seed}`);
      }
    }
  });

  slow.test(`${workload.doc}: snapshots pass as what they are, and show only write skew`, () => {
    const found = new Set<string | undefined>();
    for (let seed = 0; seed < 100; seed++) {
      const calls = simulate(workload, seed, 100, true);
      assertEquals(linesOf(workload, calls, strong(snapshot)), undefined, `seed ${seed}`);
      found.add(anomalyOf(workload, calls, "serializable"));
    }
    assertEquals(found, new Set([undefined, "G2-item"]));
  });
}
