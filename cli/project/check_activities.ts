// Checks what a box would need to run the activities of a grid. Loading a grid does not check this,
// since a simulation has stand-ins for them, and a program may bring them as code.

import { noActivitiesInSandbox } from "../../box/start/activity_code.ts";
import { loadEnvFile } from "../grid/env_file.ts";
import { importActivities } from "../../admin/activities.ts";
import type { GridFile } from "../../admin/grid_file.ts";
import { findBelow, repeatsPluginError } from "../../box/start/loader.ts";
import { checkImports } from "../../box/plugins/graph.ts";
import { declaredActivities, withOwners } from "../../core/config/check.ts";
import { type Problem, Problems } from "../../core/config/problem.ts";
import { quote } from "../../core/text/wording.ts";
import { messageOf } from "../../core/error.ts";
import { resolve } from "@std/path";
import { readGridOptions } from "../grid/file.ts";
import type { ParsedArguments } from "../shell/command.ts";

/** The problems of the grid's activities, and the modules that were compiled but not run. */
export async function checkActivities(
  path: string,
  { draft, source: file, lookUp, loaded }: GridFile,
  call: ParsedArguments,
  { runModules, allSandboxed }: { readonly runModules: boolean; readonly allSandboxed: boolean },
): Promise<{ problems: Problem[]; notRun: string[] }> {
  const source = withOwners(file, draft);
  const problems = new Problems(source.file);
  const notRun = new Set<string>();
  if (runModules && !allSandboxed) loadEnvFile(path);
  const entries = [...draft.agents.values()];
  for (const { id, type = "", activities: module } of entries) {
    const declared = declaredActivities(type, lookUp);
    if (declared?.length === 0 || (declared === undefined && module === undefined)) continue;
    const at = [...source.agentsPath, id];
    const names = declared?.join(", ");
    // If one agent asks for a sandbox, its type runs in sandboxes for all agents.
    if (allSandboxed || entries.some((each) => each.type === type && each.sandbox)) {
      const finding = { found: "cannot have both activities and a sandbox", wanted: "" };
      problems.add(source.locate(at, "key"), { ...finding, hint: noActivitiesInSandbox });
    } else if (module === undefined) {
      const found = `has no "activities", but ${type} declares ${names}`;
      const hint = 'Set "activities" to the path of the module that implements them';
      problems.add(source.locate(at, "key"), { found, wanted: "", hint });
    } else {
      try {
        const found = findBelow(module, resolve(path), readGridOptions(call));
        await (runModules ? importActivities(found, declared ?? []) : checkImports(found));
        if (!runModules) notRun.add(module);
      } catch (error) {
        if (repeatsPluginError(loaded, error)) continue;
        const finding = { found: `is ${quote(module)}, which does not load`, wanted: "" };
        problems.add(source.locate([...at, "activities"]), { ...finding, hint: messageOf(error) });
      }
    }
  }
  return { problems: problems.list(), notRun: [...notRun] };
}
