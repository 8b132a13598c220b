// Replaces parts of the context that a workflow's handlers get. No option of a box sets an old
// stored format, and no product code should have a switch that breaks a rule.

import { mapValues } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { RunContext } from "../../core/workflow/context.ts";
import type { Run } from "../../core/workflow/run.ts";

/** The members to replace during one call of a handler. `ctx` is the real context. */
export type Override = (
  run: () => Readonly<Run> | undefined,
  ctx: RunContext,
) => Partial<RunContext>;

type Handler = (state: { durable: ReadonlyMap<string, Run> }, ...rest: unknown[]) => unknown;

export function overriding(
  definition: AgentDefinition,
  overrides: readonly (Override | undefined)[],
): AgentDefinition {
  const wrap = (handlers: object | undefined, contextAt: number) =>
    mapValues(
      { ...handlers } as Record<string, Handler>,
      (handler): Handler => (state, ...rest) => {
        const real = rest[contextAt] as RunContext;
        const run = () => state.durable.get(real.key);
        const own = Object.assign({}, ...overrides.map((each) => each?.(run, real)));
        const ctx = new Proxy(real, {
          get(_, name) {
            const member = own[name] ?? Reflect.get(real, name);
            return typeof member === "function" ? member.bind(real) : member;
          },
        });
        return handler(state, ...rest.with(contextAt, ctx));
      },
    );
  const { on, onResult, onAnswer, onTimeout, onTimer } = definition;
  return {
    ...definition,
    on: wrap(on, 1),
    onResult: wrap(onResult, 1),
    onAnswer: wrap(onAnswer, 1),
    onTimeout: wrap(onTimeout, 1),
    onTimer: wrap(onTimer, 0),
  } as AgentDefinition;
}
