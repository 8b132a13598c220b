// Serves the data that an agent stored on a single box before it was replicated. The data stay on
// that box, read-only. The first executor that runs the agent on its new boxes fetches them from
// here.

import type { Context, Received } from "../../core/contract/agent.ts";
import { encodeData } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { storedIn } from "../../core/host/records/ledger.ts";
import { formerProtocol } from "./protocol.ts";
import { groupOf, isPartOf } from "../../core/grid/parts.ts";
import { handoverProtocol, partLength, type Pull } from "./handover/protocol.ts";
import { type RowSupplies, supplyRows } from "./handover/rows.ts";
import { defineSystemAgent, type SystemContext } from "../../core/host/system_agent.ts";
import { withDerived } from "../../core/contract/own_parts.ts";

interface Former {
  readonly durable?: unknown;
  /** The encoded durable state, cached while an executor fetches it; otherwise empty. */
  text: string;
  rows?: RowSupplies;
}

const protocol = { ...formerProtocol, ...handoverProtocol };

type FormerContext = SystemContext<Context<unknown, typeof protocol, never, never, never, never>>;

/** Defines the read-only agent that serves the data which `inner` has left on a single box. */
export function formerDataOf(inner: AgentDefinition): AgentDefinition {
  const { type, version, attrs, record, durable, apply, upgrade } = inner;
  function supply(
    state: Former,
    { offset, takesRows }: Received<typeof protocol, "ovid.old">,
    ctx: FormerContext,
  ): void {
    // Only the parts of the same replicated agent, such as its executors, may read the data.
    if (!isPartOf(ctx.from, groupOf(ctx.self))) return;
    if (takesRows && inner.keyedBy !== undefined && ctx.system.neighbour(ctx.self)?.ownData) {
      return ctx.reply({ type: "ovid.oldRows" });
    }
    state.text ||= textOf(state, ctx);
    const { length } = state.text;
    const text = state.text.slice(offset, offset + partLength);
    ctx.reply({ type: "ovid.oldPart", offset, length, version, text });
    if (offset + partLength >= length) state.text = "";
  }
  const former = defineSystemAgent({
    type,
    version,
    attrs,
    doc: `Has the data of a ${type} that has moved to several boxes.`,
    ...record === undefined ? {} : { record, durable, apply, ...upgrade && { upgrade } },
    protocol,
    init: () => ({ text: "" }),
    on: { "ovid.old": supply, "ovid.pull": onPull },
  }, { isIdle: true });
  // This agent must store nothing, not even its attrs: a record under its own name would hide the
  // data under the original agent's name. The entities stay in their store.
  const derived = withDerived(former, { readsAttrs: false, entity: inner.derived?.entity });
  return Object.freeze({ ...former, ...derived });
}

function onPull(state: Former, pull: Pull, ctx: FormerContext): void {
  const { ownData: data, entry } = ctx.system.neighbour(ctx.self) ?? {};
  if (data === undefined || entry === undefined || !isPartOf(ctx.from, groupOf(ctx.self))) return;
  const division = { from: undefined, into: undefined, shard: 0 };
  const source = { data, attrs: entry.attrs, division, isClosed: true };
  const part = supplyRows(state.rows ??= new Map(), source, pull, ctx.from, String(pull.id));
  if (part !== undefined) ctx.reply({ type: "ovid.part", ...part });
}

function textOf(state: Former, ctx: FormerContext): string {
  try {
    return encodeData(storedIn(state) ?? null);
  } catch (error) {
    // Fail for good. After a mere throw this agent would restart without the data, because the disk
    // has them under the original agent's name.
    ctx.fail(messageOf(error));
  }
}
