// Listens at an address that the system may still hold for an old connection: one that ended within
// the last minute, or one that was assigned this port as its local port.

import { isInUse, isRefused, isUntried } from "./address.ts";
import { type Clock, systemClock } from "./clock.ts";
import { pause } from "./pause.ts";
import type { Connection, Listener, Transport } from "./transport.ts";
import { dialInTime } from "./dial.ts";

/** How long to wait for the system to free a port; Linux holds one for 60 s. */
const heldMsMax = 65_000;
const retryMs = 100;
/** How long to wait when the system cannot accept a connection. */
const acceptAgainMs = 50;
/** The longest that this machine takes to refuse a connection from itself. */
const refusedMsMax = 1000;

/**
 * Listens at `address`. If the address is in use but no program listens there, waits until it is free.
 *
 * @param waits Called once if the address is not free yet.
 * @throws {Error} if another program listens there, the address belongs to another machine, or `signal` aborts.
 */
export async function listenWhenFree(
  transport: Transport,
  address: string,
  signal: AbortSignal,
  waits: () => void,
  clock: Clock = systemClock,
): Promise<Listener> {
  const giveUpAt = clock.now() + heldMsMax;
  for (let isFirst = true;; isFirst = false) {
    try {
      return await transport.listen(address);
    } catch (error) {
      const isHeld = isInUse(error) && clock.now() < giveUpAt && !signal.aborted &&
        !await isServed(transport, address, signal, clock);
      if (!isHeld) throw error;
    }
    if (isFirst) waits();
    await pause(retryMs, signal, clock);
  }
}

/**
 * Checks that no program listens at `address`. Dials first, so that a vacant port is never opened:
 * a script that polls the port would think that the box is up.
 *
 * @throws {Error} if another program listens at `address`.
 */
export async function requireVacant(
  transport: Transport,
  address: string,
  clock: Clock = systemClock,
): Promise<void> {
  if (!await isServed(transport, address, new AbortController().signal, clock)) return;
  try {
    (await transport.listen(address)).close();
  } catch (error) {
    if (isInUse(error)) throw error;
  }
}

/**
 * Yields accepted connections until the listener is closed or `signal` aborts. A failed accept, as
 * for lack of file descriptors, is retried.
 *
 * @param failed Called for the first of several failures in a row, and when another program has taken the address.
 */
export async function* arrivals(
  listener: Listener,
  signal: AbortSignal,
  failed: (error: unknown) => void,
  clock: Clock = systemClock,
): AsyncGenerator<Connection, void> {
  for (let failure: "in use" | "other" | undefined; !signal.aborted;) {
    try {
      const connection = await listener.accept();
      if (connection === undefined) return;
      failure = undefined;
      yield connection;
    } catch (error) {
      const next = isInUse(error) ? "in use" : "other";
      if (failure === undefined || (next === "in use" && failure !== next)) failed(error);
      failure = next;
      await pause(acceptAgainMs, signal, clock);
    }
  }
}

/** Whether a program listens at `address`. A timeout counts as yes: the program may be stuck. */
async function isServed(
  transport: Transport,
  address: string,
  signal: AbortSignal,
  clock: Clock,
): Promise<boolean> {
  const dial = (limit: AbortSignal) => transport.dial(address, limit);
  try {
    (await dialInTime({ dial, dialMs: refusedMsMax, clock }, signal)).close();
    return true;
  } catch (error) {
    // Any other error, such as a failed handshake, means that some program listens.
    return !isRefused(error) && !isUntried(error);
  }
}
