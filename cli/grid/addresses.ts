// The addresses at which a command dials boxes: their own, or those given by --at and
// --port-offset.

import { findBox, type ReachOptions, validateAddress } from "../../admin/addresses.ts";
import { readBox } from "../../core/config/address.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { badValue, type Flags, type ParsedArguments, UsageError } from "../shell/command.ts";
import { asFlag } from "../shell/flag_name.ts";

/** The flags of every subcommand that dials boxes. */
export const addressFlags: Flags = {
  "--port-offset N": "Add N to the port of each box",
  "--at BOX=HOST:PORT,...":
    "Connect to these boxes at these addresses, such as the containers of ovid export compose",
};

/** The flags of every subcommand that talks to boxes as a client. */
export const clientFlags: Flags = {
  ...addressFlags,
  "--identity NAME":
    "Use the certificate of this client or box; default: client, or the box of this machine",
};

/**
 * The address to dial for each box.
 *
 * @throws {UsageError} for a box that is not one of `boxes`, for an invalid address, and for one
 * that other machines can reach unless the grid has certificates or `--insecure` is given.
 */
export function readAddresses(
  call: ParsedArguments,
  { boxes, security }: Pick<Grid, "boxes" | "security">,
): ReadonlyMap<BoxId, string> {
  const addresses = new Map(boxes.map((box) => [box, shiftedAddress(call, box)]));
  for (const part of call.value("at")?.split(",") ?? []) {
    const [, boxText = "", address = ""] = /^([^=]+)=(.+)$/.exec(part) ?? [];
    const box = findBox({ boxes }, boxText);
    if (box === undefined) {
      throw badValue("--at", part, `BOX=HOST:PORT with one of the boxes ${boxes.join(", ")}`);
    }
    const wanted = validateAddress(address, security !== undefined || call.has("insecure"), asFlag);
    if (wanted !== undefined) throw badValue("--at", part, wanted);
    addresses.set(box, address);
  }
  return addresses;
}

/**
 * Reads the --at of a client. During a change, the grid that runs has other boxes than its file. So
 * if --at names all boxes of the file, it may name more. Otherwise an unknown box is probably
 * misspelled.
 */
export function readClientAddresses(
  call: ParsedArguments,
  grid: Pick<Grid, "boxes" | "security">,
): ReadonlyMap<BoxId, string> {
  const named = boxesOfAt(call);
  const namesAll = grid.boxes.every((box) => named.includes(box));
  return readAddresses(call, namesAll ? { ...grid, boxes: named } : grid);
}

export function readPortOffset(call: ParsedArguments): number {
  return call.integer("port-offset", 0, 65_535) ?? 0;
}

/** A box's address plus --port-offset, for a box that only a later version of the grid has. */
export function shiftedAddress(call: ParsedArguments, box: BoxId): string {
  const offset = readPortOffset(call);
  const colon = box.lastIndexOf(":");
  const port = Number(box.slice(colon + 1)) + offset;
  if (port > 65535) {
    throw new UsageError(`Cannot shift box ${box} by ${offset}, expected a port up to 65535`);
  }
  return `${box.slice(0, colon)}:${port}`;
}

/** The flags about addresses and certificates, as options of the library. */
export function readReach(
  call: ParsedArguments,
  grid: Grid,
): ReachOptions & { identity: string | undefined } {
  const addresses = [...readClientAddresses(call, grid)];
  const further = new Map(addresses.filter(([box]) => !grid.boxes.includes(box)));
  return {
    identity: call.value("identity"),
    addresses: Object.fromEntries(addresses.filter(([box]) => !further.has(box))),
    addressOfNew: (box) => further.get(box) ?? shiftedAddress(call, box),
    useSecret: !call.has("insecure"),
  };
}

/** Like {@linkcode readReach}, for a grid file that may lack boxes of the running grid. */
export function readOpenReach(call: ParsedArguments, grid: Grid): ReachOptions {
  return readReach(call, withBoxesOfAt(call, grid));
}

/** A copy of a grid that also has the boxes that only --at names. */
export function withBoxesOfAt(call: ParsedArguments, grid: Grid): Grid {
  return { ...grid, boxes: [...new Set([...grid.boxes, ...boxesOfAt(call)])] };
}

function boxesOfAt(call: ParsedArguments): BoxId[] {
  const parts = call.value("at")?.split(",") ?? [];
  return parts.flatMap((part) => readBox(part.split("=", 1).join()).box ?? []);
}
