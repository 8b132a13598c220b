// Rewrites a grid so that it runs on free ports of this machine.

import { randomInt } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";
import { applyEdits, modify } from "jsonc-parser";
import { membersIn } from "../../core/config/counted.ts";
import type { Draft } from "../../core/config/draft.ts";
import { isAnyGatewayEntry } from "../../core/grid/gateway.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { findBox } from "../addresses.ts";
import { gridError } from "../error.ts";
import { inspectGrid, refused } from "../grid_file.ts";

export interface LocalGrid {
  /** The grid as it was written. */
  readonly grid: Grid;
  readonly text: string;
  /** The new address of each box. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly gateways: ReadonlyMap<string, { readonly box: string; readonly address: string }>;
  /** The old addresses of the boxes of each agent. */
  readonly homes: ReadonlyMap<string, readonly string[]>;
}

const host = "127.0.0.1";

/** The range for runs of consecutive ports, which the system cannot pick. It lies below the ephemeral ports. */
const rowPorts = { from: 24_000, below: 32_768 };
const rowTriesMax = 50;

export async function localGrid(path: string): Promise<LocalGrid> {
  const file = await inspectGrid(path, { runPlugins: false, insecure: true });
  const { grid, draft, source: { agentsPath } } = file;
  if (grid === undefined) throw refused("run", path, file.problems);
  const entries = [...grid.agents.values()];
  const served = entries.filter((entry) => isAnyGatewayEntry(entry) && draft.agents.has(entry.id));
  const counted = served.map(({ id }) => draft.agents.get(id)?.memberOf).find(Boolean);
  if (counted !== undefined) {
    const why = `the gateways of ${counted} would share one port. Give each an entry of its own`;
    throw gridError("grid.invalid", `Cannot run grid ${JSON.stringify(path)}: ${why}`);
  }
  const rows = rowsOfBoxes(grid, draft);
  const firsts = await freePorts([...served.map(() => 1), ...rows.map(({ length }) => length)]);
  const ports = firsts.splice(0, served.length);
  const addresses = new Map<string, string>(
    rows.flatMap((row, index) =>
      row.map((box, at) => [box, `${host}:${(firsts[index] ?? 0) + at}`])
    ),
  );
  // Edit the text, since parsing it would round long numbers.
  let text = file.text.replaceAll(
    /"((?:[^"\\]|\\.)*)"/g,
    (_, inner) => `"${addresses.get(findBox(grid, inner) ?? "") ?? inner}"`,
  );
  const set = (at: (string | number)[], value: unknown) =>
    text = applyEdits(text, modify(text, at, value, {}));
  for (const key of ["security", "links"] as const) if (grid[key]) set([key], undefined);
  const gateways = new Map(served.map(({ id, box }, index) => {
    set([...agentsPath, id, "attrs", "port"], ports[index]);
    set([...agentsPath, id, "attrs", "hostname"], host);
    return [id, { box, address: `${host}:${ports[index]}` }];
  }));
  const homes = new Map<string, readonly string[]>();
  for (const { id, box, boxes } of draft.agents.values()) {
    homes.set(id, boxes ?? (box ? [box] : []));
  }
  return { grid, text, addresses, gateways, homes };
}

/** The runs of boxes that must keep consecutive ports, since entries with a "count" span them. */
function rowsOfBoxes({ boxes }: Grid, { agents }: Draft): BoxId[][] {
  const next = new Map<BoxId, BoxId>();
  for (const members of membersIn(agents).values()) {
    const own = members.flatMap((id) => agents.get(id)?.box ?? []);
    for (const [at, box] of own.entries()) {
      const after = own[at + 1];
      if (after !== undefined) next.set(box, after);
    }
  }
  const later = new Set(next.values());
  return boxes.filter((box) => !later.has(box)).map((first) => {
    const row = [first];
    for (let box = next.get(first); box !== undefined; box = next.get(box)) row.push(box);
    return row;
  });
}

/** For each length, the first of that many free ports in a row. */
async function freePorts(lengths: readonly number[]): Promise<number[]> {
  const servers: Server[] = [];
  async function listen(port: number): Promise<number> {
    const server = createServer().listen(port, host);
    await once(server, "listening");
    servers.push(server);
    return (server.address() as AddressInfo).port;
  }
  async function listenInRow(length: number): Promise<number> {
    for (let tries = 1;; tries++) {
      const first = randomInt(rowPorts.from, rowPorts.below - length);
      try {
        for (let at = 0; at < length; at++) await listen(first + at);
        return first;
      } catch (error) {
        if (tries === rowTriesMax) throw error;
      }
    }
  }
  try {
    const firsts: number[] = [];
    for (const length of lengths) {
      firsts.push(await (length === 1 ? listen(0) : listenInRow(length)));
    }
    return firsts;
  } finally {
    await Promise.all(servers.map((server) => new Promise((done) => server.close(done))));
  }
}
