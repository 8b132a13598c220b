// The scenario `kvs`: a key-value store on one durable replica, and users who put and get. The
// answers must be linearizable, and no put may be executed twice.

import { faultMarks, namesOf } from "../suite.ts";
import { kvsClient } from "../../../agents/course/goovid/kvs/client.ts";
import { kvsReplica } from "../../../agents/course/goovid/kvs/replica.ts";
import { kvsTty } from "../../../agents/course/goovid/kvs/tty.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import { randomInteger } from "../../../core/random.ts";
import { excessIn } from "../../checker/at_most_once.ts";
import { kvModel } from "../../checker/model.ts";
import { type PlainAgent, plainGrid } from "../../world/plain_grid.ts";
import { defineScenario, type Scenario } from "../../search/scenario.ts";
import { TerminalCaller } from "../../workload/typist.ts";
import { playOf } from "../../workload/workload.ts";

/**
 * A user of the store: the agents `tty` and `client` on `box`. The store knows the user by `id`.
 */
interface KvsUser {
  readonly tty: string;
  readonly client: string;
  readonly box: string;
  readonly id: string;
}

/** The types of the agents in a {@linkcode kvsGrid}. */
export const kvsAgents: readonly AgentDefinition[] = [kvsTty, kvsClient, kvsReplica];

/** The store and its users. */
export function kvsGrid(users: readonly KvsUser[]): Grid {
  const agents: Record<string, PlainAgent> = {};
  for (const { tty, client, box, id } of users) {
    const routes = { "1": { [tty]: 1 }, "2": { store: 1 } };
    agents[tty] = { type: "kvs_tty", box, routes: { "1": { [client]: 1 } } };
    agents[client] = { type: "kvs_client", box, attrs: { myid: id }, routes };
  }
  const routes = Object.fromEntries(users.map(({ id, client }) => [id, [client]]));
  agents["store"] = { type: "kvs_replica", box: "store", routes };
  return plainGrid(agents);
}

/** Wraps the replica so that it keeps a durable list of everything that it has executed. */
function watched(replica: AgentDefinition): AgentDefinition {
  return {
    ...replica,
    durable: (attrs) => Object.assign(replica.durable?.(attrs) ?? {}, { executed: [] }),
    apply(durable, record) {
      replica.apply?.(durable, record);
      (durable as { executed: unknown[] }).executed.push(fieldsOf(record).value);
    },
  };
}

/** Translates a printed line into a result of `kvModel`. */
function resultOf(text: string): Json {
  if (text === "ok") return { kind: "stored" };
  return { kind: "value", value: text === "No such entry" ? null : text };
}

/**
 * Makes the scenario `kvs` with the given replica.
 *
 * @param replica The store; tests pass a broken one, to check that it is caught.
 */
export function kvsScenarioOf(replica: AgentDefinition): Scenario {
  return defineScenario({
    name: "kvs",
    doc:
      "Clients put and get at one durable store: linearizable, and each put is executed at most once.",
    sizes: { clients: [1, 4], requests: [1, 25], keys: [1, 3] },
    grid: ({ clients }) =>
      kvsGrid(
        namesOf("", clients).map((number) => (
          { tty: `tty${number}`, client: `client${number}`, box: `c${number}`, id: `id${number}` }
        )),
      ),
    definitions: [kvsTty, kvsClient, watched(replica)],
    play(stage) {
      const { world, sizes, random, history, violated } = stage;
      let values = 0;
      const callers = namesOf("", sizes.clients).map((number) => {
        const name = `c${number}`;
        return new TerminalCaller({
          ...stage,
          name,
          agent: `tty${number}`,
          box: name,
          calls: sizes.requests,
          next() {
            const key = `key${randomInteger(random, 1, sizes.keys)}`;
            const value = `value${++values}`;
            return random() < 0.5
              ? { text: `put ${key} ${value}`, operation: { kind: "put", key, value } }
              : { text: `get ${key}`, operation: { kind: "get", key } };
          },
          answerIn: (text) => ({ result: resultOf(text) }),
        });
      });
      return {
        ...playOf(callers),
        model: kvModel,
        conclude() {
          const { executed } = fieldsOf(
            fieldsOf(world.stateOf("store")).durable,
          );
          if (!Array.isArray(executed)) {
            return violated("the store has no list of what it executed");
          }
          const asked = new Set(history.calls().map(({ operation }) => fieldsOf(operation).value));
          const excess = excessIn(executed, (value) => Number(asked.has(value)));
          if (excess !== undefined) violated(`the put of ${excess}`);
        },
      };
    },
    sometimes: [
      ...faultMarks("kill", "powerCut", "ambush", "unsyncedBytes", "tornTail", "fullDisk"),
      "compaction",
      "answers lost",
    ],
  });
}

export const kvsScenario: Scenario = kvsScenarioOf(kvsReplica);
