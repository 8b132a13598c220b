// Proxies and executors hold mail of many traces, so each message keeps its own.

import { internalsOf } from "../../core/host/handlers/context.ts";
import type { AgentId } from "../../core/id.ts";

/** Adds the trace of the running handler to its mail. Without telemetry, it returns the same object. */
export function withTrace<Mail extends object>(mail: Mail, ctx: { readonly self: AgentId }): Mail {
  const trace = internalsOf(ctx).tracing.toSave;
  return trace === undefined ? mail : { ...mail, trace };
}
