// The events that a simulated world has scheduled.

import type { DeviceEvent } from "../../core/contract/devices.ts";
import type { AgentId } from "../../core/id.ts";
import type { Packet } from "./network.ts";
import type { BoxWakeUp, SimulatedBox } from "./box/simulated_box.ts";

interface DeviceInput {
  readonly kind: "input";
  readonly box: SimulatedBox;
  readonly agent: AgentId;
  readonly event: DeviceEvent;
}

export interface Action {
  readonly kind: "action";
  readonly act: () => void;
}

/** What the timeline of a world holds. */
export type Due = Packet | BoxWakeUp | DeviceInput | Action;
