// Rewrites a grid so that it runs on free ports of this machine.

import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { applyEdits, modify } from "jsonc-parser";
import { isAnyGatewayEntry } from "../../core/grid/gateway.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { findBox } from "../addresses.ts";
import { inspectGrid, refused } from "../grid_file.ts";

export interface LocalGrid {
  /** As it was written. */
  readonly grid: Grid;
  readonly text: string;
  /** The new address of each box. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly gateways: ReadonlyMap<string, { readonly box: string; readonly address: string }>;
  /** The old addresses of the boxes of each agent. */
  readonly homes: ReadonlyMap<string, readonly string[]>;
}

const host = "127.0.0.1";

export async function localGrid(path: string): Promise<LocalGrid> {
  const file = await inspectGrid(path, { runPlugins: false, insecure: true });
  const { grid, draft, source: { agentsPath } } = file;
  if (grid === undefined) throw refused("run", path, file.problems);
  const entries = [...grid.agents.values()];
  const served = entries.filter((entry) => isAnyGatewayEntry(entry) && draft.agents.has(entry.id));
  const ports = await freePorts(grid.boxes.length + served.length);
  const addresses = new Map<string, string>(
    grid.boxes.map((box) => [box, `${host}:${ports.pop()}`]),
  );
  // Edits of the text leave long numbers their digits.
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

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, host));
  try {
    await Promise.all(servers.map((server) => once(server, "listening")));
    return servers.map((server) => (server.address() as AddressInfo).port);
  } finally {
    await Promise.all(servers.map((server) => new Promise((done) => server.close(done))));
  }
}
