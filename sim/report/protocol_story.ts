// The story of a failure in a user's protocol, whose agents each stay on one box. The run is
// repeated for it, since a result has only the last events, and no changes of states.

import type { Call } from "../checker/history.ts";
import { type Changes, makePlan, programOf } from "../search/plan.ts";
import { type Result, runScenario } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import type { WorldEvent } from "../world/event.ts";
import { boxNamerOf, isAddress } from "../world/box_names.ts";
import { watchFields } from "./field_changes.ts";
import { protocolLines, type StoryEvent } from "./protocol_lines.ts";

/** A story of up to this many lines is shown in full. */
const wholeLinesMax = 150;

/** How many final lines of a longer story are shown. */
const lastLinesMax = 40;

export interface ProtocolStory {
  /** The title and the lines. */
  readonly lines: readonly string[];
  /** Replaces the addresses in a text, as the lines do. */
  readonly nameBoxes: (text: string) => string;
}

/**
 * The story of a failed run. Undefined if the boxes have no addresses, as in built-in scenarios, or
 * if the repeated run differs.
 */
export function protocolStoryOf(
  scenario: Scenario,
  { seed, hash, verdict }: Result,
  changes: Changes,
): ProtocolStory | undefined {
  const { sizes, profile: { network: { latency, topology } } } = makePlan(
    scenario,
    BigInt(seed),
    changes,
  );
  const { grid } = programOf(scenario, sizes);
  if (verdict === "determinism" || !grid.boxes.some(isAddress)) return undefined;
  const all: StoryEvent[] = [];
  const add = (event: StoryEvent) => void all.push(event);
  let clash: readonly Call[] = [];
  let causes: readonly WorldEvent[] = [];
  const again = runScenario(scenario, BigInt(seed), {
    changes,
    observer: add,
    flying: add,
    world: (world) => watchFields(world, add),
    history: (_calls, found) => clash = found,
    story: (found) => causes = found,
  });
  if (again.hash !== hash) return undefined;

  const nameBoxes = boxNamerOf(grid);
  const story = (title: string, lines: readonly string[]) => (
    { nameBoxes, lines: [`${title}:`, ...lines.map(nameBoxes)] }
  );
  // Drop the events after the last of the contradictory answers, since they cannot be causes.
  const events = all.filter(({ atUs }) =>
    clash.length === 0 || clash.some(({ returnUs = Infinity }) => atUs <= returnUs)
  );
  const lines = protocolLines(events, grid, { latency, topology });
  // The causes of an answer omit what timers started, such as an election, so prefer a whole story.
  const hasTimers = events.some((event) => event.kind === "wake" && isAddress(event.box));
  const isShort = lines.length <= wholeLinesMax;
  if (again.storyTitle !== undefined && !(isShort && hasTimers)) {
    return story(
      again.storyTitle,
      protocolLines(causes, grid, { isExcerpt: true, latency, topology }),
    );
  }
  if (isShort) return story("What happened", lines);
  const last = lines.slice(-lastLinesMax);
  const upgrades = protocolLines(events.filter(({ kind }) => kind === "upgrade"), grid);
  return story("What happened last", [...upgrades.filter((line) => !last.includes(line)), ...last]);
}
