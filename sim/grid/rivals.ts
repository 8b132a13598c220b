// Aims a second request at an entity while it waits. Such a wait takes a few milliseconds, so chance seldom hits it.

import { ownNameOf } from "../../core/grid/grid.ts";
import type { Aim } from "../generated/knowledge.ts";
import type { Stage } from "../runs/scenario.ts";

/** A client that can be aimed. */
export interface Rival {
  /** Makes its next request now, unless it is busy or has made too many. Returns whether it has. */
  askAt(aim: Aim): boolean;
}

/** The shares of requests, and of attempts of activities, that get a rival. */
const shares = { request: 0.25, attempt: 0.5 };

/** A rival follows a request within this time, and mostly much sooner. */
const delayMsMax = 20;

export class Rivals {
  readonly clients: Rival[] = [];
  readonly #stage: Stage<never>;

  constructor(stage: Stage<never>) {
    this.#stage = stage;
    const { world, random } = stage;
    world.observe((event) => {
      if (event.kind !== "output" || event.output.output.device !== "activity") return;
      const { output } = event.output.output;
      const entry = world.grid.agents.get(event.output.agent);
      if (output.type !== "start" || entry === undefined || random() >= shares.attempt) return;
      world.at(world.now, () => this.#send({ agent: ownNameOf(entry), key: output.key }));
    });
  }

  /** Call it when a request is first sent. */
  follow(aim: Aim, isWaiting: () => boolean): void {
    const { world, random } = this.#stage;
    if (random() >= shares.request) return;
    world.at(world.now + delayMsMax * random() * random() * random(), () => {
      if (isWaiting()) this.#send(aim);
    });
  }

  #send(aim: Aim): void {
    if (this.clients.some((each) => each.askAt(aim))) this.#stage.count("requests while one waits");
  }
}
