// Makes copies of definitions whose handlers report to a tracer. Only the repetition of a failed
// run uses them, so other runs pay nothing. A world's events would not do: they show neither timers
// nor the messages within a box.

import { mapValues } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { RecordingContext } from "../../../core/host/handlers/context.ts";
import { isInfrastructure } from "../../world/service_words.ts";
import { withDerived } from "../../../core/contract/own_parts.ts";
import { interceptRows } from "../../world/row_calls.ts";

/** The parts of a definition that have handlers by name. */
const parts = [
  "on",
  "onAnswer",
  "onTimeout",
  "onFailure",
  "onResult",
  "onTimer",
  "onDevice",
] as const;

/** A handler that is about to run. */
export interface TracedCall {
  readonly part: typeof parts[number] | "start" | "onStop" | "onFailed" | "onAnswered";
  readonly name: string;
  readonly args: readonly unknown[];
  readonly ctx: RecordingContext;
}

/** A call of a method of `ctx` that has returned. */
export interface ContextCall {
  readonly method: string;
  readonly args: readonly unknown[];
  readonly result: unknown;
}

/** Wraps each handler. It must call `run`, which runs the handler, and return its result. */
export type Tracer = (
  call: TracedCall,
  run: (listen: (call: ContextCall) => void) => unknown,
) => unknown;

type Handler = (...args: never[]) => unknown;

/** Returns a function that gives the traced copy of a definition, and caches it. */
export function tracing(tracer: Tracer): (definition: AgentDefinition) => AgentDefinition {
  const copies = new Map<AgentDefinition, AgentDefinition>();
  const trace = (definition: AgentDefinition): AgentDefinition =>
    copies.getOrInsertComputed(definition, () => {
      const isOwn = definition.system?.role === undefined && !isInfrastructure(definition);
      return isOwn
        ? copyOf(definition, tracer)
        : definition.system?.withInner?.(trace) ?? definition;
    });
  return trace;
}

function copyOf(definition: AgentDefinition, tracer: Tracer): AgentDefinition {
  const wrap =
    (part: TracedCall["part"], name: string, handler: Handler) => (...args: unknown[]) => {
      const ctx = args.find((each) => each instanceof RecordingContext);
      if (ctx === undefined) return Reflect.apply(handler, undefined, args);
      return tracer({ part, name, args, ctx }, (listen) => {
        const traced = args.with(args.indexOf(ctx), observed(ctx, listen));
        return Reflect.apply(handler, undefined, traced);
      });
    };
  const copy = { ...definition, start: definition.start ?? (() => {}) };
  for (const part of ["start", "onStop"] as const) {
    if (copy[part] !== undefined) Reflect.set(copy, part, wrap(part, part, copy[part]));
  }
  for (const part of ["onFailed", "onAnswered"] as const) {
    const handler = definition.derived?.[part];
    if (handler === undefined) continue;
    Object.assign(copy, withDerived(copy, { [part]: wrap(part, part, handler) }));
  }
  for (const part of parts) {
    if (copy[part] === undefined) continue;
    const handlers = copy[part] as Record<string, Handler>;
    Reflect.set(copy, part, mapValues(handlers, (each, name) => wrap(part, name, each)));
  }
  return Object.freeze(copy);
}

function observed(ctx: RecordingContext, listen: (call: ContextCall) => void): RecordingContext {
  const call = (method: string, args: unknown[], run: () => unknown): unknown => {
    const result = run();
    listen({ method, args, result });
    return result;
  };
  return new Proxy(ctx, {
    get(_, name) {
      const value: unknown = Reflect.get(ctx, name);
      if (name === "rows") return interceptRows(value, call);
      if (typeof value !== "function") return value;
      return (...args: unknown[]) =>
        call(String(name), args, () => Reflect.apply(value, ctx, args));
    },
  });
}
