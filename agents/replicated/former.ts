// The data of an agent from when it lived on one box. They stay there, and nothing changes them any more: the first actor
// that runs the agent on its new boxes fetches them from here.

import type { Context } from "../../core/agent.ts";
import { type Data, encodeData } from "../../core/data/data.ts";
import { type AgentDefinition, defineAgent } from "../../core/define.ts";
import { messageOf } from "../../core/error.ts";
import { storedIn } from "../../core/host/ledger.ts";
import { formerProtocol, oldPartLength } from "./protocol.ts";
import { groupOf, isPartOf } from "../../core/parts.ts";

interface Former {
  readonly durable?: Data;
  /** The text of the durable state while it is being fetched; else empty. */
  text: string;
}

type FormerContext = Context<unknown, typeof formerProtocol, never, never, never, never>;

/** Reads the data that agents of a type have left on a single box. */
export function formerDataOf(inner: AgentDefinition): AgentDefinition {
  const { type, version, attrs, record, durable, apply, upgrade } = inner;
  function supply(state: Former, { offset }: { offset: number }, ctx: FormerContext): void {
    // Only the parts of the same agent may read it.
    if (!isPartOf(ctx.from, groupOf(ctx.self))) return;
    state.text ||= textOf(state, ctx);
    const { length } = state.text;
    const text = state.text.slice(offset, offset + oldPartLength);
    ctx.reply({ type: "ovid.oldPart", offset, length, version, text });
    if (offset + oldPartLength >= length) state.text = "";
  }
  const former = defineAgent({
    type,
    version,
    attrs,
    doc: `Has the data of a ${type} that has moved to several boxes.`,
    ...record === undefined ? {} : { record, durable, apply, ...upgrade && { upgrade } },
    protocol: formerProtocol,
    "~isIdle": true,
    init: () => ({ text: "" }),
    on: { "ovid.old": supply },
  } as never);
  // It stores nothing, not even its attrs: a record under its own name would hide the data under the agent's.
  // Its entities stay in their store.
  const { "~entity": entity } = inner;
  return Object.freeze({ ...former, "~readsAttrs": false, ...entity && { "~entity": entity } });
}

function textOf(state: Former, ctx: FormerContext): string {
  try {
    return encodeData(storedIn(state) ?? null);
  } catch (error) {
    // An agent that only throws would start again, without the data, which are under its old name on the disk.
    ctx.fail(messageOf(error));
  }
}
