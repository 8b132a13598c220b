// Notices a backup from before an `upgrade` that the code no longer has. That is only a warning,
// since an agent whose `durable` is a schema may also raise its version without any `upgrade`.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import { hasOwnUpgrade } from "../../core/host/records/upgrade_end.ts";
import { quote } from "../../core/text/wording.ts";

/**
 * The warning for an agent whose code would read the data of an earlier version without converting
 * them. If `durable` is a function, the agent refuses such data when it starts.
 */
export function describeUnconverted(
  name: string,
  stored: number | undefined,
  agent: AgentDefinition | undefined,
): string[] {
  if (agent?.["~updates"] === undefined || hasOwnUpgrade(agent)) return [];
  if (stored === undefined || stored >= agent.version) return [];
  return [
    `the data of ${
      quote(name)
    } have version ${stored}, and its code has version ${agent.version} ` +
    "and no upgrade(), so it will read them as they are. " +
    "If you have removed an upgrade(), put it back, and restore again",
  ];
}
