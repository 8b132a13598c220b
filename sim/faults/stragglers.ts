// Mail within a group that arrives several leaders late. After a random delay nearly all of it would find a replica that
// awaits nothing of its kind. So a message arrives just ahead of a later one of its type, for which it may be taken.

import { deriveSeed, pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import type { Mail } from "../world/event.ts";
import type { World } from "../world/world.ts";
import type { FaultAct, Groups } from "./schedule.ts";

type Stall = Extract<FaultAct, { kind: "straggler" }>;

interface Held {
  readonly release: () => void;
  /** It may arrive once there have been this many elections in the run. */
  readonly elections: number;
}

/** How many elections a message waits for, at most. */
const electionsMax = 3;

/** How long a leader lasts while mail is held back, if the play can move it. */
const turnMs = [5, 80] as const;

/** The mail that is held back in a run. */
export class Stragglers {
  readonly #world: World;
  readonly #boxes: ReadonlySet<string>;
  readonly #count: (mark: string) => void;
  readonly #lead: ((box: string) => void) | undefined;
  readonly #random: Random;
  readonly #stalls = new Set<Stall>();
  /** By receiver and type. */
  readonly #held = new Map<string, Held[]>();
  #elections = 0;
  #endIntercept: (() => void) | undefined;
  #movesLeader = false;

  /** @param lead See `Play.lead`. */
  constructor(
    world: World,
    { boxes, elected }: Groups,
    count: (mark: string) => void,
    lead: ((box: string) => void) | undefined,
  ) {
    this.#lead = lead;
    this.#world = world;
    this.#boxes = new Set(boxes);
    this.#count = count;
    this.#random = seededRandom(deriveSeed(world.seed, "stragglers"));
    world.observe((event) => {
      if (event.kind === "note" && elected.includes(event.note.event)) this.#elections++;
    });
  }

  /** Holds back mail until {@linkcode end}. */
  begin(stall: Stall): void {
    this.#stalls.add(stall);
    this.#endIntercept ??= this.#world.intercept((mail, release) => this.#intercept(mail, release));
    if (!this.#movesLeader) this.#moveLeader();
  }

  /** By themselves leaders change about twice in a run, which is too seldom. */
  #moveLeader(): void {
    this.#movesLeader = this.#stalls.size > 0 && this.#lead !== undefined;
    if (!this.#movesLeader) return;
    this.#lead?.(pick(this.#random, [...this.#boxes]) ?? "");
    const atMs = this.#world.now + randomInteger(this.#random, ...turnMs);
    this.#world.at(atMs, () => this.#moveLeader());
  }

  /** What is held back by now stays so. */
  end(stall: Stall): void {
    this.#stalls.delete(stall);
  }

  /** All that is still held back arrives now. */
  heal(): void {
    this.#stalls.clear();
    this.#endIntercept?.();
    for (const held of this.#held.values()) for (const { release } of held) release();
    this.#held.clear();
  }

  #intercept(mail: Mail, release: () => void): boolean {
    if (!this.#boxes.has(mail.from) || !this.#boxes.has(mail.to)) return false;
    const { to, message } = mail.envelope;
    const held = this.#held.getOrInsertComputed(`${to} ${message.type}`, () => []);
    const isHeld = this.#isStalled(mail);
    const due = held.findIndex(({ elections }) => elections <= this.#elections);
    if (due >= 0) {
      this.#count("fault.straggler");
      held.splice(due, 1)[0]?.release();
    }
    if (!isHeld) return false;
    const elections = this.#elections + randomInteger(this.#random, 1, electionsMax);
    held.push({ release, elections });
    return true;
  }

  #isStalled({ from, to }: Mail): boolean {
    for (const { box, way, percent } of this.#stalls) {
      const isIts = (way !== "out" && to === box) || (way !== "in" && from === box);
      if (isIts && 100 * this.#random() < percent) return true;
    }
    return false;
  }
}
