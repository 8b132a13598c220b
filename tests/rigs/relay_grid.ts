// A small leaderless protocol, loaded from the content of a grid file: a node that is asked pings
// all nodes, and answers once each has replied.

import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import type { GridSimulation } from "../../sim/grid/scenario.ts";
import { loadSimulation, readSimulatedFile } from "../../sim/simulate/load.ts";

const round = z.object({ client: z.string(), id: z.int() });

const relay = defineAgent({
  type: "relay",
  protocol: {
    ask: z.object({ id: z.int() }),
    ping: round,
    pong: round,
    done: z.object({ id: z.int() }),
  },
  routes: ["all"],
  init: () => ({ pongs: new Map<string, Set<string>>() }),
  on: {
    ask: (_state, { id }, ctx) => ctx.send("all", { type: "ping", client: ctx.from, id }),
    ping: (_state, { client, id }, ctx) => ctx.reply({ type: "pong", client, id }),
    pong({ pongs }, { client, id }, ctx) {
      const from = new Set(pongs.get(`${client} ${id}`)).add(ctx.from);
      pongs.set(`${client} ${id}`, from);
      if (from.size === ctx.targets("all").length) ctx.sendTo(client, { type: "done", id });
    },
  },
});

export const firstPort = 9998;

/** The entry `n`. Its boxes pass port 10000, so their order as text is not that of the grid. */
export const relays = (count: number) => ({
  n: { type: "relay", count, box: `127.0.0.1:${firstPort}`, routes: { all: ["n"] } },
});

export const asking = {
  type: "mail",
  to: "n",
  messages: [{ message: { type: "ask", id: "{id}" }, answers: ["done"] }],
  clients: [2, 2],
  requests: [4, 4],
};

export async function loadRelays(agents: object, simulation: object): Promise<GridSimulation> {
  const text = JSON.stringify({ agents, simulation: { workload: asking, ...simulation } });
  return await loadSimulation(await readSimulatedFile("g.json", { text, definitions: [relay] }));
}
