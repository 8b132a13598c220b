// A box shares groups only with boxes of release 0.1.0 or later. It drops the mail between its members
// of a group and those on an older box. To the group that is a partition, which is safe. All other mail passes.

import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { isConfigAgent } from "../../core/grid/change.ts";
import { groupOf, roleOf } from "../../core/grid/parts.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import type { BoxOptions } from "../box_options.ts";
import { wholeGridOf } from "../regrid.ts";

/** Whether an agent helps to run a group. Proxies and a user's own clients only call one. */
function runsGroup(options: BoxOptions, id: AgentId): boolean {
  if (isConfigAgent(id)) return true;
  const type = wholeGridOf(options).agents.get(id)?.type ?? "";
  const role = roleOf(type);
  if (role !== undefined) return role !== "proxy";
  if (type === "vr_client") return groupOf(id) !== "";
  return type === "gobby_server" || options.definitions.get(type)?.replica !== undefined;
}

const describeRefusal = (peer: BoxId): string =>
  `refuses to share a group with ${peer}, which runs an Ovid from before 0.1.0 (b633f0ce). ` +
  "Upgrade the older boxes to b633f0ce first, one at a time, or stop all boxes and start them all with this release";

/** The linked boxes whose release is too old to share a group with. */
export class OutdatedPeers {
  readonly #peers = new Set<BoxId>();
  /** The peers for which mail was dropped; a subset of `#peers`. */
  readonly #refused = new Set<BoxId>();
  readonly #options: () => BoxOptions;

  constructor(options: () => BoxOptions) {
    this.#options = options;
  }

  /** What the status of the box says of the refusals. */
  get objections(): string[] {
    return Array.from(this.#refused, describeRefusal);
  }

  /** All releases up to b633f0ce have the same version, but only that one has the time of day in its hello. */
  meet(peer: BoxId, hello: Json | undefined): void {
    this.forget(peer);
    if (hello !== undefined && fieldsOf(hello).time === undefined) this.#peers.add(peer);
  }

  forget(peer: BoxId): void {
    this.#peers.delete(peer);
    this.#refused.delete(peer);
  }

  /** Whether to drop this mail to or from `peer`. The first refusal on each link is logged. */
  refuses(peer: BoxId, { from, to }: Envelope): boolean {
    if (!this.#peers.has(peer)) return false;
    if (!runsGroup(this.#options(), from) || !runsGroup(this.#options(), to)) return false;
    if (!this.#refused.has(peer)) this.#options().log?.error(describeRefusal(peer));
    this.#refused.add(peer);
    return true;
  }
}
