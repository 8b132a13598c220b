// The part of a handler's context that only Ovid's own agents use, through `internalsOf` in context.ts.

import type { ActivityOutput } from "../../contract/activity.ts";
import type { AnyMessage } from "../../contract/agent.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import type { Monitor } from "../../definitions/monitor.ts";
import type { AgentId } from "../../id.ts";
import type { Fault, Note } from "../../messages/envelope.ts";
import type { Effects } from "./effects.ts";
import type { AgentInstance } from "./instance.ts";
import type { Acting } from "../options.ts";
import type { Room } from "../disk/room.ts";

/** What the context has for an agent that runs another one in a host of its own, or speaks for its clients. */
export interface HostingContext {
  /** Whether the box runs the checks of `HostOptions.checks`. */
  readonly checks: boolean;
  /** See `HostOptions.holdsWork`. */
  readonly holdsWork: boolean;
  /** The agent itself. */
  readonly instance: Pick<AgentInstance, "rules">;
  /** See `HostOptions.room`. */
  readonly room: Room;
  readonly monitor: Monitor | undefined;
  readonly tracing: Effects["tracing"];
  /** See `HostOptions.acting`. */
  readonly acting: Acting | undefined;
  /** The time that the box has for agents; undefined if it has no limit. */
  readonly budget: Effects["budget"];
  /** What is wrong with the disk of the box. */
  readonly disk: Effects["disk"];
  /** Whether the next thing that the box delivers in this step is mail for the same agent. */
  readonly hasMoreMail: boolean;
  /** See `passTo` in context.ts. */
  passTo(agent: AgentId, message: AnyMessage): void;
  /** The present definition of an agent of the grid file, wherever that runs. */
  declaredBy(agent: AgentId): AgentDefinition | undefined;
  /** Like `ctx.sendTo`, for a message that is not in the sender's protocol. */
  sendUnchecked(agent: AgentId, message: AnyMessage): void;
  /** The same, and the message waits for the sender's records also within the box. So it never arrives in this step. */
  sendAfterSync(agent: AgentId, message: AnyMessage): void;
  /** Another agent of this box, to read its data. What the handler sends then waits until they are on the disk. */
  neighbour(agent: AgentId): AgentInstance | undefined;
  /** Whether this host keeps the data of agents with `keyedBy` in stores. */
  readonly hasStores: boolean;
  /** For an importer: stores a record of ../records/row_records.ts. The first one of an arrival replaces all that it had. */
  appendArrived(record: string): void;
  /** Sends mail on in its sender's name. To another box that works only for an agent of this one. */
  relay(from: AgentId, to: AgentId, message: AnyMessage): void;
  /** Passes on a note of that host, under the name that it has there. */
  passOn(note: Note): void;
  /** Reports a fault of that agent as the box reports those of its own. */
  passOnFault(fault: Fault): void;
  /** Passes on a command of that host for the activities of its agent. */
  commandActivity(output: ActivityOutput): void;
}
