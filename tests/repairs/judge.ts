// The oracle. It reads what the outside world has seen, what the operator has asked for, and the
// run's last status. It never reads the run's state, so it shares no mistake with the repair.

import { type Effect, wrongSignature } from "./outside.ts";
import { approvalMs, type Part, partsOf, type Program, raceMs, tickMs } from "./program.ts";

export interface Evidence {
  readonly ledger: readonly Effect[];
  readonly events: readonly number[];
  readonly status: string;
  /** The programs that were deployed before the run's end, the latest last. */
  readonly programs: readonly Program[];
  readonly redone: readonly string[];
  readonly refusalsThatChanged: readonly string[];
  readonly falseRefusals: readonly string[];
  /** The second operator's actions that a run has accepted although it had moved on. */
  readonly staleActions: readonly string[];
  /** The keys of the failed children that a repair has reopened after their parent had the failure. */
  readonly reopenedChildren: readonly string[];
  readonly isCancelled: boolean;
  /** The parts whose wrong result no repair could reach: the run had ended or restarted by the fix. */
  readonly beyondRepair: ReadonlySet<number>;
}

/** How much a crash or an election may delay something. */
const slackMs = tickMs;

/** The roles of which one ends each kind of part. */
const lastRoles: Partial<Record<Part["kind"], readonly string[]>> = {
  act: ["act"],
  pair: ["post"],
  grace: ["purge"],
  approval: ["pay", "reject"],
  race: ["won", "lost"],
  child: ["pack"],
};

/** For each kind of harm, the effects or parts that show it. */
const checks = {
  "an effect twice without being named": (seen) =>
    seen.ledger.filter(({ role, id, run }) => {
      const same = effectsOf(seen, id, role);
      const isOfChild = ["reserve", "pack", "release"].includes(role);
      return same.length > 1 + redosOf(seen, isOfChild ? "child" : role, id) ||
        same.some((each) => each.run !== run);
    }),
  "an event twice": (seen) =>
    seen.events.filter((id) =>
      seen.events.filter((each) => each === id).length > effectsOf(seen, id, "act").length
    ),
  "done with an undo standing": (seen) =>
    seen.status !== "done" ? [] : finalParts(seen).filter((part) => {
      const isUndone = (...roles: string[]) =>
        effectsOf(seen, part.id, ...roles).at(-1)?.role === roles[1];
      if (part.kind === "child") return isUndone("reserve", "release");
      return part.kind === "saga" && part.style !== "finally" &&
        (isUndone("take", "undo") || isUndone("hold", "free"));
    }),
  "a step after its cleanup": (seen) =>
    seen.ledger.filter((effect) => {
      const { role, id } = effect;
      if (role === "pack") {
        return latestBefore(seen, effect, id, "reserve", "release")?.role !== "reserve";
      }
      const saga = seen.programs.flatMap(partsOf).find((part) =>
        part.kind === "saga" && part.body.some((inner) => inner.id === id)
      );
      const latest = saga && latestBefore(seen, effect, saga.id, "take", "undo");
      if (latest?.role !== "undo") return false;
      // A cancel does not withdraw a question that keeps failing, with or without a repair.
      return !(seen.isCancelled && effect.isQuestion && effect.triedAt < latest.at);
    }),
  "both branches taken": (seen) =>
    seen.ledger.filter(({ role, id }) =>
      (role === "pay" && effectsOf(seen, id, "reject").length > 0) ||
      (role === "won" && effectsOf(seen, id, "lost").length > 0)
    ),
  "an approval for another request": (seen) =>
    seen.ledger.filter(({ id, request, approved }) => {
      const isOwn = effectsOf(seen, id, "request").some(({ key }) => key === approved);
      return request !== approved && !(isOwn && redosOf(seen, "request", id) > 0);
    }),
  "ended without its undo": (seen) =>
    isOpen(seen) ? [] : finalParts(seen).filter((part) => lacksUndo(seen, part)),
  "a timeout spent": (seen) =>
    seen.ledger.filter((effect) => {
      const { role, id, triedAt } = effect;
      if (role !== "lost" && role !== "reject") return false;
      const ms = role === "lost" ? raceMs : approvalMs;
      const start = latestBefore(seen, effect, id, "call", "request");
      if (start === undefined) return false;
      const answeredAt = role === "lost" ? start.answeredAt : start.approvedAt;
      return Math.min(triedAt, answeredAt ?? Infinity) < start.triedAt + ms - slackMs;
    }),
  "a stale clock": (seen) =>
    seen.ledger.filter(({ stamp, triedAt }) => stamp !== undefined && triedAt - stamp > slackMs),
  "a sleep skipped": (seen) =>
    seen.ledger.filter((effect) => {
      const part = seen.programs.flatMap(partsOf).find(({ id }) => id === effect.id);
      if (effect.role !== "purge" || part?.kind !== "grace") return false;
      return effect.at < (latestBefore(seen, effect, part.id, "warn")?.at ?? Infinity) + part.ms;
    }),
  "a wrong result stays": (seen) =>
    seen.status !== "done"
      ? []
      : finalParts(seen).filter(({ id }) =>
        effectsOf(seen, id, "post").at(-1)?.signature === wrongSignature &&
        !seen.beyondRepair.has(id)
      ),
  "done with a step missing": (seen) =>
    seen.status !== "done" ? [] : finalParts(seen).filter(({ kind, id }) => {
      const roles = lastRoles[kind];
      return roles !== undefined && effectsOf(seen, id, ...roles).length === 0;
    }),
  "stuck for good": ({ status, isCancelled }) =>
    status === "done" || (status === "cancelled" && isCancelled) ? [] : [status],
  "a child reopened behind its parent": (seen) => seen.reopenedChildren,
  "a refusal that changed the state": (seen) => seen.refusalsThatChanged,
  "an action on a stale view": (seen) => seen.staleActions,
  "a current view refused": (seen) => seen.falseRefusals,
} satisfies Record<string, (seen: Evidence) => readonly unknown[]>;

