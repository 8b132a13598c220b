// A group that ignores the limit for short lines. The simulator must notice that its messages do not fit.

import type { Scenario } from "../../sim/search/scenario.ts";
import type { Canary } from "./canary.ts";

/**
 * The canary of a scenario whose replicas ignore the limit. The attr `partLength` limits messages too; here it is longer
 * than a short line, so only the lengths can.
 */
export function longLines(scenario: Scenario): Canary {
  const sizes = { ...scenario.sizes, part: [2000, 2000] } as const;
  return { name: "messages that are longer than a line", scenario: { ...scenario, sizes } };
}
