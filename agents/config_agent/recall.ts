// A config agent whose box has lost its disk may have lost a promise or a vote with it:
//
// 1. A proposes a change, and B votes for it. A begins the change, and is cut off.
// 2. B starts on an empty disk. If it voted again, B and C would agree on another change.
//
// So it abstains until it has asked every other box, and then takes over the highest promise and vote that they know of.
// A majority would not do, since any box may be a proposer that still counts on the lost answer. Taking over a vote is
// safe, since it is for a proposal that was really made, and no proposer counts it.
//
// Only an operator can tell a box that is cut off from one that is gone for good, so only `ovid apply --lost` excuses one.

import { configAgentOn, standingBy } from "../../core/grid/change.ts";
import { compareBallots } from "./ballot.ts";
import type { ChangeVote, ConfigAgent, ConfigAgentContext, ConfigReport } from "./protocol.ts";

/** How soon it asks a box again. */
const askAgainMs = 500;

/** The number of the latest change that is known to be agreed. */
const numberOf = ({ progress }: Pick<ConfigReport, "progress">): number =>
  progress === undefined || progress.stage === standingBy ? 0 : progress.change.number;

export const abstains = ({ durable }: ConfigAgent): boolean =>
  durable.lostDisk?.isRecalled === false;

/** The boxes whose reports it still needs. */
export function awaitedBy(state: ConfigAgent, ctx: ConfigAgentContext): string[] {
  const { progress, lostDisk } = state.durable;
  const boxes = progress?.change.to.boxes ?? lostDisk?.boxes ?? [];
  // A report says nothing of the votes on a later change.
  const hasReported = (box: string) => state.recalled.get(box)?.number === numberOf(state.durable);
  return boxes.filter((box) => box !== ctx.attrs.box && !hasReported(box));
}

/** The box has run on another disk, or on a later copy of this one. It says so for each new link, before any mail of that link. */
export function onLostDisk(
  state: ConfigAgent,
  { id, boxes }: { readonly id: string; readonly boxes: readonly string[] },
  ctx: ConfigAgentContext,
): void {
  const known = state.durable.lostDisk;
  if (known?.id === id && (known.isRecalled || `${known.boxes}` === `${boxes}`)) return;
  ctx.append({ lostDisk: { id, boxes, isRecalled: false } });
  // Its own answer may be among those of its proposal.
  state.proposal = undefined;
  state.recalled.clear();
  recall(state, ctx);
}

/** Asks the boxes that have not reported yet, or else ends the abstention. */
export function recall(state: ConfigAgent, ctx: ConfigAgentContext): void {
  if (!abstains(state)) return;
  const awaited = awaitedBy(state, ctx);
  if (awaited.length === 0) return endAbstention(state, ctx);
  for (const box of awaited) ctx.sendTo(configAgentOn(box), { type: "ovid.inquire" });
  ctx.setTimer("recall", askAgainMs);
}

/**
 * Ends the abstention if only `lost` boxes are still awaited. Otherwise the list is not kept, so that a command that
 * fails excuses no box.
 */
export function excuse(state: ConfigAgent, lost: readonly string[], ctx: ConfigAgentContext): void {
  if (awaitedBy(state, ctx).every((box) => lost.includes(box))) endAbstention(state, ctx);
}

/** Takes over the highest promise and vote that the other boxes have reported. */
function endAbstention(state: ConfigAgent, ctx: ConfigAgentContext): void {
  const { lostDisk, promised, vote } = state.durable;
  if (lostDisk?.isRecalled !== false) return;
  const known = [{ promised, vote }, ...state.recalled.values()];
  const ballot = known.flatMap((each) => each.promised ? [each.promised] : []).sort(compareBallots)
    .at(-1);
  const latest = known.flatMap((each) => each.vote ?? [])
    .filter(({ change }) => change.number === numberOf(state.durable) + 1)
    .sort((a, b) => compareBallots(a.ballot, b.ballot)).at(-1);
  ctx.append({
    lostDisk: { ...lostDisk, isRecalled: true },
    ...ballot && { promised: ballot },
    ...latest && { vote: latest },
  });
  state.recalled.clear();
  ctx.clearTimer("recall");
  if (latest !== undefined) ctx.setTimer("propose", askAgainMs);
}

export function onReport(
  state: ConfigAgent,
  { report }: { readonly report: ConfigReport },
  ctx: ConfigAgentContext,
): void {
  const box = awaitedBy(state, ctx).find((each) => configAgentOn(each) === ctx.from);
  const number = numberOf(state.durable);
  // A box that is further sends its change first.
  if (!abstains(state) || box === undefined || numberOf(report) > number) return;
  state.recalled.set(box, { number, promised: report.promised, vote: report.vote });
  if (awaitedBy(state, ctx).length === 0) recall(state, ctx);
}

/** The latest proposal that a config agent has made in phase 2, or has voted for. */
export function latestVoteOf({ proposal, durable: { vote } }: ConfigAgent): ChangeVote | undefined {
  const isLater = proposal?.phase === "accept" &&
    (vote === undefined || compareBallots(proposal.ballot, vote.ballot) > 0);
  return isLater ? { ballot: proposal.ballot, change: proposal.change } : vote;
}
