// Replaces parts of the context that a workflow's handlers get. No box writes an old
// stored format, and no product code should have a switch that breaks a rule.

import { mapValues } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { RunContext } from "../../core/workflow/context.ts";
import type { Run } from "../../core/workflow/run.ts";

/** The members to replace during one call of a handler. */
export type Override = (
  run: () => Readonly<Run> | undefined,
  ctx: RunContext,
) => Partial<RunContext>;

/** Stores the start of a run as format 4 did. A restart is stored as the workflow gives it. */
export const inFormat4: Override = (run, ctx) => ({
  append(record) {
    if (record[0] !== "began" || run()?.beginning !== undefined) return ctx.append(record);
    const [kind, at, { format: _f, digests: _d, identity: _i, ...beginning }, taken] = record;
    ctx.append([kind, at, beginning, taken]);
  },
});

/** Stores steps as format 6 did, without the fields that a repair matches them by, while `isOld`. */
export const inFormat6 = (isOld: () => boolean): Override => (_run, ctx) => ({
  append(record) {
    if (record[0] !== "stepped" || !isOld()) return ctx.append(record);
    const [kind, at, steps, ...rest] = record;
    ctx.append([kind, at, steps.map(({ place: _p, defaultKey: _k, ...step }) => step), ...rest]);
  },
});

type Handler = (state: { durable: ReadonlyMap<string, Run> }, ...rest: unknown[]) => unknown;

const withMembers = (ctx: RunContext, own: Partial<RunContext> = {}): RunContext =>
  new Proxy(ctx, {
    get(_, name) {
      const member = Reflect.get(own, name) ?? Reflect.get(ctx, name);
      return typeof member === "function" ? member.bind(ctx) : member;
    },
  });

/** @param overrides Each gets the context as those before it have made it. */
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
        const ctx = overrides.reduce((inner, each) => withMembers(inner, each?.(run, inner)), real);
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
