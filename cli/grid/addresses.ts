// The addresses at which a command dials boxes: their own, or those given by --at and --port-offset. In the grid and on
// the wire a box keeps its address as its name, even if it is reached by a host name, as in containers.

import { isLoopback, readBox } from "../../core/config/address.ts";
import type { Grid } from "../../core/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { type Call, type Flags, UsageError } from "../shell/command.ts";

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
 * @throws {UsageError} for a box that is not one of `boxes`, for an invalid address, and for one that other machines
 * can reach unless the grid has certificates or `--insecure` is given.
 */
export function readAddresses(
  call: Call,
  { boxes, security }: Pick<Grid, "boxes" | "security">,
): ReadonlyMap<BoxId, string> {
  const offset = call.integer("port-offset", 0, 65_535) ?? 0;
  const addresses = new Map(boxes.map((box) => [box, shiftPort(box, offset)]));
  for (const part of call.value("at")?.split(",") ?? []) {
    const [, boxText = "", address = ""] = /^([^=]+)=(.+)$/.exec(part) ?? [];
    const read = readBox(boxText);
    const box = boxes.find((each) => "box" in read && each === read.box);
    if (box === undefined) {
      throw refuse(part, `BOX=HOST:PORT with one of the boxes ${boxes.join(", ")}`);
    }
    const [, host = "", port = ""] = /^(\[[\da-fA-F:.]+\]|[\w.-]+):(\d{1,5})$/.exec(address) ?? [];
    if (host === "" || Number(port) < 1 || Number(port) > 65535) {
      throw refuse(part, "a name or an IP address and a port, such as store:5000");
    }
    if (!isLocal(host) && security === undefined && !call.has("insecure")) {
      throw refuse(
        part,
        'localhost, "security" in the grid, or --insecure, since other machines may reach it',
      );
    }
    addresses.set(box, address);
  }
  return addresses;
}

function shiftPort(box: BoxId, offset: number): string {
  const colon = box.lastIndexOf(":");
  const port = Number(box.slice(colon + 1)) + offset;
  if (port > 65535) {
    throw new UsageError(`Cannot shift box ${box} by ${offset}, expected a port up to 65535`);
  }
  return `${box.slice(0, colon)}:${port}`;
}

function isLocal(host: string): boolean {
  const read = readBox(`${host}:1`);
  return host === "localhost" || read.box !== undefined && isLoopback(read.box);
}

function refuse(part: string, wanted: string): UsageError {
  return new UsageError(`Cannot use ${JSON.stringify(part)} for --at, expected ${wanted}`);
}
