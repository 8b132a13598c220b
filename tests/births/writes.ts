// The clients of a grid, and the checks of their answers. The replicated machine is a list, and each
// write returns all of it. So an answer shows the whole history that its replica has committed.

import { z } from "zod";
import { defineMachine } from "../../agents/machine/machine.ts";
import { randomInteger } from "../../core/random.ts";
import type { World } from "../../sim/world/world.ts";

export const list = defineMachine({
  name: "list",
  doc: "Appends a number, and returns all numbers so far.",
  operation: z.object({ write: z.int() }),
  result: z.object({ writes: z.array(z.int()) }),
  initial: () => ({ writes: [] as number[] }),
  apply(state, { write }) {
    state.writes.push(write);
    return { writes: [...state.writes] };
  },
  isRead: () => false,
});

export type Violation = "lost write" | "two logs" | "two grid ids" | "fault" | "stall";

export class Writes {
  readonly acknowledged: number[] = [];
  readonly #world: World;
  readonly #violated: (kind: Violation, text: string) => void;
  #longest: readonly number[] = [];
  #last = 0;

  constructor(world: World, violated: (kind: Violation, text: string) => void) {
    this.#world = world;
    this.#violated = violated;
  }

  /** Lets a `vr_asker` make one write after another. */
  keepWriting(client: string): void {
    const world = this.#world;
    let [write, earlier] = [0, [] as number[]];
    const send = () => {
      [write, earlier] = [++this.#last, [...this.acknowledged]];
      world.line(client, JSON.stringify({ kind: "apply", operation: { write } }));
    };
    world.observe((event) => {
      if (event.kind !== "output" || event.output.agent !== client) return;
      const { kind, result } = JSON.parse(event.output.output.output.text);
      if (kind === "applied") {
        const lost = [...earlier, write].filter((each) => !result.writes.includes(each));
        if (lost.length > 0) this.#violated("lost write", `${client}'s answer lacks ${lost}`);
        this.requireOneLog(client, result.writes);
        this.acknowledged.push(write);
      }
      world.at(world.now + randomInteger(world.random, 1, 150), send);
    });
    send();
  }

  /** Of any two committed logs, one must be the beginning of the other. */
  requireOneLog(who: string, writes: readonly number[]): void {
    const longest = this.#longest;
    if (writes.some((write, index) => write !== (longest[index] ?? write))) {
      this.#violated("two logs", `${who} has [${writes}], and another has [${longest}]`);
    } else if (writes.length > longest.length) this.#longest = [...writes];
  }
}
