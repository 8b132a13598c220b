// Puts an author's `apply` and `upgrade` under the rule of ../pure_code.ts. Hosts, stores and checks
// call them in many places, so the functions themselves are wrapped.

import type { AgentDefinition } from "../contract/definition.ts";
import { isWorkflow } from "../contract/is_workflow.ts";
import { withDerived } from "../contract/own_parts.ts";
import { callPure } from "../pure_code.ts";

/** The parts that replace `apply` and `upgrade`. Ovid's own functions need no guard. */
export function pureParts(definition: AgentDefinition): Partial<AgentDefinition> {
  const { apply, durable, upgrade, system } = definition;
  if (system !== undefined || isWorkflow(definition)) return {};
  return {
    ...apply && {
      apply: pure("apply", apply),
      ...withDerived(definition, {
        replayed: { apply, ...typeof durable === "function" && { durable } },
      }),
    },
    ...upgrade && { upgrade: pure("upgrade", upgrade) },
  };
}

/** The wrapper has the source and the length of the author's function, since Ovid reads those. */
function pure<F extends (...args: never[]) => unknown>(name: "apply" | "upgrade", own: F): F {
  function wrapper(this: unknown, ...args: never[]): unknown {
    return callPure(name, own, this, ...args);
  }
  return Object.defineProperties(wrapper, {
    length: { value: own.length },
    toString: { value: () => String(own) },
  }) as F;
}
