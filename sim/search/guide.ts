// Coverage-guided search, as in fuzzers. New seeds soon reach only the situations that earlier ones
// have reached. So the search replays a run up to a moment that few runs had, and adds a fault
// there. That may lead to a rarer moment, which a later run aims at. Each run is still a seed with
// a script, so one command repeats it.

import { deriveSeed, pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { drawLength, type FaultAct } from "../faults/schedule.ts";
import { calmMsDefault, type Changes, climateOf, exposureOf, makePlan } from "./plan.ts";
import type { Scenario } from "./scenario.ts";
import type { WorldEvent } from "../world/event.ts";

/** The seed and the changes that define one run. */
export interface SeedTrial {
  readonly seed: bigint;
  readonly changes: Changes;
}

/** Something that happened on a box: a start, a note, a record or a message. */
export interface RunMoment {
  /**
   * The event's label, preceded by those of the box's two latest notes or starts. Moments of
   * different runs count as the same if their names are equal.
   */
  readonly name: string;
  readonly atUs: number;
  readonly box: string;
  /** The sender of the box's latest message; the box itself if it has had none. */
  readonly peer: string;
}

/**
 * The labels of a box's two latest distinct notes or starts, and the sender of its latest message.
 */
interface Past {
  earlier: string;
  later: string;
  peer: string;
}

/** Collects the moments of a run, each the first time that it happens. */
export class MomentCollector {
  readonly #moments = new Map<string, RunMoment>();
  readonly #pasts = new Map<string, Past>();

  get moments(): RunMoment[] {
    return [...this.#moments.values()];
  }

  /** An observer for the run. */
  readonly see = (event: WorldEvent): void => {
    const label = labelOf(event);
    if (label === undefined) return;
    const box = "box" in event ? event.box : event.to;
    const past = this.#pasts.getOrInsertComputed(
      box,
      () => ({ earlier: "", later: "", peer: box }),
    );
    const name = `${past.earlier} ${past.later} ${label}`;
    if (event.kind === "mail") past.peer = event.from;
    else if (event.kind !== "append" && label !== past.later && label !== past.earlier) {
      [past.earlier, past.later] = [past.later, label];
    }
    if (this.#moments.has(name)) return;
    this.#moments.set(name, { name, atUs: event.atUs, box, peer: past.peer });
  };
}

function labelOf(event: WorldEvent): string | undefined {
  if (event.kind === "note") return event.note.event;
  if (event.kind === "start" || event.kind === "append") return event.kind;
  if (event.kind !== "mail" || event.fate !== "delivered") return undefined;
  return event.envelope.message.type;
}

/** A moment that runs have reached. */
interface Target {
  runs: number;
  /** One run that has reached the moment at a time when a fault may be injected. */
  example?: { readonly trial: SeedTrial; readonly moment: RunMoment };
}

/** Bounds the memory if an agent puts data into the names of its notes. */
const targetsMax = 100_000;
/** The most faults that the search adds to one seed. */
const stepsMax = 12;
/** The longest delay between a moment and the fault that is aimed at it. */
const delayUsMax = 3000;
/** About how many runs the moving averages in `Guide.#yields` cover. */
const yieldRuns = 50;
/**
 * New seeds and aimed faults each get at least this share of the runs, so that the yields of both
 * stay known.
 */
const shareMin = 0.1;

/** Chooses the runs of a search by what earlier ones have reached. */
export class Guide {
  readonly #scenario: Scenario;
  readonly #random: Random;
  /** How many steps the user's own script has. */
  readonly #ownSteps: number;
  readonly #targets = new Map<string, Target>();
  /**
   * The moving average of new moments for each run: of fresh seeds, and of runs with aimed faults.
   */
  readonly #yields = { fresh: 1, aimed: 1 };

  /** @param first The first run of the search. Its seed decides the guide's choices. */
  constructor(scenario: Scenario, first: SeedTrial) {
    this.#scenario = scenario;
    this.#random = seededRandom(deriveSeed(first.seed, "guide"));
    this.#ownSteps = first.changes.script?.length ?? 0;
  }

  /** How many different moments the runs have reached. */
  get reached(): number {
    return this.#targets.size;
  }

  /**
   * Records the moments of a run that passed. Aiming at a failed run would only find its failure
   * again.
   */
  learn(trial: SeedTrial, moments: readonly RunMoment[]): void {
    const { safetyMs } = makePlan(this.#scenario, trial.seed, trial.changes);
    const { calmMs = calmMsDefault } = this.#scenario;
    const steps = (trial.changes.script?.length ?? 0) - this.#ownSteps;
    const before = this.reached;
    for (const moment of moments) {
      if (this.reached >= targetsMax && !this.#targets.has(moment.name)) continue;
      const target = this.#targets.getOrInsert(moment.name, { runs: 0 });
      target.runs++;
      const mayStrike = moment.atUs >= 1000 * calmMs && moment.atUs + delayUsMax < 1000 * safetyMs;
      if (!mayStrike || steps >= stepsMax) continue;
      if (target.example === undefined || this.#random() * target.runs < 1) {
        target.example = { trial, moment };
      }
    }
    const kind = steps === 0 ? "fresh" : "aimed";
    this.#yields[kind] += (this.reached - before - this.#yields[kind]) / yieldRuns;
  }

  /**
   * Returns the next run with an aimed fault, or undefined if a new seed should run. The kind of
   * run that has lately found more moments is chosen more often.
   */
  next(): SeedTrial | undefined {
    const random = this.#random;
    const { fresh, aimed } = this.#yields;
    // The small constants give both kinds an equal share once neither finds anything.
    const share = (aimed * aimed + 1e-6) / (aimed * aimed + fresh * fresh + 2e-6);
    if (random() >= Math.min(1 - shareMin, Math.max(shareMin, share))) return undefined;
    const example = this.#drawExample();
    if (example === undefined) return undefined;
    const { trial: { seed, changes }, moment } = example;
    const { sizes, safetyMs } = makePlan(this.#scenario, seed, changes);
    const { victims } = exposureOf(this.#scenario, sizes, this.#scenario.grid(sizes).boxes);
    const spared = [...climateOf(this.#scenario, sizes).spares ?? [], ...changes.without ?? []];
    const acts = actsAt(moment).filter((act) =>
      !spared.some((kind) => kind === act.kind) && (!("box" in act) || victims.includes(act.box))
    );
    const act = pick(random, acts);
    if (act === undefined) return undefined;
    const atUs = moment.atUs + (random() < 0.5 ? 1 : randomInteger(random, 1, delayUsMax));
    const step = { atUs, forUs: drawLength(random, 1000 * safetyMs - atUs), act };
    return { seed, changes: { ...changes, script: [...changes.script ?? [], step] } };
  }

  /**
   * Draws a moment to aim at, with a strong bias towards rare ones. A run that aims at a moment
   * reaches it again, and so makes it less rare.
   */
  #drawExample(): Target["example"] {
    let drawn: Target["example"];
    let total = 0;
    for (const { runs, example } of this.#targets.values()) {
      if (example === undefined) continue;
      const weight = 1 / (runs * runs);
      total += weight;
      if (this.#random() * total < weight) drawn = example;
    }
    return drawn;
  }
}

/** The faults that may hit the box of a moment, or the sender of its latest message. */
function actsAt({ box, peer }: RunMoment): FaultAct[] {
  const own: FaultAct[] = [
    { kind: "kill", box },
    { kind: "powerCut", box },
    { kind: "pause", box },
    { kind: "partition", boxes: [box] },
  ];
  return peer === box ? own : [
    ...own,
    { kind: "powerCut", box: peer },
    { kind: "partition", boxes: [peer] },
    { kind: "partition", boxes: [box], from: [peer] },
  ];
}
