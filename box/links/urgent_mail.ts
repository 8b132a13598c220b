// Which mail between boxes overtakes the rest on a congested link: that whose delay would cause an election.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Envelope } from "../../core/messages/envelope.ts";

/** The types of agents, beside replicas, that hold leases. */
const leaseTypes: ReadonlySet<string> = new Set(["lease_node", "gobby_server"]);

/**
 * Whether mail is between two members of a group, or tells a proxy that its agent runs. The mail from one member to another
 * is all urgent, and so keeps its order.
 *
 * @param sender The definition of the sender, if it is an agent of this box.
 * @param isToSameType Whether the receiver has the sender's type.
 */
export function isUrgent(
  { message: { type } }: Envelope,
  sender: AgentDefinition | undefined,
  isToSameType: boolean,
): boolean {
  if (!isToSameType) return type === "ovid.who" || type === "ovid.acting" || type === "ovid.busy";
  return sender !== undefined && (sender.replica !== undefined || leaseTypes.has(sender.type));
}
