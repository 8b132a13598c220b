// Draws what happens in a seed: a program, and the deploys that go wrong under its open run.

import { Dice } from "./dice.ts";
import {
  actNames,
  listsOf,
  type Part,
  partsOf,
  type Program,
  type Shape,
  sharedSignal,
  tickMs,
} from "./program.ts";

/** A bug in the activities of one part: a wrong signature, errors that are retried, or a final one. */
export interface Defect {
  readonly kind: "wrong" | "flaky" | "fatal";
  readonly id: number;
}

/** Changes that are meant to stay, but ignore the open run. */
const edits = ["input", "quote", "rename", "add", "add", "addChild", "remove", "swap"] as const;
/** Changes that the fix takes back. */
const bugs = ["throw", "throw", "throw", "wrong", "flaky", "fatal", "fatal"] as const;

export type Change = typeof edits[number] | typeof bugs[number];

export interface Incident {
  readonly change: Change;
  readonly program: Program;
  readonly defect?: Defect;
  /** The program that the fix deploys; undefined if the change stays. */
  readonly fix?: Program;
  /** The time before the deploy, and from then until the operator comes. */
  readonly calmTicks: number;
  readonly badTicks: number;
  /** When somebody cancels the run, if at all. */
  readonly cancel?: "beforeFix" | "beforeRepair" | "afterRepair" | "tickAfterRepair";
  /** How many ticks after that cancel a second one comes, if at all. */
  readonly secondCancelTicks?: number;
}

export interface Script {
  readonly program: Program;
  readonly incidents: readonly Incident[];
  /** When the boxes go from format 6 to 7; undefined if they begin with 7. */
  readonly upgrade: "withDeploy" | "withFix" | undefined;
  /** Whether the grid is now and then restored from a backup. */
  readonly hasRestores?: boolean;
  /** Whether a second operator acts on stale views, and the first may name steps by hand. */
  readonly hasColleague?: boolean;
}

export function drawScript(seed: number): Script {
  const dice = new Dice(seed, "script");
  const author = new Author(dice, new Dice(seed, "repeats"));
  const program = dice.oneIn(5)
    ? [author.list(1, 2), author.list(1, 3)]
    : [[...author.list(1, 3), author.part()]];
  const ticks = ticksOf(program.flat());
  const first = drawIncident(dice, author, program, ticks);
  const incidents = dice.oneIn(3)
    ? [first, drawIncident(dice, author, first.fix ?? first.program, ticks / 3)]
    : [first];
  const upgrade = dice.oneIn(4) ? dice.pick(["withDeploy", "withFix"]) : undefined;
  const hasColleague = !new Dice(seed, "operators").oneIn(3);
  return {
    program,
    incidents,
    upgrade,
    hasColleague,
    hasRestores: new Dice(seed, "restores").oneIn(4),
  };
}

/** Draws parts, each with an id of its own. */
class Author {
  #lastId = 0;

  /** @param repeats Draws what comes twice: an undo, a cancel, or the call of an activity. */
  constructor(readonly dice: Dice, readonly repeats: Dice) {}

  list(least: number, most: number, isNested = false): Part[] {
    return Array.from(
      { length: least + this.dice.below(most - least + 1) },
      () => this.part({ isNested }),
    );
  }

  /** @param options `isAlone`: whether no other part runs at the same time. */
  part({ isNested = false, isAlone = true } = {}): Part {
    const leaves = ["act", "act", "act", "pair", "grace", "approval", "race", "child"] as const;
    const kind = this.dice.pick(isNested ? leaves : [...leaves, "saga", "saga", "saga", "all"]);
    return this.partOf(kind, isAlone);
  }