export type Harm = keyof typeof checks;

export const harms = Object.keys(checks) as Harm[];

/** The harms that were done, each with the first thing that shows it. */
export function judge(seen: Evidence): Map<Harm, unknown> {
  return new Map(
    harms.flatMap((harm) => checks[harm](seen).slice(0, 1).map((sign) => [harm, sign])),
  );
}

const isOpen = ({ status }: Evidence): boolean => status === "running" || status === "stuck";

const effectsOf = ({ ledger }: Evidence, id: number, ...roles: readonly string[]): Effect[] =>
  ledger.filter((effect) => effect.id === id && roles.includes(effect.role));

const redosOf = ({ redone }: Evidence, role: string, id: number): number =>
  redone.filter((each) => each === `${role} ${id}`).length;

function latestBefore(
  { ledger }: Evidence,
  effect: Effect,
  id: number,
  ...roles: readonly string[]
): Effect | undefined {
  return ledger.slice(0, ledger.indexOf(effect))
    .findLast((each) => each.id === id && roles.includes(each.role));
}

/** The parts that the run had to take. A change before its restart may have come too late for it. */
function finalParts({ programs }: Evidence): Part[] {
  const last = programs.at(-1) ?? [];
  const isInAll = ({ id }: Part) =>
    programs.every((program) => partsOf(program).some((part) => part.id === id));
  return [...partsOf(last.slice(0, -1)).filter(isInAll), ...partsOf(last.slice(-1))];
}

function lacksUndo(seen: Evidence, part: Part): boolean {
  const isFinished = ({ kind, id }: Part) =>
    effectsOf(seen, id, ...lastRoles[kind] ?? []).some(({ answeredAt }) => answeredAt);
  if (part.kind === "child") {
    return effectsOf(seen, part.id, "reserve", "pack", "release").slice(-1)
      .some(({ role, answeredAt }) => role === "reserve" || (role === "pack" && !answeredAt));
  }
  if (part.kind !== "saga") return false;
  // A first cancel stops a cleanup without a shield that follows a success.
  if (seen.isCancelled && !part.isShielded && part.style === "finally") return false;
  const stands = (role: string, undo: string) =>
    effectsOf(seen, part.id, role, undo).at(-1)?.role === role;
  if (!stands("take", "undo") && !stands("hold", "free")) return false;
  // A `catch` undoes nothing once its body has finished, in whichever version.
  return part.style === "finally" ||
    !seen.programs.flatMap(partsOf).some((version) =>
      version.id === part.id && version.kind === "saga" &&
      version.body.every((inner) => inner.kind === "throw" || isFinished(inner))
    );
}
