// An agent for simulations of replicated machines: passes on what is typed to a vr_client.

import { z } from "zod";
import { agentIdAttr } from "../../../agents/ids.ts";
import { callSchema, groupProtocol } from "../../../agents/group/protocol.ts";
import type { Json } from "../../../core/data/data.ts";
import { defineAgent } from "../../../core/definitions/define.ts";

const lineSchema = z.union([
  callSchema,
  /** Several calls at once. Their outcomes are printed together. */
  z.object({ kind: z.literal("all"), calls: z.array(callSchema) }),
  /** Makes a replica lead the group, as any agent on its box may. */
  z.object({ kind: z.literal("lead"), replica: agentIdAttr }),
]);

/** Takes calls as JSON from its terminal, one at a time, and prints their outcomes as JSON. */
export const vrAsker = defineAgent({
  type: "vr_asker",
  doc: "Passes on the calls that are typed to a vr_client, and prints what comes of them.",
  attrs: z.strictObject({ client: agentIdAttr }),
  protocol: groupProtocol,
  devices: ["terminal"],
  init: () => ({ id: 0, outcomes: undefined as Map<number, Json | undefined> | undefined }),
  on: {
    result(state, { id, outcome }, ctx) {
      if (state.outcomes?.has(id)) state.outcomes.set(id, outcome as Json);
      else if (id !== state.id) return;
      const all = state.outcomes && [...state.outcomes.values()];
      if (all?.includes(undefined)) return;
      ctx.output("terminal", { type: "print", text: JSON.stringify(all ?? outcome) });
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type !== "line") return;
      const command = lineSchema.parse(JSON.parse(event.text));
      if (command.kind === "lead") return ctx.sendTo(command.replica, { type: "lead" });
      if (command.kind === "all") {
        const calls = command.calls.map((command) => ({ id: ++state.id, command }));
        state.outcomes = new Map(calls.map(({ id }) => [id, undefined]));
        return ctx.sendTo(ctx.attrs.client, { type: "invokeAll", calls });
      }
      state.outcomes = undefined;
      ctx.sendTo(ctx.attrs.client, { type: "invoke", id: ++state.id, command });
    },
  },
});

/** Reads the outcome of one call from the line that {@linkcode vrAsker} has printed. */
export function outcomeIn(text: string): { readonly result: Json } | { readonly certain: boolean } {
  const outcome = JSON.parse(text);
  return outcome.kind === "applied" ? { result: outcome.result } : { certain: outcome.certain };
}
