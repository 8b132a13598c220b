// Finds the agents that a change removes while others ask them by name. A route to a missing agent is an error in the grid
// file, but a name is only in the asker's code. Only a literal in a call of `ask` counts, so that no right change is refused.
// The check of the grid finds a missing agent in `calls`.

import type { ChangeRefusal } from "../../core/config/change/migration.ts";
import type { DraftEntry } from "../../core/config/draft.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { virtualId } from "../../core/id.ts";
import { tokensOf } from "../../core/text/tokens.ts";
import { filesOf } from "../code_hashes.ts";
import type { LoadedGrid } from "../load.ts";
import { writtenOf } from "../versions.ts";
import { callerFilesOf } from "../../box/plugins/calls_in_text.ts";

export async function refusalsOfRemovals(
  from: LoadedGrid,
  to: LoadedGrid,
): Promise<ChangeRefusal[]> {
  const before = writtenOf(from).draft.agents;
  const after = writtenOf(to).draft.agents;
  const refusals: ChangeRefusal[] = [];
  for (const { id, type = "" } of before.values().filter(({ id }) => !after.has(id))) {
    const taken = Object.keys(from.definitions.get(type)?.on ?? {});
    for (const asker of after.values()) {
      const isRoute = [asker, before.get(asker.id)].some((each) => each?.routes.has(virtualId(id)));
      if (isRoute || !(await namesAskedBy(asker, taken, to)).includes(id)) continue;
      refusals.push({
        found: `${id} would be removed, but ${asker.id} asks it by name`,
        advice: `Upgrade ${asker.id} first, or give it a route "${id}" to another agent, or to []`,
      });
    }
  }
  return refusals;
}

/** The names to which an agent may send a question of one of these types. */
async function namesAskedBy(
  { type = "" }: DraftEntry,
  questions: readonly string[],
  { types }: LoadedGrid,
): Promise<readonly string[]> {
  const { definition, file } = types.get(type) ?? {};
  if (definition && isWorkflow(definition) && definition.routes) return definition.routes;
  if (!questions.some((question) => definition?.asks?.[question] !== undefined)) return [];
  if (file === undefined) return [];
  const isCalled = (name: string) => Object.hasOwn(definition?.calls ?? {}, name);
  const { files } = callerFilesOf(file, await filesOf(file), isCalled);
  const tokens = [...files.values()].flatMap(({ text }) => tokensOf(text));
  const isAsked = (at: number) => tokens[at - 2] === "ask" && tokens[at - 1] === "(";
  return tokens.filter((token, at) => /^["'`]/.test(token) && isAsked(at))
    .map((literal) => literal.slice(1, -1));
}
