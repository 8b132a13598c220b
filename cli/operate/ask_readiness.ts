// Asks a box for `ovid status --ready`. A box takes each peer without a link for down, and passes if its groups need
// those. But a peer may only be slow to link, and a rolling deploy would then stop it too early. So the peers are asked.

import type { AskStatusOptions, StatusAnswer } from "../../admin/ask_status.ts";
import type { BoxId } from "../../core/id.ts";

/** Short, since the exported probes have 5 s in all, and must pass while the peers are down. */
const peerMs = 1500;

/** The status of `box`. If its groups lack boxes, it also awaits its links to those of `boxes` that run. */
export async function askReadiness(
  box: BoxId,
  boxes: readonly BoxId[],
  ask: (box: BoxId, options?: AskStatusOptions) => Promise<StatusAnswer>,
): Promise<StatusAnswer> {
  const answer = await ask(box);
  if ("fault" in answer || !answer.status.lacks?.length) return answer;
  const { status } = answer;
  const unlinked = boxes.filter((id) => status.links.some(({ peer, up }) => peer === id && !up));
  const peers = await Promise.all(unlinked.map((peer) => ask(peer, { ms: peerMs })));
  // A peer whose grid does not have this box, as before a join, will not link to it.
  const links = peers
    .filter((each) => "status" in each && each.status.links.some(({ peer }) => peer === box))
    .map((each) => `its link to ${each.box}`);
  return { box, status: { ...status, awaits: [...status.awaits, ...links] } };
}
