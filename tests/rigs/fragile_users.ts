// Users on simulated boxes, and versions of their code that fail for a user without a valid site.

import { z } from "zod";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { ChangingCode } from "./changing_code.ts";
import { withIndexSource } from "./index_source.ts";

const text = z.string().default("");

export const userOf = (more: object): AgentDefinition =>
  withIndexSource(defineAgent({
    type: "user",
    keyedBy: "key",
    protocol: {
      save: z.object({ key: z.string(), email: text, site: text }),
      remove: z.object({ key: z.string() }),
      saved: z.object({}),
    },
    requests: { save: "saved", remove: "saved" },
    durable: z.object({ email: text, site: text }),
    index: ({ email }) => ({ email }),
    on: {
      save(_, { email, site }, ctx) {
        ctx.update({ email, site });
        ctx.answer({ type: "saved" });
      },
      remove(_state, _message, ctx) {
        ctx.answer({ type: "saved" });
        ctx.delete();
      },
    },
    ...more,
  }));

type User = { readonly email: string; readonly site: string };

export const bugs = {
  upgrade: { version: 2, upgrade: (old: User) => ({ ...old, site: new URL(old.site).href }) },
  index: { index: ({ email, site }: User) => ({ email, host: new URL(site).host }) },
};

export const validSite = "https://example.com/";

export class Users extends ChangingCode {
  constructor(place: object, code: AgentDefinition, snapshots?: "often" | "never", seed = 1n) {
    super({ it: { type: "code", ...place } }, code, { asks: [], answers: [] }, seed, snapshots);
    // The operator would hide `indexing`, and ask again.
    const { operator } = this.world;
    const take = operator.take.bind(operator);
    operator.take = (box, { message, ...envelope }) =>
      take(box, {
        ...envelope,
        message: message.code === "indexing" ? { ...message, code: "unknown" } : message,
      });
    this.world.runFor(1000);
  }

  /** The answer, whose code is `unknown` in place of `indexing`. */
  call(message: AnyMessage): AnyMessage {
    const answers: AnyMessage[] = [];
    this.world.operator.ask("it", message, (answer) => answers.push(answer));
    this.world.runUntil(() => answers.length > 0, { withinMs: 20_000 });
    return answers[0] as AnyMessage;
  }

  /** Returns "ok", or the code of the refusal. */
  save(key: string, name: string, site = validSite): unknown {
    const answer = this.call({ type: "save", key, email: `${name}@example.com`, site });
    return answer.type === "saved" ? "ok" : answer.code ?? "threw";
  }

  /** The number of users with this name, or the code of the refusal. */
  count(name: string): unknown {
    const { count, code } = this.call({
      type: "ovid.count",
      where: { email: `${name}@example.com` },
    });
    return code ?? count;
  }
}
