// The grid whose data the releases wrote, what its clients write, and how they read it all back. The client library is
// an argument: that of a release when the data are written, and the present one in the tests.

// deno-lint-ignore-file no-explicit-any

import { digestOf } from "./data_digest.ts";

export interface Site {
  readonly boxes: readonly string[];
  /** Whether the grid has agents with `boxes`, which the first release does not know. */
  readonly hasVotes: boolean;
}

const names = (prefix: string) => [1, 2, 3].map((n) => `${prefix}${n}`);
const topics = ["tea", "coffee", "milk", "water", "juice"];

/** Every type of agent that keeps data. `scribe` has the attrs of data_scribe.ts. */
export function gridOf({ boxes, hasVotes }: Site, scribe = {}): object {
  const agents: Record<string, object> = {};
  const add = (id: string, index: number, type: string, attrs: object, routes = {}) =>
    agents[id] = { type, box: boxes[index], attrs, routes };
  const often = { checkpointOperations: 10, keepOperations: 2 };
  const lease = { leaseMs: 500, maxLeaseMs: 500 };
  for (const [index, n] of [1, 2, 3].entries()) {
    add(`v${n}`, index, "vr_replica", { replicas: names("v"), machine: "kv", ...often });
    add(`p${n}`, index, "paxos_member", { replicas: names("p"), machine: "kv", ...often });
    add(`r${n}`, index, "paxos_member", {
      replicas: names("r"),
      machine: "gobby_service",
      ...often,
    });
    add(`g${n}`, index, "vr_client", { replicas: names("r") });
    add(`s${n}`, index, "gobby_server", {
      servers: names("s"),
      group: `g${n}`,
      replica: `r${n}`,
      ...lease,
    });
    add(`scribe${n}`, index, "./data_scribe.ts", scribe, n === 1 ? { kvs: { 200: 1 } } : {});
  }
  add("110", 0, "kvs_tty", {}, { 1: { 200: 1 } });
  add("200", 0, "kvs_client", { myid: 200 }, { 1: { 110: 1 }, 2: { 300: 1 } });
  add("300", 1, "kvs_replica", {}, { 200: { 200: 2 } });
  add("1", 2, "paxos_replica", { myid: 1, replicas: [1], clients: [100], output: "dump" }, {
    100: { 100: 1 },
  });
  add("100", 2, "paxos_client", {
    myid: 100,
    replicas: [1],
    mode: "script",
    everyMs: 10,
    requests: 8,
  }, { 1: { 1: 2 } });
  if (!hasVotes) return agents;
  const votes = { type: "./data_votes.ts", boxes };
  const sharded = { ...votes, consensus: "paxos", shard: { by: "topic", into: 2 } };
  return { ...agents, votes, sharded };
}

export function connect(library: any, { boxes, hasVotes }: Site, options = {}) {
  const patient = { deadlineMs: 60_000, ...options };
  const at = (prefix: string) => Object.fromEntries(names(prefix).map((id, i) => [id, boxes[i]]));
  const groups = ["v", "p"].map((prefix) =>
    new library.GroupClient({ replicas: at(prefix), ...patient })
  );
  const gobby = new library.GobbyClient({ servers: at("s"), sessionTtlMs: 3_600_000, ...patient });
  const votes = (hasVotes ? ["votes", "sharded"] : [])
    .map((agent) => new library.AgentClient({ agent, boxes, ...patient }));
  const close = () => Promise.all([...groups, gobby, ...votes].map((client) => client.close()));
  return { groups, gobby, votes, close };
}

type Clients = ReturnType<typeof connect>;

export async function write({ groups, gobby, votes }: Clients, round: number): Promise<void> {
  for (const group of groups) {
    for (let i = 0; i < 12; i++) {
      await group.invoke({ kind: "put", key: `k${i}`, value: `${round}` });
    }
    await group.invoke({ kind: "delete", key: `k${round}` });
    await group.invoke({ kind: "cas", key: "k5", expected: `${round}`, value: "swapped 茶" });
  }
  for (const client of votes) {
    for (const topic of topics) {
      await client.ask({ type: "vote", topic, voter: `${topic} ${round}` });
    }
  }
  // The releases give this delete different numbers of revisions, on which the writes after it depend.
  for (let i = 0; i < 400; i += 100) {
    const put = (_: unknown, j: number) => ({ kind: "put", key: `old/${i + j}`, value: "" });
    await gobby.transaction({ then: Array.from({ length: 100 }, put) });
  }
  await gobby.deleteRange({ prefix: "old/" });
  const { revision } = await gobby.put(`balance/${round}`, "100");
  await gobby.cas(`balance/${round}`, revision, "250");
  const lock = await gobby.lock(`job/${round}`);
  await gobby.put(`token/job/${round}`, `${lock.token}`, { fence: lock });
  await gobby.put(`timed/${round}`, "a day", { ttlMs: 86_400_000 });
  // A checkpoint covers all that.
  for (let i = 0; i < 12; i++) await gobby.put("count", `${i}`);
}

/** All that clients can see. `printed` is the output of the first box. */
export async function read({ groups, gobby, votes }: Clients, printed: () => Promise<string>) {
  const keys = Array.from({ length: 12 }, (_, i) => `k${i}`);
  const ask = (each: any[], of: string[], call: (client: any, name: string) => unknown) =>
    Array.fromAsync(each, (client) => Array.fromAsync(of, (name) => call(client, name)));
  const { sessions, locks } = await gobby.status();
  return {
    gobby: { entries: (await gobby.range({ prefix: "" })).entries, sessions, locks },
    groups: await ask(groups, keys, (group, key) => group.invoke({ kind: "get", key })),
    votes: await ask(
      votes,
      topics,
      async (client, topic) => (await client.ask({ type: "count", topic })).voters,
    ),
    scribe: JSON.parse(/report (.*)/.exec(await printed())?.[1] ?? "null"),
  };
}

/** A digest of an agent's durable state. Of a replica it covers the log and what its machine has made of that. */
export function digestOfDurable(durable: any): string {
  if (durable.checkpoint === undefined) return digestOf(durable);
  const { state: { readings: _, ...state }, sessions } = durable.checkpoint.application;
  return digestOf([durable.base, durable.log, state, sessions]);
}
