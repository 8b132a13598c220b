// Finds the ports that servers of an earlier run have left in TIME_WAIT. A server without SO_REUSEADDR cannot listen there
// for a minute. Linux refuses a listener with that option, such as ours, only if the earlier server lacked it, so other
// servers never wait.

import { unlessThrown } from "../core/error.ts";
import { accepts } from "./conversation.ts";
import { until } from "./wait.ts";

/** TIME_WAIT lasts 60 s on Linux, and its timers are coarse. */
export const busyMsMax = 75_000;

const poll = { firstMs: 250, factor: 1, mostMs: 250 };

/** What is known about the ports of the servers' links, which no script names. */
export interface LinkClues {
  /** The result of {@linkcode closingPorts} before the grading: these ports belong to other programs. */
  readonly before: readonly number[];
  /** Whether a server has said that its port is in use. Any program may have left it, such as the last submission. */
  readonly wasRefused: boolean;
}

/** The ports without a listener on which a server may fail to listen: of those that a script names, and of links. */
export async function busyPorts(named: readonly number[], clues: LinkClues): Promise<number[]> {
  const closing = closingPorts();
  const busy = new Set(
    closing.filter((port) => clues.wasRefused || !clues.before.includes(port) && isTaken(port)),
  );
  for (const port of named) if (isTaken(port) && !await accepts(port)) busy.add(port);
  return [...busy];
}

/** Waits until servers can listen on these ports. Returns those where they still cannot after {@linkcode busyMsMax}. */
export async function untilFree(ports: readonly number[], signal?: AbortSignal): Promise<number[]> {
  const areFree = () =>
    !closingPorts().some((port) => ports.includes(port)) && !ports.some(isTaken);
  await until(areFree, performance.now() + busyMsMax, poll, { signal });
  return ports.filter(isTaken);
}

export function isTaken(port: number): boolean {
  try {
    Deno.listen({ hostname: "127.0.0.1", port }).close();
    return false;
  } catch (error) {
    return error instanceof Deno.errors.AddrInUse;
  }
}

/** The ports that programs chose themselves, and that have only connections which no process owns any more. */
export function closingPorts(): number[] {
  const [chosenFrom = 0, chosenTo = 0] = read("/proc/sys/net/ipv4/ip_local_port_range").split(/\s+/)
    .map(Number);
  const closing = new Set<number>();
  const owned = new Set<number>();
  // The thread may have a network of its own; see jail.ts.
  const tables = read("/proc/thread-self/net/tcp") + read("/proc/thread-self/net/tcp6");
  for (const row of tables.split("\n")) {
    const [, local = "", , , , , , , , inode] = row.trim().split(/\s+/);
    const port = parseInt(local.split(":")[1] ?? "", 16);
    if (port < chosenFrom || port > chosenTo) (inode === "0" ? closing : owned).add(port);
  }
  return [...closing.difference(owned)];
}

function read(file: string): string {
  // Only Linux has these files.
  return unlessThrown(() => Deno.readTextFileSync(file)) ?? "";
}
