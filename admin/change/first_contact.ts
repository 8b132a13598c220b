// A box with an empty disk cannot tell whether its grid is new, or whether it has lost its data and was given an old file.
// That file may name none of the boxes that run. But those ask a missing box several times a second
// (grid_poller.ts), so the box listens for a moment before it runs any agent, and asks back.

import { readBox } from "../../core/config/address.ts";
import type { BoxId } from "../../core/id.ts";
import { EarlyListener } from "../../transport/mesh/early_listener.ts";
import { validateBox } from "../../transport/identity.ts";
import { systemClock } from "../../transport/clock.ts";
import type { Connection, Listener } from "../../transport/transport.ts";
import { pollMs } from "./grid_poller.ts";
import type { Testimony } from "./testimony.ts";
import { formatFrame } from "../../transport/wire.ts";
import { wireVersion } from "../../transport/wire_version.ts";

/** How long it listens. Every first start of a grid with data takes this much longer. */
export const listenMs = 5 * pollMs;

export interface FirstContactOptions {
  /** The answers of the boxes that its file names. */
  readonly asked: Promise<readonly Testimony[]>;
  /** Asks a box that says it listens at `told`. */
  readonly ask: (box: BoxId, told: string | undefined) => Promise<Testimony | undefined>;
  /** Whether an answer makes further waiting needless. */
  readonly isEnough: (testimony: Testimony) => boolean;
}

/** Returns what the box has heard, and the listener for its mesh. With `isBlank`, its folder names no replica. */
export function awaitFirstContact(
  port: Listener,
  { asked, ask, isEnough }: FirstContactOptions,
  isBlank = false,
): { readonly listener: Listener; readonly heard: Promise<Testimony[]> } {
  const heard: Testimony[] = [];
  const callers = new Map<BoxId, Promise<void>>();
  const over = Promise.withResolvers<void>();
  let isOver = false;
  const hear = (testimony: Testimony | undefined) => {
    if (testimony !== undefined && heard.push(testimony) && isEnough(testimony)) over.resolve();
  };
  const listener = new EarlyListener(port, ({ starts, at, isChanged, witness }, from) => {
    if (witness === true && isBlank) sayNothingHeard(from);
    if (typeof starts !== "string") return true;
    const { box } = readBox(starts);
    if (!isOver && isChanged === true && box && validateBox(from, box) === undefined) {
      const told = typeof at === "string" ? at : undefined;
      callers.getOrInsertComputed(
        box,
        () => ask(box, told).then((answer) => answer ? hear(answer) : void callers.delete(box)),
      );
    }
    // It has nothing to tell yet, and the other box need not wait for that.
    return false;
  });
  const timer = systemClock.startTimer(listenMs, over.resolve);
  async function wait(): Promise<Testimony[]> {
    try {
      (await asked).forEach(hear);
      await over.promise;
    } finally {
      isOver = true;
      timer.stop();
    }
    await Promise.all(callers.values());
    return heard;
  }
  return { listener, heard: wait() };
}

/**
 * The answer to ../start/lost_disk.ts of a box that starts with an empty disk. Without it, the boxes of a new grid would all wait
 * for each other's status.
 */
export const nothingHeard = "it starts with an empty disk";

function sayNothingHeard(to: Connection): void {
  const hello = { ovid: wireVersion, refused: nothingHeard };
  const line = formatFrame({ kind: "hello", hello }, "grid");
  const close = () => to.close();
  to.write(new TextEncoder().encode(`${line}\n`)).then(close, close);
}
