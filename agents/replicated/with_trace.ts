// Proxies and executors queue messages from many traces, so each queued message carries its own
// trace context.

import type { SystemContext } from "../../core/host/system_agent.ts";

/** Returns `mail` with the running handler's trace context; without one, `mail` itself. */
export function withTrace<Mail extends object>(mail: Mail, ctx: SystemContext): Mail {
  const trace = ctx.system.tracing.toSave;
  return trace === undefined ? mail : { ...mail, trace };
}
