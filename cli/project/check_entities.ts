// `ovid check --data` for an agent with `verify`: the stored entities that its code can read, but cannot go on with.

import { show } from "../../core/config/wording.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";

/** How many entities of one agent or replica are named, and how long a problem may be. The others are counted. */
const most = { named: 10_000, problem: 1000 };

export interface EntityProblem {
  readonly key: string;
  readonly problem: string;
}

/** Collects what `verify` says of the entities of one agent or replica. */
export class EntityCheck {
  readonly #agent: AgentDefinition;
  readonly #attrs: unknown;
  readonly #named: EntityProblem[] = [];
  #count = 0;
  #failures = 0;

  constructor(agent: AgentDefinition, attrs: unknown) {
    this.#agent = agent;
    this.#attrs = attrs;
  }

  add(key: string, durable: unknown): void {
    this.#count++;
    const problem = this.#problemOf(key, durable)?.slice(0, most.problem);
    if (problem !== undefined && this.#failures++ < most.named) this.#named.push({ key, problem });
  }

  /** Undefined if none has a problem. */
  verdictFor(agent: string): { fault: string; entities: readonly EntityProblem[] } | undefined {
    if (this.#failures === 0) return undefined;
    return {
      fault: `Cannot go on with ${this.#failures} of ${this.#count} entities of agent ${agent}`,
      entities: this.#named,
    };
  }

  #problemOf(key: string, durable: unknown): string | undefined {
    try {
      const said: unknown = this.#agent.verify?.(durable, key, this.#attrs);
      if (said === undefined || typeof said === "string") return said;
      if (said instanceof Promise) said.catch(() => {});
      const found = said instanceof Promise ? "a promise" : show(said);
      return `verify() returned ${found}, expected a string or undefined`;
    } catch (error) {
      return `verify() threw: ${messageOf(error)}`;
    }
  }
}
