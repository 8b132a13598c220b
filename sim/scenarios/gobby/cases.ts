// The test cases of the original Gobby, which were checked by eye there and have exact verdicts
// here: one client on one server and on three, and clients that increment a counter under a lock,
// without faults, with late messages, and with lost ones.

import { gobbyLimits } from "../../../agents/gobby/machine/limits.ts";
import type { GobbyOutcome, GobbyResult } from "../../../agents/gobby/machine/result.ts";
import type { AskOutcome } from "../../../agents/gobby/protocol.ts";
import { faultNames } from "../../../core/config/fault_kinds.ts";
import { defineScenario, type Play, type Scenario } from "../../search/scenario.ts";
import {
  type Asking,
  type GobbyNotification,
  resultOf,
  type RunnerScript,
  ScriptRunner,
} from "./script_runner.ts";
import { boxOf } from "../suite.ts";
import { farCase } from "./far.ts";
import { gobbyAgents, gobbyGrid } from "./grid.ts";
import { GobbyJudge } from "./judge.ts";
import { GobbyLog } from "./log.ts";
import { type GobbyStage, gobbyStage } from "./stage.ts";
import { GobbyUser } from "./user.ts";

/** How often each client increments the counter, which starts at 1. */
const increments = 50;

interface Case {
  readonly servers: number;
  readonly clients: number;
  readonly doc: string;
  /** The share of mail that is lost in each direction. */
  readonly loss?: number;
  /** The share of mail that arrives later than any client waits for an answer. */
  readonly late?: number;
}

const cases: Readonly<Record<string, Case>> = {
  "1s1c": { servers: 1, clients: 1, doc: "one client uses all that one server has" },
  "3s1c": { servers: 3, clients: 1, doc: "one client uses all that three servers have" },
  "3s3c-normal": { servers: 3, clients: 3, doc: "three clients count to 151" },
  "3s3c-delay": {
    servers: 3,
    clients: 3,
    doc: "three clients count to 151 while a fifth of all mail is late by more than a second",
    late: 0.2,
  },
  "3s3c-drop": {
    servers: 3,
    clients: 3,
    doc: "three clients count to 151 while one in twenty messages is lost each way",
    loss: 0.05,
  },
  "5s10c-normal": { servers: 5, clients: 10, doc: "ten clients count to 501" },
  "5s10c-drop": {
    servers: 5,
    clients: 10,
    doc: "ten clients count to 501 while one in a hundred messages is lost each way",
    loss: 0.01,
  },
};

type JudgedStage = GobbyStage & { readonly judge: GobbyJudge; readonly log: GobbyLog };

/** The users only increase counters, and must reach the exact number. */
function count(stage: JudgedStage): Play {
  const { judge, violated } = stage;
  const habits = { locks: 1, keys: 1, turns: 0, think: () => 0, onlyCounts: true };
  const users = stage.users.map((name) =>
    new GobbyUser({ ...stage, ...habits, name, box: boxOf(name) })
  );
  for (const user of users) user.want(increments);
  return {
    committed: () => users.reduce((sum, { committed }) => sum + committed, 0),
    done: () => users.every(({ done }) => done),
    conclude() {
      judge.conclude();
      const total = 1 + judge.increments("counter1");
      const wanted = 1 + users.length * increments;
      if (total !== wanted) violated(`the clients count to ${total}, expected ${wanted}`);
    },
  };
}

