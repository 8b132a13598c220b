// The paths of change_streams.ts, and who may read them.

import { takesSubscribers } from "../../core/messages/events.ts";
import { errorAnswer, type GatewayAnswer } from "../http/answer.ts";
import type { ChangeSource } from "./change_streams.ts";
import { listTargetOf, refuseList } from "./lists.ts";
import { eventsName, targetOf } from "./routes.ts";
import type { GatewayContext } from "./state.ts";

/** The part of the path after `/AGENT/events`. */
export const emittedName = "emitted";

/** What a path streams; undefined for any other path. */
export function changeSourceOf(path: string, ctx: GatewayContext): ChangeSource | undefined {
  const last = path.lastIndexOf("/");
  const start = path.slice(0, last);
  const name = path.slice(last + 1);
  if (name === emittedName) {
    const target = targetOf(start, ctx);
    return target?.name === eventsName ? { agent: target.agent, rows: undefined } : undefined;
  }
  const target = name === eventsName ? listTargetOf(start, ctx) : undefined;
  return target?.rows === undefined ? undefined : { agent: target.agent, rows: target.rows };
}

/** A stream of rows needs what their list needs. Emitted events are as public as the agent's other events. */
export function refuseChanges(
  { agent, rows }: ChangeSource,
  ctx: GatewayContext,
): GatewayAnswer | undefined {
  const definition = ctx.attrs.expose.includes(agent) ? ctx.system.declaredBy(agent) : undefined;
  if (definition === undefined || !takesSubscribers(definition)) {
    return errorAnswer(404, `The gateway serves no events of ${agent}`, true);
  }
  return rows === undefined ? undefined : refuseList({ agent, definition, name: "", rows }, ctx);
}
