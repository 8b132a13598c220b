// `ovid check --data` for an agent with `verify` or `unique`: finds the stored entities that its
// code can read, but that fail those checks.

import { count, show } from "../../core/text/wording.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { type EntitySource, findDuplicates } from "./check_unique.ts";
import { indexFieldsOf } from "../../core/contract/index_fields.ts";
import { checkSearch } from "../../core/contract/search_text.ts";

/**
 * How many entities of one agent or replica are listed, and the longest text of a problem. Further
 * entities are only counted.
 */
const most = { named: 10_000, problem: 1000 };

export interface EntityProblem {
  readonly key: string;
  readonly problem: string;
}

/** Collects the problems that `verify` finds in the entities of one agent or replica. */
export class EntityCheck {
  readonly #agent: AgentDefinition;
  readonly #attrs: unknown;
  readonly #named: EntityProblem[] = [];
  #count = 0;
  #failures = 0;
  #duplicates = 0;

  constructor(agent: AgentDefinition, attrs: unknown) {
    this.#agent = agent;
    this.#attrs = attrs;
  }

  /** How many entities it has checked. */
  get count(): number {
    return this.#count;
  }

  /** @throws {Error} if the entity cannot be indexed. */
  add(key: string, durable: unknown): void {
    for (const [name, call] of [["index", indexFieldsOf], ["search", checkSearch]] as const) {
      try {
        call(this.#agent, durable);
      } catch (cause) {
        throw new Error(`${name}() fails for entity ${JSON.stringify(key)}: ${messageOf(cause)}`);
      }
    }
    this.#count++;
    const problem = this.#problemOf(key, durable)?.slice(0, most.problem);
    if (problem !== undefined && this.#failures++ < most.named) this.#named.push({ key, problem });
  }

  /** Names the entities that share a value of a unique field. */
  addDuplicates(entities: EntitySource): void {
    for (const { claim, keys, count } of findDuplicates(this.#agent, entities)) {
      this.#duplicates++;
      const problem = `${claim} must be unique, but ${count} entities have it`;
      if (this.#named.length < most.named) {
        this.#named.push(...keys.map((key) => ({ key, problem })));
      }
    }
  }

  /** The fault and the entities that cause it; undefined if no entity has a problem. */
  verdictFor(agent: string): { fault: string; entities: readonly EntityProblem[] } | undefined {
    const fault = [
      this.#failures > 0 &&
      `Cannot go on with ${this.#failures} of ${this.#count} entities of agent ${agent}`,
      this.#duplicates > 0 &&
      `Agent ${agent} has ${count(this.#duplicates, "duplicate value")} in unique fields; ` +
        "change or delete all but one entity of each",
    ].filter(Boolean).join(". ");
    return fault === "" ? undefined : { fault, entities: this.#named };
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
