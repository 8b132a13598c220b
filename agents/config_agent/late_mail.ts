// Keeps the mail of an agent that a change has ended from a later one with the same name. A new group counts its views
// and terms from the beginning, so it would take such mail for news:
//
// 1. A replica on box A sends a message of view 2, which is slow. A change removes its group.
// 2. The next change founds a group of that name, on the same boxes.
// 3. The message arrives on B, whose new replica follows it into a view that its group never had.
//
// Links keep their order. So all that A sends after its config agent has spoken of the later change is of the later agents.

import { configAgentOn } from "../../core/grid/change.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";

const placesIn = ({ agents }: Grid) =>
  new Set(Array.from(agents.values(), ({ id, box }) => `${id} ${box}`));

/** What one box knows of the agents that have gone. It needs no disk, since no link outlives its box. */
export class LateMail {
  readonly #box: BoxId;
  #grid: Grid;
  /** Agents with their boxes, that the grid has had and has lost. */
  #gone = new Set<string>();
  /** Those that it has again, with the number of the change that has brought them back. */
  readonly #back = new Map<string, number>();
  /** For each box, the latest change that it has spoken of, and when it first did. */
  readonly #heard = new Map<BoxId, { readonly number: number; readonly at: number }>();

  constructor(box: BoxId, grid: Grid) {
    this.#box = box;
    this.#grid = grid;
  }

  /** The box runs a stage of the change with this number. */
  follow(grid: Grid, number: number): void {
    const places = placesIn(grid);
    for (const place of this.#gone.intersection(places)) this.#back.set(place, number);
    this.#gone = this.#gone.union(placesIn(this.#grid)).difference(places);
    this.#grid = grid;
  }

  /** What `peer` sends from `at` on is of the change with this number, or of a later one. */
  hear(peer: BoxId, number: number, at: number): void {
    if (number > (this.#heard.get(peer)?.number ?? 0)) this.#heard.set(peer, { number, at });
  }

  /**
   * Whether to drop a message from another box. Must see all of them.
   *
   * @param at When it was sent, on a link that may not keep its order.
   */
  isLate(peer: BoxId, { from, to, message }: Envelope, at = 0): boolean {
    if (message.type === "ovid.position" && from === configAgentOn(peer)) {
      this.hear(peer, Number(message.number), at);
    }
    if (this.#gone.size + this.#back.size === 0 || from === configAgentOn(peer)) return false;
    const sender = `${from} ${peer}`;
    const receiver = `${to} ${this.#box}`;
    if (this.#gone.has(sender)) return true;
    const since = Math.max(this.#back.get(sender) ?? 0, this.#back.get(receiver) ?? 0);
    const heard = this.#heard.get(peer) ?? { number: 0, at };
    return since > 0 && (heard.number < since || at < heard.at);
  }
}
