// The services that a box offers to operators, such as a backup or a compaction. A client asks for one service by a
// flag in its hello, and all its mail then goes to its session.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { validateOperator } from "../../transport/identity.ts";
import type { ClientCaller } from "../../transport/mesh/mesh_options.ts";
import type { BoxOptions, StageDriver } from "../box_options.ts";
import type { Host } from "../../core/host/host.ts";
import type { Driver } from "../driver.ts";
import type { Clock } from "../../transport/clock.ts";

/** The parts of a box that operators work on. */
export interface OperatedBox {
  /** The box's options, with the grid that it runs at the time of the call. */
  readonly options: () => BoxOptions;
  readonly host: Host;
  readonly driver: () => Driver;
  readonly clock: Clock;
}

export interface OperatorSession {
  hear(message: AnyMessage): void;
  /** Called when the client leaves, or the box ends. */
  close(): void;
}

/** Begins a session, or returns the reason why the client is refused. */
export type OperatorService = (
  send: (message: AnyMessage) => void,
  caller: ClientCaller,
) => OperatorSession | string;

/** Begins a session with the service whose flag the hello has; undefined if it has none. Only operators get one. */
export function openSession(
  services: { readonly [flag: string]: OperatorService },
  send: (message: AnyMessage) => void,
  caller: ClientCaller,
): OperatorSession | string | undefined {
  for (const [flag, open] of Object.entries(services)) {
    if (fieldsOf(caller.hello)[flag] !== true) continue;
    return validateOperator(caller) ?? open(send, caller);
  }
}

/** Why a box's data may be moving to other files, and so match no grid file; undefined if they are at rest. */
export function validateSettled(stageDriver: StageDriver | undefined): string | undefined {
  if (stageDriver?.standsBy) return "it stands by, and is not a part of the grid yet";
  if (!stageDriver?.isChanging) return undefined;
  return "a change of the grid is under way; try again when it is finished";
}
