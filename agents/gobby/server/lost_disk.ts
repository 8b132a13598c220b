// Keeps a server whose box has lost its disk from voting by an old grid:
//
// 1. A change takes Gobby from A, B, C to A, D, E. C is cut off, and hears nothing of it.
// 2. B loses its disk, and with it the change. It starts from its old grid file, and reaches only C.
// 3. B and C would elect one master, and A, D and E another.
//
// So the server abstains while its replica waits to be taken in again. Only the present group can end that wait, and
// its boxes tell of the change. One more lease gives the server's box the time to follow them.

import { waitsToBeTakenIn } from "../../group/learner.ts";
import { startAcceptor } from "../../lease/acceptor.ts";
import type { ServerMessage } from "../protocol.ts";
import type { ServerContext, ServerStep } from "./state.ts";

/** As often as a reconfigurer looks, which works out from the same status when this server votes again. */
const reviewMs = 50;

export function askForReplicaStatus(ctx: ServerContext): void {
  if (ctx.attrs.replica !== undefined) ctx.sendTo(ctx.attrs.replica, { type: "review" });
}

export function onReplicaStatus(
  { state, ctx, lease }: ServerStep,
  status: ServerMessage<"standing">,
): void {
  if (ctx.from !== ctx.attrs.replica) return;
  const waits = waitsToBeTakenIn(ctx.from, status);
  if (waits) ctx.setTimer("review", reviewMs);
  else if (state.isReplicaLost) startAcceptor(lease);
  state.isReplicaLost = waits;
}
