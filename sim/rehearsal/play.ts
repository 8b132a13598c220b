// What a rehearsal adds to the play of a grid: requests around each upgrade, and checks. In the end the replicas of every
// group catch up with each other, and then have the same state. A plain run compares only those that happen to be
// equally far, and only for agents with `boxes`.

import { randomInteger } from "../../core/random.ts";
import { GroupJudge, type Judge, paxosGroup, vrGroup } from "../grid/replicated.ts";
import type { Play, Stage } from "../runs/scenario.ts";
import { consensusOf } from "../world/upgrade.ts";
import type { World } from "../world/world.ts";
import { groupsIn, hasVersion } from "./groups.ts";
import type { Program } from "./mismatch.ts";

/** How long replicas may differ once all have the new code: one of them has yet to hand its state to the others. */
const settleMs = 3000;

/** How long after an upgrade each client that waits for nothing makes a request, at most. */
const callMsMax = 200;

/** The play of a run in which boxes are upgraded to `next`. */
export function rehearsed(play: Play, stage: Stage<string>, next: Program): Play {
  const { world, random, violated } = stage;
  const agreement = new Agreement(world, next, violated);
  let thrown: string | undefined;
  let isHealed = false;
  const callAll = () => {
    for (const box of world.grid.boxes) {
      world.at(world.now + randomInteger(random, 1, callMsMax), () => isHealed || play.call?.(box));
    }
  };
  callAll();
  world.observe((event) => {
    if (event.kind === "upgrade") callAll();
    if (event.kind !== "note" || event.note.event !== "agent.faulted") return;
    // An actor starts its agent again, so the world sees no fault.
    const { agent, detail } = event.note;
    const name = (agent && world.grid.agents.get(agent)?.attrs.name) ?? agent;
    const code = world.oldBoxes.includes(event.box) ? "old" : "new";
    thrown ??= `Agent "${name}" faulted with the ${code} code: ${Object(detail).why}`;
  });
  return {
    ...play,
    done: () => thrown === undefined ? play.done() : violated(thrown),
    healed(core) {
      isHealed = true;
      play.healed?.(core);
    },
    converged: () => (play.converged?.() ?? true) && agreement.isReached(),
  };
}

/** Watches the groups of a run until their replicas have the new version, and agree. */
class Agreement {
  readonly #world: World;
  /** The groups that have not been seen to agree. */
  #open: readonly Judge[];
  #beganAt: number | undefined;

  constructor(world: World, next: Program, violated: (what: string) => never) {
    this.#world = world;
    this.#open = groupsIn(next).map((group) => {
      const boxes = new Map(group.map(({ id, box }) => [id, box]));
      return group.every(({ type }) => consensusOf(next.definitions.get(type)) === "paxos")
        ? new GroupJudge(paxosGroup, world, boxes, violated)
        : new GroupJudge(vrGroup, world, boxes, violated);
    });
  }

  /** Whether every group has agreed. Call it after each event, once all is answered. */
  isReached(): boolean {
    this.#beganAt ??= this.#world.now;
    const isLate = this.#world.now >= this.#beganAt + settleMs;
    this.#open = this.#open.filter((judge) => {
      const members = judge.members();
      if (!judge.agree(members) || !members.every((id) => hasVersion(this.#world, id))) return true;
      if (isLate) judge.requireEqual(members);
      return !judge.areEqual(members);
    });
    return this.#open.length === 0;
  }
}