/** Does each operation once, and checks each answer. */
function useAll({ world, judge, violated }: JudgedStage): Play {
  const heard: GobbyNotification[] = [];
  let asked = 0;
  const runner = new ScriptRunner({
    world,
    agent: "c1",
    box: boxOf("c1"),
    script,
    heard: (news) => heard.push(news),
    crashed: () => violated("the client's box crashes"),
  });
  /** Makes a request, and returns its result, which must be of this kind. */
  function* call<K extends GobbyResult["kind"]>(what: string, kind: K, asking: Asking) {
    const outcome: AskOutcome | undefined = yield asking;
    asked++;
    want(resultOf(outcome)?.kind ?? outcome?.kind, kind, what);
    return resultOf(outcome) as GobbyOutcome<K>;
  }
  function want(found: unknown, wanted: unknown, what: string): void {
    if (found !== wanted) violated(`${what} is ${String(found)}, expected ${String(wanted)}`);
  }
  function* script(): RunnerScript {
    yield* call("a put", "stored", { ask: { kind: "put", key: "a", value: "1" } });
    const { entry } = yield* call("a get", "entry", { ask: { kind: "get", key: "a" } });
    want(entry?.value, "1", "the value of a");
    const lock = { kind: "acquire", key: "nowhere", mode: "exclusive", waitMs: 0 };
    const locking = { ask: lock, session: true };
    const { token } = yield* call("a lock of a key that does not exist", "acquired", locking);
    const fence = { lock: "nowhere", token };
    const fenced = { kind: "put", key: "a", value: "2", fence };
    yield* call("a write under the token", "stored", { ask: fenced });
    yield* call("a release", "released", { ask: { kind: "release", key: "nowhere", token } });
    yield* call("a write under the token afterwards", "refused", { ask: fenced });
    runner.say({ type: "watch", id: 1, target: { kind: "key", key: "a" }, oneShot: true });
    while (!heard.some(({ type }) => type === "watching")) yield { pauseMs: 50 };
    yield* call("a put", "stored", { ask: { kind: "put", key: "a", value: "3" } });
    while (!heard.some(({ type }) => type === "watchEnded")) yield { pauseMs: 50 };
    const events = heard.flatMap((news) => news.type === "events" ? news.events : []);
    want(events.length, 1, "the number of events");
    const [event] = events;
    want(event?.kind === "keyStored" ? event.entry.value : "", "3", "the event's value");
    yield* call("a close", "sessionEnded", { ask: { kind: "closeSession" }, session: true });
  }
  return {
    committed: () => asked,
    done: () => asked > 0 && runner.done,
    conclude: () => judge.conclude(),
  };
}

/** A case of Gobby: `gobby-3s3c-drop` and the like. */
function gobbyCaseOf([name, { servers, clients, doc, loss, late }]: [string, Case]): Scenario {
  const grid = (engine: number, isFirst: boolean) =>
    gobbyGrid({
      servers,
      clients,
      engine: engine === 0 ? "vr_replica" : "paxos_member",
      isFirst,
      group: { deadlineMs: 5000 },
      server: { leaseMs: 1000, maxLeaseMs: 1000, failures: 3, restMs: 1000 },
      client: { deadlineMs: 3_600_000 },
    });
  return defineScenario({
    name: `gobby-${name}`,
    doc: `Gobby with ${servers} servers: ${doc}.`,
    sizes: { engine: [0, 1] },
    grid: ({ engine }) => grid(engine, true),
    laterGrid: ({ engine }) => grid(engine, false),
    definitions: gobbyAgents({}, gobbyLimits),
    // Only the faults that the case names happen.
    spares: loss === undefined ? faultNames : faultNames.filter((kind) => kind !== "loss"),
    ...loss === undefined ? {} : { loss },
    // As in the original Gobby's tests, each message is delayed independently, and for longer than
    // a client waits.
    ...late === undefined ? {} : { late: { share: late, minUs: 1_200_000, maxUs: 2_000_000 } },
    safetyMs: [1_800_000, 1_800_000],
    play(stage) {
      const gobby = gobbyStage(stage, { servers, clients, driftPpm: 0 });
      const judge = new GobbyJudge({ ...gobby, maxLeaseMs: 1000 });
      const log = new GobbyLog({ ...gobby, happened: (happened) => judge.happened(happened) });
      const play = (clients === 1 ? useAll : count)({ ...gobby, judge, log });
      return {
        ...play,
        done() {
          log.catchUp();
          return play.done();
        },
      };
    },
    sometimes: ["note.gobby.serves"],
  });
}

export const gobbyCases: readonly Scenario[] = [...Object.entries(cases).map(gobbyCaseOf), farCase];
