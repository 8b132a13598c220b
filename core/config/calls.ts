// Checks that the agents of a grid give the answers that their callers wait for. A question with any
// other answer would never end.

import { doneType } from "../contract/calls.ts";
import { ownValue } from "../data/record.ts";
import type { AgentId, VirtualId } from "../id.ts";
import { oneOf, perhaps, quote } from "../text/wording.ts";
import type { Draft, DraftEntry } from "./draft.ts";
import { type ProblemDescription, withAdvice } from "./field.ts";
import type { AgentShape, LookUp } from "./shape.ts";

interface Grid {
  readonly draft: Draft;
  readonly options: { readonly lookUp: LookUp };
}

export function findingsOfCalls(
  entry: DraftEntry,
  { calls = {}, asks = {} }: AgentShape,
  grid: Grid,
): ProblemDescription[] {
  return [
    ...Object.entries(calls).map(([name, { requests }]) => checkCall(entry, name, requests, grid)),
    ...Object.entries(asks).map(([type, answer]) => checkQuestion(type, answer, grid)),
  ].filter((finding) => finding !== undefined);
}

/** A name in `calls` must be that of an agent which serves what the caller's definition says. */
function checkCall(
  caller: DraftEntry,
  name: string,
  offered: Readonly<Record<string, string>>,
  grid: Grid,
): ProblemDescription | undefined {
  const { agents, services } = grid.draft;
  const found = `calls ${quote(name)}`;
  if (caller.routes.has(name as VirtualId)) {
    const advice = "Remove the route, or declare the questions in asks";
    return withAdvice(`${found}, which is one of its routes, but calls names only agents`, advice);
  }
  const named = agents.get(name as AgentId);
  if (named === undefined || services?.has(named.type ?? "")) {
    const ids = [...agents.keys()].filter((id) => id !== name);
    return { found: `${found}, which is no agent`, wanted: oneOf(ids), hint: perhaps(name, ids) };
  }
  const shape = shapeOf(named, grid);
  if (shape === undefined) return undefined;
  for (const [type, expected] of Object.entries(offered)) {
    const answer = answerOf(shape, type);
    if (answer === expected) continue;
    const fault = answer === undefined
      ? `has no request and no query ${quote(type)}`
      : `answers ${quote(type)} by ${quote(answer)}, and not by ${quote(expected)}`;
    const advice = `In calls, give ${name} the definition of ${shape.type}, or a part of it`;
    return withAdvice(`${found}, whose type ${shape.type} ${fault}`, advice);
  }
}

/** Only an agent's code knows whom it asks, so a question is refused only if no agent could answer it. */
function checkQuestion(type: string, expected: string, grid: Grid): ProblemDescription | undefined {
  if (expected === doneType) return undefined;
  let taker: AgentId | undefined;
  for (const entry of grid.draft.agents.values()) {
    const shape = shapeOf(entry, grid);
    if (shape !== undefined && ownValue(shape.on, type) === undefined) continue;
    if (shape === undefined || answerOf(shape, type) !== doneType) return undefined;
    taker ??= entry.id;
  }
  return taker && withAdvice(
    `asks ${quote(type)} and waits for ${quote(expected)}, but ${taker} answers by "${doneType}"`,
    `Name ${taker} in calls, in place of that entry in asks`,
  );
}

/** The definition of an entry's type; undefined if its code is not known. */
function shapeOf({ type = "" }: DraftEntry, { options }: Grid): AgentShape | undefined {
  const shape = options.lookUp(type);
  // The stand-in for a plugin that was not loaded has no handlers.
  return shape === undefined || "error" in shape || shape.on === undefined ? undefined : shape;
}

const answerOf = ({ requests, queries }: AgentShape, type: string): string | undefined =>
  ownValue(requests, type) ?? ownValue(queries, type);
