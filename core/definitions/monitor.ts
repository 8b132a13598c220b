// Lets the simulator watch each call of a service's handlers, as their author has written them.

import type { AgentDefinition } from "../contract/definition.ts";
import { mapValues } from "../data/record.ts";

/** @internal */
export interface HandlerCall {
  /** As in the definition: `on.add`. */
  readonly name: string;
  readonly handler: (...args: unknown[]) => unknown;
  /** The state comes first. */
  readonly args: readonly unknown[];
  /** Which of them is the context. */
  readonly contextAt: number;
}

/**
 * Makes the call, and returns its result.
 *
 * @internal
 */
export type Monitor = (call: HandlerCall) => unknown;

const contextPlaces = {
  on: 2,
  onAnswer: 2,
  onTimeout: 2,
  onFailure: 2,
  onResult: 2,
  onTimer: 1,
} as const;

/** The handlers that replace those of a service. Other agents keep theirs. */
export function monitoredParts(definition: AgentDefinition): Partial<AgentDefinition> {
  const { keyedBy, requests, queries, activities, "~readsAttrs": isDefined } = definition;
  // A copy of a finished definition has handlers of Ovid's own.
  if ((keyedBy ?? requests ?? queries ?? activities) === undefined || isDefined !== undefined) {
    return {};
  }
  const parts: Record<string, unknown> = {};
  for (const [part, at] of Object.entries(contextPlaces)) {
    const handlers: Record<string, HandlerCall["handler"]> = Reflect.get(definition, part);
    if (handlers === undefined) continue;
    parts[part] = mapValues(handlers, (each, name) => monitored(`${part}.${name}`, each, at));
  }
  return parts;
}

function monitored(
  name: string,
  handler: HandlerCall["handler"],
  contextAt: number,
): HandlerCall["handler"] {
  return function (this: unknown, ...args) {
    const monitor = (args[contextAt] as { readonly monitor?: Monitor } | undefined)?.monitor;
    return monitor === undefined
      ? handler.apply(this, args)
      : monitor({ name, handler: handler.bind(this), args, contextAt });
  };
}
