// Drops packets between boxes and clients, with nftables. All connections come from 127.0.0.1, so
// each box runs in a Unix group of its own, and the connections that it opens are marked with that.

import { execute } from "../../rigs/execute.ts";
import { portOf } from "../harness/servers.ts";

/** The clients as one end of a link. The other ends are the addresses of boxes. */
export const clients = "clients";

export type Direction = readonly [from: string, to: string];

/** The Unix group in which a box must run. */
export const groupOf = portOf;

const markOf = (end: string): number => end === clients ? 0 : groupOf(end);

const nft = (commands: readonly string[]): Promise<void> => execute("nft", commands.join("; "));

/** Replaces the rules for earlier boxes, and lets all packets pass. */
export function resetFirewall(boxes: readonly string[]): Promise<void> {
  return nft([
    "add table ip faults",
    "flush table ip faults",
    "add chain ip faults marks { type filter hook output priority 0; }",
    "add chain ip faults drops { type filter hook input priority 0; }",
    ...boxes.map((box) =>
      `add rule ip faults marks ct state new meta skgid ${groupOf(box)} ct mark set ${markOf(box)}`
    ),
  ]);
}

/** Drops all packets in these directions, whichever end has opened the connection. */
export function drop(...directions: Direction[]): Promise<void> {
  const matches = directions.flatMap(([from, to]) => [
    ...to === clients ? [] : [`ct mark ${markOf(from)} tcp dport ${portOf(to)}`],
    ...from === clients ? [] : [`ct mark ${markOf(to)} tcp sport ${portOf(from)}`],
  ]);
  return nft(matches.map((match) => `add rule ip faults drops ${match} drop`));
}

/** Drops all packets between one of `some` and one of `others`, in both directions. */
export function partition(some: readonly string[], others: readonly string[]): Promise<void> {
  const both = (one: string, other: string): Direction[] => [[one, other], [other, one]];
  return drop(...some.flatMap((one) => others.flatMap((other) => both(one, other))));
}

export function healNetwork(): Promise<void> {
  return nft(["flush chain ip faults drops"]);
}
