// What a box knows of other boxes apart from their mail. Real and simulated drivers supply it, and
// agents/group/leader/failure_detector.ts decides from it how long a leader may be silent.

import type { AgentId } from "../id.ts";

/** @internal */
export interface PeerState {
  /**
   * Wait at least this long before suspecting a peer whose link is open, unless its group sets a
   * timeout.
   */
  readonly openLinkMs: number;
  /**
   * Whether the agent's box has closed its link, as when its process ends. A lost machine, a cut
   * network and a blocked process close nothing.
   */
  isClosed(agent: AgentId): boolean;
  /**
   * How long the slowest recent call of a replicated agent's code has taken on any box; 0 if none
   * was slow. "Recent" counts back from `agoMs` before now.
   */
  slowCallMs(name: string, agoMs: number): number;
}

/** The state for a host whose driver says nothing of links. */
export const unknownPeers: PeerState = {
  openLinkMs: 0,
  isClosed: () => false,
  slowCallMs: () => 0,
};
