// Clocks that are set far ahead or behind, and right again. Once that has happened, the boxes tell each other their time
// with each heartbeat. That takes no messages, so that it changes nothing else in a run.

import type { BoxId } from "../../core/id.ts";
import { heartbeatMs } from "../../core/messages/membership.ts";
import { formatOffset } from "../../core/text/span.ts";
import { remarkNote } from "../world/service_words.ts";
import type { World } from "../world/world.ts";

export class WrongClocks {
  readonly #world: World;
  readonly #boxes: readonly string[];
  readonly #isCut: (from: string, to: string) => boolean;
  #hasBegun = false;

  /** @param boxes Those that compare their clocks. */
  constructor(
    world: World,
    boxes: readonly string[],
    isCut: (from: string, to: string) => boolean,
  ) {
    this.#world = world;
    this.#boxes = boxes;
    this.#isCut = isCut;
  }

  /** Sets the clocks of some boxes this far ahead of the true time; 0 sets them right. */
  set(boxes: readonly string[], aheadMs: number): void {
    const world = this.#world;
    for (const box of world.grid.boxes.filter((each) => boxes.includes(each))) {
      const time = world.timeOfDay(box);
      if (time.aheadMs === aheadMs) continue;
      if (!this.#hasBegun) this.#exchange();
      this.#hasBegun = true;
      time.aheadMs = aheadMs;
      const detail = `its clock is set ${aheadMs === 0 ? "right" : formatOffset(aheadMs)}`;
      const note = { agent: undefined, event: remarkNote, detail };
      world.transcript.record({ kind: "note", atUs: world.nowUs, box, note });
    }
  }

  #exchange(): void {
    const world = this.#world;
    const boxes = world.grid.boxes.filter((box) => this.#boxes.includes(box));
    const runs = (box: BoxId) => world.isUp(box) && !world.isPaused(box);
    for (const box of boxes.filter(runs)) {
      const timeOf = (peer: BoxId) =>
        runs(peer) && !this.#isCut(peer, box) ? world.timeOfDay(peer).own : undefined;
      const peers = boxes.filter((peer) => peer !== box);
      world.timeOfDay(box).hear(new Map(peers.map((peer) => [peer, timeOf(peer)])));
    }
    world.at(world.now + heartbeatMs.busy, () => this.#exchange());
  }
}
