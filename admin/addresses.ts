// The addresses at which boxes are reached. In the grid and on the wire a box keeps its address as its name, even if it
// is reached by a host name, as in containers.

import { isLoopback, readBox } from "../core/config/address.ts";
import type { Grid } from "../core/grid/grid.ts";
import type { BoxId } from "../core/id.ts";
import type { OptionNamer } from "../core/text/option_name.ts";
import type { Forwarding } from "../transport/secret.ts";
import { gridError, optionError } from "./error.ts";
import type { CheckedGrid } from "./load.ts";
import type { OptionTable } from "../core/text/option_table.ts";

/** How to reach the boxes of a grid. */
export interface ReachOptions {
  /** Other addresses of some boxes, such as `{ "10.0.0.1:5000": "store:5000" }`. Default: those in the grid. */
  readonly addresses?: { readonly [box: string]: string } | undefined;
  /**
   * Whether to use the secret beside the grid's data. Only boxes of one machine can share it. Default: true, unless the
   * grid was loaded as `insecure`.
   */
  readonly useSecret?: boolean | undefined;
  /**
   * The address of a box that a change has added, and that the grid file lacks. Default: its name. For any other box it
   * must ignore `addresses`, since a difference between the two tells that the user has chosen the address.
   *
   * @internal
   */
  readonly addressOfNew?: ((box: BoxId) => string) | undefined;
}

export const reachOptions: OptionTable<ReachOptions> = {
  addresses: true,
  useSecret: true,
  addressOfNew: true,
};

/** The box of `grid` that `text` names, if any. */
export function findBox({ boxes }: Pick<Grid, "boxes">, text: string): BoxId | undefined {
  const { box } = readBox(text);
  return boxes.find((each) => each === box);
}

/**
 * The box of `grid` that `text` names.
 * @throws {OvidError} `option.invalid` if `text` names no box of `grid`.
 */
export function boxOf(grid: Grid, text: string): BoxId {
  const box = findBox(grid, text);
  if (box !== undefined) return box;
  const expected = `expected one of ${grid.boxes.join(", ")}`;
  throw gridError("option.invalid", `Unknown box ${JSON.stringify(text)}, ${expected}`);
}

/**
 * The address of each box.
 *
 * @throws {OvidError} `option.invalid`
 */
export function addressesOf(
  { grid, insecure, nameOption }: CheckedGrid,
  { addresses = {} }: ReachOptions,
): ReadonlyMap<BoxId, string> {
  const all = new Map<BoxId, string>(grid.boxes.map((box) => [box, box]));
  for (const [name, address] of Object.entries(addresses)) {
    const box = boxOf(grid, name);
    if (address === box) continue;
    const wanted = validateAddress(address, insecure || grid.security !== undefined, nameOption);
    if (wanted !== undefined) throw optionError(JSON.stringify(address), `box ${box}`, wanted);
    all.set(box, address);
  }
  return all;
}

/** Maps each address that the user has given for a box to the box's usual one, since it may be a tunnel to that. */
export function forwardingOf(
  given: Iterable<readonly [BoxId, string]>,
  usualOf: (box: BoxId) => string = (box) => box,
): Forwarding {
  const usual = new Map(Array.from(given, ([box, address]) => [address, usualOf(box)]));
  return (address) => usual.get(address);
}

/** What is expected in place of `address`; undefined if a box may have it. */
export function validateAddress(
  address: string,
  mayBeRemote: boolean,
  nameOption: OptionNamer,
): string | undefined {
  const [, host = "", port = ""] = /^(\[[\da-fA-F:.]+\]|[\w.-]+):(\d{1,5})$/.exec(address) ?? [];
  if (host === "" || Number(port) < 1 || Number(port) > 65535) {
    return "a name or an IP address and a port, such as store:5000";
  }
  if (mayBeRemote || isLocal(host)) return undefined;
  const insecure = nameOption("insecure");
  return `localhost, "security" in the grid, or ${insecure}, since other machines may reach it`;
}

function isLocal(host: string): boolean {
  const read = readBox(`${host}:1`);
  return host === "localhost" || read.box !== undefined && isLoopback(read.box);
}
