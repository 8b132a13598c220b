// Notes each handler of a deleting step's own work that stores the deleted entity again. Such a
// handler gets an initial state, which its author seldom intends. It may be intended, though, so no
// run fails for it.

import { isWorkflow } from "../../core/contract/is_workflow.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { dataOf, type Step } from "../../core/host/step.ts";
import type { Stage } from "../search/scenario.ts";
import { type AgentRemark, revivalWords } from "../world/service_words.ts";
import { placesOf } from "../world/workflow_runs.ts";
import type { StepObserver } from "./purity/step_checks.ts";
import { remark } from "./work_waits.ts";

/** The kinds of handlers that run without a new request. */
const followUpParts = ["onResult", "onAnswer", "onTimeout", "onFailure", "onTimer"] as const;

const markOf = (agent: string, handler: string) => `revived.${agent}.${handler}`;

export class RevivalWatch {
  readonly #stage: Stage<string>;
  /** By agent and key, the entities that have ever been deleted. */
  readonly #deleted = new Set<string>();
  /** Remarks that wait to be added to the story, which cannot be done in the middle of a step. */
  readonly #pendingRemarks: AgentRemark[] = [];

  constructor(stage: Stage<string>) {
    this.#stage = stage;
    stage.observeSteps?.(({ name }, step) => this.#onStep(name, step));
  }

  /** Adds the waiting remarks to the story. Call it after every event. */
  look(): void {
    if (this.#pendingRemarks.length === 0) return;
    const { world } = this.#stage;
    for (const about of this.#pendingRemarks.splice(0)) {
      const [home] = placesOf(world.grid, about.agent);
      if (home !== undefined) remark(world, home.box, about);
    }
  }

  #onStep(name: string, step: Step): ReturnType<StepObserver> {
    const { self, scope, instance: { definition } } = step;
    if (scope?.key === undefined || isWorkflow(definition)) return undefined;
    const { key } = scope;
    const entity = `${self} ${key}`;
    // Look at the state too: a crash may have undone the deletion, or a request may have stored the
    // entity since.
    const isGone = this.#deleted.has(entity) && !name.startsWith("on.") &&
      dataOf(step).entities.peek(key) === undefined;
    return (uses) => {
      if (uses.some(({ method }) => method === "delete")) this.#deleted.add(entity);
      if (!isGone || scope.isChanged !== true) return;
      this.#stage.count(markOf(self, name));
      const words = `${name} of ${key} ${revivalWords}`;
      this.#pendingRemarks.push({ agent: self, key, words, reviver: name });
    };
  }
}

/** The summary's lines about the handlers that have stored a deleted entity again. */
export function revivalsIn(
  agents: Iterable<readonly [name: string, definition: AgentDefinition]>,
  isReached: (mark: string) => boolean,
): string[] {
  const handlers = [...agents].flatMap(([agent, definition]) =>
    followUpParts.flatMap((part) =>
      Object.keys(definition[part] ?? {}).map((name) => `${part}.${name}`)
    )
      .filter((handler) => isReached(markOf(agent, handler)))
      .map((handler) => `${handler} of ${agent}`)
  );
  return handlers.length === 0 ? [] : [
    `Deleted entities were stored again by: ${handlers.join(", ")}`,
    "  If that is not intended, return from the handler when it gets an initial state.",
  ];
}
