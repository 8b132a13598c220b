// The fault `hungDisk`: a disk finishes no write, while its box goes on running.

import type { BoxId } from "../../core/id.ts";
import { remarkNote } from "../world/service_words.ts";
import type { World } from "../world/world.ts";

/** Returns whether that has changed anything. */
export function setHanging(world: World, box: string, hangs: boolean): boolean {
  const { delay } = world.dataOn(box);
  if (delay.hangs === hangs) return false;
  const detail = hangs ? "its disk hangs" : "its disk works again";
  const note = { agent: undefined, event: remarkNote, detail };
  world.transcript.record({ kind: "note", atUs: world.nowUs, box: box as BoxId, note });
  delay.set(hangs ? Infinity : 0);
  return true;
}
