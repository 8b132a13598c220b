// Finds the ports that servers of an earlier run have left in TIME_WAIT. A server without
// SO_REUSEADDR cannot listen there for a minute. Linux refuses a listener with that option, such as
// our probe, only if the earlier server lacked it. So servers that set it wait at most once, for
// the ports that the previous submission may have left.

import { accepts } from "./conversation.ts";
import { readProc } from "./threads.ts";
import { until } from "./wait.ts";

/** How long TIME_WAIT lasts on Linux. */
export const timeWaitMs = 60_000;

/** The longest wait for a port. It has a margin, since the kernel's TIME_WAIT timers are coarse. */
export const busyMsMax = timeWaitMs + 15_000;

const poll = { firstMs: 250, factor: 1, mostMs: 250 };

// The course's handout allows a range of ports for links, and suggests 20000 + ID.
const isAllowed = (port: number) => port >= 20_000 && port < 30_000;
const isSuggested = (port: number) => port >= 20_000 && port < 20_010;

/** What is known about the ports of the servers' links, which no script names. */
export interface LinkClues {
  /**
   * The result of {@linkcode closingPorts} before the grading: these ports belong to other
   * programs.
   */
  readonly before: readonly number[];
  /**
   * Whether a server has reported that its port is in use. Any program may have left that port in
   * TIME_WAIT, such as the last submission.
   */
  readonly wasRefused: boolean;
  /**
   * Whether the ports in `before` may still be in TIME_WAIT, and so make a server fail silently.
   */
  readonly isEarly?: boolean;
}

/**
 * The ports that have no listener but may still refuse a server. It checks the ports that a script
 * names, and those of links.
 */
export async function busyPorts(named: readonly number[], clues: LinkClues): Promise<number[]> {
  const mayBlock = (port: number) =>
    clues.before.includes(port)
      ? clues.isEarly &&
        (named.includes(port) || isSuggested(port) || isAllowed(port) && isTaken(port))
      : isTaken(port);
  const busy = new Set(closingPorts().filter((port) => clues.wasRefused || mayBlock(port)));
  for (const port of named) if (isTaken(port) && !await accepts(port)) busy.add(port);
  return [...busy];
}

/**
 * Waits until servers can listen on these ports. Returns those where they still cannot after
 * {@linkcode busyMsMax}.
 */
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

/** The ports outside the ephemeral range that have only orphaned connections, as in TIME_WAIT. */
export function closingPorts(): number[] {
  const [chosenFrom = 0, chosenTo = 0] = readProc("sys/net/ipv4/ip_local_port_range").split(/\s+/)
    .map(Number);
  const closing = new Set<number>();
  const owned = new Set<number>();
  // Read the thread's own tables, since it may have its own network namespace; see jail.ts.
  const tables = readProc("thread-self/net/tcp") + readProc("thread-self/net/tcp6");
  for (const row of tables.split("\n")) {
    const [, local = "", , , , , , , , inode] = row.trim().split(/\s+/);
    const port = parseInt(local.split(":")[1] ?? "", 16);
    if (port < chosenFrom || port > chosenTo) (inode === "0" ? closing : owned).add(port);
  }
  return [...closing.difference(owned)];
}
