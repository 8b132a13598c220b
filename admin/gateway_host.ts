// Moves the gateways of a box to another address. In a container, a port on loopback cannot be published.

import { isGateway } from "../core/grid/gateway.ts";
import type { Grid } from "../core/grid/grid.ts";
import { validateAddress } from "./addresses.ts";
import { gridError } from "./error.ts";
import type { LoadedGrid } from "./load.ts";

/**
 * The grid with gateways that listen on `host`. Each still accepts the names that it has accepted.
 *
 * @throws {OvidError} `option.invalid` unless a box could have that address, too.
 */
export function withGatewayHost(
  { grid, definitions, insecure, nameOption }: LoadedGrid,
  host: string | undefined,
): Grid {
  if (host === undefined) return grid;
  const address = `${host.includes(":") ? `[${host}]` : host}:1`;
  const wanted = /^[0-9a-z.:-]{1,253}$/.test(host) && !/^[^:]*:\d+$/.test(host)
    ? validateAddress(address, insecure || grid.security !== undefined, nameOption)
    : "a name or an IP address in small letters, without a port";
  if (wanted !== undefined) {
    const cannot = `Cannot use ${JSON.stringify(host)} for ${nameOption("gatewayHost")}`;
    throw gridError("option.invalid", `${cannot}, expected ${wanted}`);
  }
  const agents = new Map(grid.agents);
  for (const entry of grid.agents.values()) {
    if (!isGateway(definitions.get(entry.type) ?? {})) continue;
    const { hostname = [], hosts = [] } = entry.attrs;
    const moved = { hostname: host, public: true, hosts: [hosts, hostname].flat() };
    agents.set(entry.id, { ...entry, attrs: { ...entry.attrs, ...moved } });
  }
  return { ...grid, agents };
}
