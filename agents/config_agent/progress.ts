// How an agreed change goes on. It has no leader: config agents tell each other where they are, and each that knows that all
// tasks of a stage are done goes to the next one. What a config agent knows only grows, so the order of the news is no
// matter.

import {
  boxesOfChange,
  boxItself,
  type ChangeProgress,
  configAgentOn,
  entering,
  isFinished,
  standingBy,
} from "../../core/grid/change.ts";
import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import type { ConfigAgent, ConfigAgentContext, Position } from "./protocol.ts";

/** How soon a config agent repeats its position to a box that has not confirmed it, at first and at the latest. */
export const tellMs = { least: 50, most: 2000 } as const;

/** How long a stage waits for a silent box to enter it. */
export const silenceMsMax = 3000;

/** A box that stands by knows of no agreed change. */
function positionOf(progress: ChangeProgress | undefined): Position {
  if (progress === undefined || progress.stage === standingBy) {
    return { number: 0, stage: 0, done: [] };
  }
  return { number: progress.change.number, stage: progress.stage, done: progress.done };
}

const compare = (a: Position, b: Position): number => a.number - b.number || a.stage - b.stage;

/** Whether a box at `theirs` has nothing to learn from one at `ours`. */
function knowsAll(theirs: Position | undefined, ours: Position): boolean {
  const order = theirs === undefined ? -1 : compare(theirs, ours);
  return order > 0 || (order === 0 && ours.done.every((task) => theirs?.done.includes(task)));
}

/** Takes what another config agent knows, or the outcome of an agreement. */
export function adopt(state: ConfigAgent, progress: ChangeProgress, ctx: ConfigAgentContext): void {
  const own = state.durable.progress;
  // A box that left earlier knows only of an old change, in which this box may have had agents whose data are gone.
  if (own?.stage === standingBy && progress.change.number < own.change.number) return;
  const theirs = positionOf(progress);
  const ours = positionOf(own);
  if (theirs.number <= ours.number) {
    const isSame = theirs.number < ours.number || theirs.number === 0 ||
      progress.change.id === own?.change.id;
    if (isSame) return advance(state, theirs, ctx);
    return ctx.note("grid.forked", { number: ours.number, with: ctx.from });
  }
  ctx.append({ progress });
  state.proposal = undefined;
  ctx.clearTimer("propose");
  enter(state, ctx);
  advance(state, theirs, ctx);
}

/** Joins a position in the config agent's own change with its own, and goes on as far as that allows. */
export function advance(state: ConfigAgent, theirs: Position, ctx: ConfigAgentContext): void {
  const { progress } = state.durable;
  const ours = positionOf(progress);
  if (progress === undefined || ours.number === 0 || theirs.number !== ours.number) return;
  const { stages } = progress.change;
  if (theirs.stage < ours.stage || theirs.stage > stages.length) return;
  let { stage } = theirs;
  const known = stage === ours.stage ? [...ours.done, ...theirs.done] : theirs.done;
  let done = stages[stage]?.tasks.filter((task) => known.includes(task)) ?? [];
  while (stages[stage]?.tasks.length === done.length) [stage, done] = [stage + 1, []];
  if (stage === ours.stage && done.length === ours.done.length) return;
  ctx.append({ stage, done });
  if (stage > ours.stage) enter(state, ctx);
  else tellAnew(state, ctx);
}

export function finishTask(state: ConfigAgent, task: string, ctx: ConfigAgentContext): void {
  advance(state, { ...positionOf(state.durable.progress), done: [task] }, ctx);
}

/** Lets the box run the stage that the config agent has come to. The box hears of it once that is on its disk. */
export function enter(state: ConfigAgent, ctx: ConfigAgentContext): void {
  const { progress } = state.durable;
  assert(progress !== undefined, "a box enters a stage of a change");
  state.stageAt = ctx.now;
  state.hasEntered = false;
  ctx.sendTo(boxItself, { type: "ovid.enter", progress });
  tellAnew(state, ctx);
}

export function tellAnew(state: ConfigAgent, ctx: ConfigAgentContext): void {
  state.tellMs = tellMs.least;
  ctx.setTimer("tell", 0);
}

/** Tells the boxes that may know less. A grid whose boxes all know of its last change is silent. */
export function tell(state: ConfigAgent, ctx: ConfigAgentContext): void {
  excuseSilentBoxes(state, ctx);
  const { progress } = state.durable;
  const ours = positionOf(progress);
  if (progress === undefined) return;
  // Mail may be lost even within a box.
  if (!state.hasEntered && state.tellMs === tellMs.most) {
    ctx.sendTo(boxItself, { type: "ovid.enter", progress });
  }
  const isUnderWay = ours.number > 0 && !isFinished(progress);
  const others = boxesOfChange(progress.change).filter((box) => box !== ctx.attrs.box);
  // While a change is under way, the answers also show which boxes are silent.
  const told = others.filter((box) => isUnderWay || !knowsAll(state.positions.get(box), ours));
  if (state.hasEntered) {
    for (const box of told) {
      ctx.sendTo(configAgentOn(box), { type: "ovid.position", ...ours, asks: true });
    }
  }
  if (told.length > 0 || isUnderWay || !state.hasEntered) ctx.setTimer("tell", state.tellMs);
  state.tellMs = Math.min(2 * state.tellMs, isUnderWay && state.hasEntered ? 500 : tellMs.most);
}

function excuseSilentBoxes(state: ConfigAgent, ctx: ConfigAgentContext): void {
  const { progress } = state.durable;
  if (progress === undefined || !state.hasEntered) return;
  const silent = boxesOfChange(progress.change).filter((box) =>
    box !== ctx.attrs.box &&
    ctx.now - Math.max(state.stageAt, state.heardAt.get(box) ?? 0) >= silenceMsMax
  );
  advance(state, { ...positionOf(progress), done: silent.map(entering) }, ctx);
}

export function tellProgress(
  { durable: { progress } }: ConfigAgent,
  to: AgentId,
  ctx: ConfigAgentContext,
) {
  if (progress !== undefined && progress.stage !== standingBy) {
    ctx.sendTo(to, { type: "ovid.progress", progress });
  }
}

/** Another config agent has said where it is. */
export function onPosition(
  state: ConfigAgent,
  { number, stage, done, asks }: Position & { readonly asks?: boolean },
  ctx: ConfigAgentContext,
): void {
  const theirs = { number, stage, done };
  const box = ctx.from.slice(configAgentOn("").length);
  state.positions.set(box, theirs);
  state.heardAt.set(box, ctx.now);
  advance(state, theirs, ctx);
  const ours = positionOf(state.durable.progress);
  if (number < ours.number) tellProgress(state, ctx.from, ctx);
  // The answer to a later number is the cue to send the change.
  else if (asks || number > ours.number) ctx.reply({ type: "ovid.position", ...ours });
}
