// The changes that change_test.ts tries with a few seeds, and tests/nightly/apply_change_test.ts with many.

import { assert } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { a, b, c, counterOn, d, e, sums, type Trial } from "../rigs/change.ts";

const sum = z.object({
  id: z.int(),
  key: z.string(),
  amount: z.int(),
  client: z.string().optional(),
});
const protocol = { add: sum, total: z.object({ id: z.int(), total: z.int() }) };

const relay = defineAgent({
  type: "relay",
  protocol,
  routes: ["next"],
  on: { add: (_, add, ctx) => ctx.send("next", { ...add, client: add.client ?? ctx.from }) },
});

const store = defineAgent({
  type: "store",
  protocol,
  record: sum,
  durable: () => new Map<string, number>(),
  apply: (totals, { key, amount }) => void totals.set(key, (totals.get(key) ?? 0) + amount),
  on: {
    add({ durable }, { id, key, amount, client = "" }, ctx) {
      ctx.append({ id, key, amount });
      ctx.sendTo(agentId(client), { type: "total", id, total: durable.get(key) ?? 0 });
    },
  },
});

/** Requests go through `front` and one more relay, which the change replaces. */
function rerouting(place: object): Trial {
  const through = (name: string, box: string) => ({
    front: { type: "relay", ...place, routes: { next: [name] } },
    [name]: { type: "relay", box, routes: { next: ["store"] } },
    store: { type: "store", box: c },
  });
  const message = { type: "add", id: "{id}", key: "{key}", amount: "{amount}" };
  const answers = { total: { type: "total", total: "{reply.total}" } };
  return {
    grids: [through("left", d), through("right", e)],
    types: { relay, store },
    model: sums,
    simulation: {
      workload: { type: "mail", to: "front", messages: [{ message, answers }], keys: [2, 6] },
      faults: { spares: ["duplicate"] },
    },
  };
}

const three = counterOn({ boxes: [a, b, c] });
const single = counterOn({ box: a });
const other = { other: single };
const label = { attrs: { label: "new" } };
const shards = (into: number, boxes: string[], more = {}) =>
  counterOn({ boxes, shard: { by: "key", into }, ...more });
const gobby = (boxes: string[]) => ({ type: "gobby", boxes });

const locking: Partial<Trial> = {
  simulation: {
    workload: {
      type: "mail",
      to: "user",
      messages: [{
        message: {
          type: "ask",
          id: "{id}",
          operation: { kind: "put", key: "{key}", value: "{value}" },
        },
        answers: ["answer"],
      }],
      clients: [1, 2],
    },
  },
  conclude(world) {
    const last = world.printed("client1/1").at(-1);
    assert(last?.includes('"revision"'), `Gobby has answered ${last}`);
  },
};
const user = {
  type: "gobby_client",
  box: a,
  attrs: { servers: [1, 2, 3].map((n) => `locks/s${n}`) },
};

/** Agents and boxes come and go, and routes and attrs change. */
export const plainChanges: { readonly [what: string]: Trial } = {
  "adds, removes and restarts at once": {
    grids: [
      { counter: three, gone: counterOn({ box: d }) },
      { counter: { ...three, ...label }, added: counterOn({ boxes: [b, c, e] }) },
    ],
  },
  "adds an agent and its box": { grids: [other, { ...other, counter: counterOn({ box: b }) }] },
  "adds a replicated agent": { grids: [other, { ...other, counter: three }] },
  "adds shards by Paxos on new boxes": {
    grids: [other, { ...other, counter: shards(2, [b, c, d], { consensus: "paxos" }) }],
  },
  "adds Gobby": { grids: [other, { ...other, locks: gobby([b, c, d]), user }], ...locking },
  "removes an agent and its box": {
    grids: [{ counter: single, other: counterOn({ box: b }) }, { counter: single }],
  },
  "removes a replicated agent and Gobby": {
    grids: [
      { counter: single, other: three, locks: gobby([b, c, d]) },
      { counter: single },
    ],
  },
  "removes a box that is lost": {
    grids: [{ counter: three, other: counterOn({ box: d }) }, { counter: three }],
    lost: [d],
  },
  "leads a route of an agent elsewhere": rerouting({ box: a }),
  "leads a route of a replicated agent elsewhere": rerouting({ boxes: [a, b, c] }),
  "gives an agent other attrs": {
    grids: [{ counter: single }, { counter: { ...single, ...label } }],
  },
  "gives a replicated agent other attrs": {
    grids: [{ counter: three }, { counter: { ...three, ...label } }],
  },
  "has a rival that adds something else": {
    grids: [{ counter: three }, { counter: three, other: counterOn({ box: d }) }],
    rival: { counter: { ...three, ...label }, another: counterOn({ boxes: [c, d, e] }) },
  },
  "removes an agent, and the next one adds it again": {
    grids: [
      { counter: single, other: three },
      { counter: single },
      { counter: single, other: three },
    ],
  },
};

const counters = (...places: object[]) => places.map((counter) => ({ counter }));

/** Several kinds at once, or one after the other. */
export const mixedChanges: { readonly [what: string]: Trial } = {
  "moves an agent there and back": { grids: counters(single, counterOn({ box: b }), single) },
  "replicates an agent and takes that back": { grids: counters(single, three, single) },
  "divides an agent and joins it again": {
    grids: counters(three, shards(2, [a, b, c]), three),
  },
  "goes to more shards and back": {
    grids: counters(shards(2, [a, b, c]), shards(3, [b, c, d]), shards(2, [a, b, c])),
  },
  "grows a group and shrinks it again": {
    grids: counters(three, counterOn({ boxes: [a, b, c, d, e] }), three),
  },
  "replaces a box of a group and brings it back": {
    grids: counters(three, counterOn({ boxes: [a, b, d] }), three),
  },
  "goes from one box to shards on five, and then to three": {
    grids: counters(single, shards(2, [a, b, c, d, e]), shards(2, [a, c, e])),
  },
  "moves an agent and gives it other attrs": {
    grids: counters(single, counterOn({ boxes: [b, c, d], ...label })),
  },
  "grows a group and gives it other attrs": {
    grids: counters(three, counterOn({ boxes: [a, b, c, d], ...label })),
  },
  "replaces a box of Gobby and brings it back": {
    grids: [[b, c, d], [b, c, e], [b, c, d]].map((boxes) => ({ locks: gobby(boxes), user })),
    ...locking,
  },
  "has a rival that divides the agent that it moves": {
    grids: counters(three, counterOn({ box: d })),
    rival: { counter: shards(2, [b, c, d]) },
  },
  "replaces a lost box and divides its agent": {
    grids: counters(three, shards(2, [a, b, d])),
    lost: [c],
  },
  "has all kinds at once": {
    grids: [
      {
        counter: three,
        moved: single,
        grown: counterOn({ boxes: [a] }),
        gone: counterOn({ box: e }),
      },
      {
        counter: shards(2, [b, c, d]),
        moved: counterOn({ box: d }),
        grown: counterOn({ boxes: [a, b, d], ...label }),
        added: counterOn({ box: b }),
      },
    ],
  },
};
