// What a simulated box knows of its links, for the failure detector of its groups.

import { openLinkMs } from "../../../core/grid/timing.ts";
import type { PeerState } from "../../../core/host/peer_state.ts";
import type { BoxId } from "../../../core/id.ts";
import type { SimulatedNetwork } from "../network.ts";
import type { SimulatedBoxes } from "./boxes.ts";

/**
 * As with TCP, a link closes only if the peer's process ends and that news can travel. A simulated
 * handler takes no time, so no call is slow, and a slow box shows only by its late heartbeats.
 */
export function peerStateOf(
  self: BoxId,
  boxes: () => SimulatedBoxes,
  network: SimulatedNetwork,
  waitsOnOpenLinks = false,
): PeerState {
  return {
    openLinkMs: waitsOnOpenLinks ? openLinkMs : 0,
    isClosed(agent) {
      const home = boxes().homeOf(agent);
      return home === undefined || (home.hasClosedLinks && !network.isCut(home.id, self));
    },
    slowCallMs: () => 0,
  };
}
