// An agent behind a gateway, in the simulator.

import { asNew } from "../../agents/new_group.ts";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";

export const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
export const front = "127.0.0.1:4";
export const homes = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "shards": { boxes, shard: { by: "key", into: 3 } },
};

/** The agent is named after its type. `get` and `post` take a path below that name. */
export function gatewaySite(definition, { home = homes["one box"], seed = 1n, list } = {}) {
  const { type } = definition;
  const attrs = { port: 80, expose: [type], list: list ?? [type] };
  const entries = { [type]: { type, ...home }, web: { type: "gateway", box: front, attrs } };
  const { grid } = parseGrid(JSON.stringify(entries), "g.json");
  const definitions = withParts(new Map([...builtIns, [type, definition]]), grid);
  const world = new World({ grid: asNew(grid, definitions), laterGrid: grid, definitions, seed });
  const http = new SimulatedHttp(world);
  world.start();
  // The groups choose their leaders, and take up the format of rows.
  world.runFor(3000);
  const send = (path, { headers, ...request }) => {
    const exchange = http.request("web", {
      ...request,
      path: `/${type}/${path}`,
      headers: { host: "localhost", "content-type": "application/json", ...headers },
    });
    world.runUntil(() => exchange.answer !== undefined || exchange.state !== "open", {
      withinMs: 70_000,
    });
    return exchange;
  };
  return {
    world,
    get: (path, query = "", headers = {}) => send(path, { query, headers }),
    post: (path, body) => send(path, { method: "POST", body: JSON.stringify(body) }),
    leave: (stream) => http.leave("web", stream),
  };
}