  partOf(kind: Part["kind"], isAlone = true): Part {
    const id = ++this.#lastId;
    return { id, ...this.#shapeOf(kind, id, isAlone) };
  }

  twinOf({ name }: Part & { kind: "act" }): Part {
    return { id: ++this.#lastId, kind: "act", name, isStamped: false, publishes: false };
  }

  #shapeOf(kind: Part["kind"], id: number, isAlone: boolean): Shape {
    const { dice } = this;
    switch (kind) {
      case "act": {
        const name = dice.pick([...actNames, "charge", "charge"]);
        return { kind, name, isStamped: dice.oneIn(5), publishes: dice.oneIn(3) };
      }
      case "pair":
        return { kind, isAsked: dice.oneIn(2), checksSignature: dice.oneIn(2) };
      case "grace":
        return { kind, ms: dice.pick([3.5, 6.5, 12.5]) * tickMs };
      case "approval": {
        const answerTicks = dice.pick([3, 3, 16, undefined]);
        // A late answer under a shared name would approve the next request without any repair.
        const signal = answerTicks === 3 && isAlone ? sharedSignal : `${sharedSignal}${id}`;
        return { kind, signal, answerTicks, isRace: dice.oneIn(2) };
      }
      case "race":
        return { kind, isSlow: dice.oneIn(3) };
      case "child":
        return { kind, hasOwnKey: dice.oneIn(3), isSlow: dice.oneIn(4) };
      case "saga": {
        const style = dice.pick(["catch", "guarded", "finally"]);
        const hasTwoUndos = this.repeats.oneIn(3);
        return {
          kind,
          style,
          hasTwoUndos,
          isShielded: !dice.oneIn(5),
          body: this.list(1, 2, true),
        };
      }
      case "all": {
        const branch = () => [this.part({ isNested: true, isAlone: false })];
        return { kind, branches: [branch(), branch()] };
      }
      case "throw":
        return { kind, isTypeError: dice.oneIn(2) };
    }
  }
}

/** Roughly how long some parts take. */
function ticksOf(parts: readonly Part[]): number {
  const of = (part: Part): number => {
    if (part.kind === "saga") return 2 + ticksOf(part.body);
    if (part.kind === "all") return Math.max(...part.branches.map(ticksOf));
    if (part.kind === "grace") return 2 + part.ms / tickMs;
    if (part.kind === "approval") return part.answerTicks === 3 ? 4 : 14;
    return part.kind === "act" ? 1 : "isSlow" in part && part.isSlow ? 9 : 2;
  };
  return parts.reduce((sum, part) => sum + of(part), 0);
}

function drawIncident(dice: Dice, author: Author, before: Program, ticks: number): Incident {
  for (;;) {
    const isBug = dice.oneIn(2);
    const change = dice.pick<Change>(isBug ? bugs : edits);
    const program = structuredClone(before);
    const changed = applyChange(dice, author, program, change);
    if (changed === undefined) continue;
    const cancel = dice.pick(["beforeFix", "beforeRepair", "afterRepair", "tickAfterRepair"]);
    return {
      change,
      program,
      ...changed,
      ...isBug && { fix: before },
      calmTicks: dice.below(isBug ? 0.6 * ticks : ticks),
      badTicks: dice.pick([1, 3, 8, 18]),
      ...dice.oneIn(6) && { cancel },
      ...author.repeats.oneIn(2) && { secondCancelTicks: author.repeats.below(3) },
    };
  }
}

/** Changes a program in place. Returns undefined if it has no part that the change fits. */
function applyChange(
  dice: Dice,
  author: Author,
  program: Program,
  change: Change,
): { defect?: Defect } | undefined {
  const list = dice.pick(listsOf(program));
  const at = dice.below(list.length);
  const isAlone = !partsOf(program).some((part) =>
    part.kind === "all" && part.branches.includes(list)
  );
  const part: Part | undefined = list[at];
  if (part === undefined) return undefined;
  switch (change) {
    case "throw":
      list.splice(at + dice.below(2), 0, author.partOf("throw"));
      return {};
    case "add":
      list.splice(at + dice.below(2), 0, author.part({ isNested: true, isAlone }));
      return {};
    case "addChild":
      if (!partsOf(program).some(({ kind }) => kind === "child")) return undefined;
      list.splice(at, 0, author.partOf("child"));
      return {};
    case "remove":
      list.splice(at, 1);
      return {};
    case "swap":
      if (at === 0) return undefined;
      list.splice(at - 1, 0, ...list.splice(at, 1));
      return {};
    case "input":
      part.note = (part.note ?? 0) + 1;
      // The same deploy may call the activity once more, before or after the changed call.
      if (part.kind === "act" && author.repeats.oneIn(2)) {
        list.splice(at + author.repeats.below(2), 0, author.twinOf(part));
      }
      return part.kind === "all" ? undefined : {};
    case "quote":
      if (part.kind !== "act" || part.isQuoted) return undefined;
      part.isQuoted = true;
      return {};
    case "rename":
      if (part.kind !== "act") return undefined;
      part.name = dice.pick(actNames.filter((name) => name !== part.name));
      return {};
    default: {
      const fits = change === "wrong" ? part.kind === "pair" : part.kind !== "all";
      return fits ? { defect: { kind: change, id: part.id } } : undefined;
    }
  }
}
