// The ticket shop of docs/operations/incidents.md: its code with any of three bugs, and its provider.

export type Bug = "typeError" | "activity" | "plainError";

const imports = `import { defineAgent, defineWorkflow } from "ovid"; import { z } from "zod";`;

/** The files of one deploy. Short backoffs let ten attempts fail in seconds. */
export function filesOf(
  bugs: readonly Bug[],
  outlasts: boolean,
  url: string,
): Record<string, string> {
  const ifBug = (bug: Bug, code: string) => bugs.includes(bug) ? code : "";
  return {
    "checkout.ts": `${imports}
const call = { input: z.string(), output: z.string(), retryMs: 10 };
export default defineWorkflow({
  type: "checkout", input: z.string(), output: z.string(),
  fromClients: ["start", "result"], activities: { charge: call, issue: call },
  *run(flow, card) {
    const receipt = yield* flow.run("charge", card);
    ${ifBug("typeError", "receipt.total.toFixed();")}
    const ticket = yield* flow.run("issue", receipt);
    ${ifBug("plainError", 'throw new Error("unknown kind of ticket");')}
    return ticket;
  },
});`,
    "nightly.ts": `${imports}
export default defineWorkflow({
  type: "nightly", input: z.null(), output: z.never(),
  activities: { report: { input: z.null(), output: z.string(), retryMs: 1${
      outlasts ? "" : ", attempts: 10"
    } } },
  *run(flow) {
    yield* flow.run("report", null);
    yield* flow.sleep(86_400_000);
    return yield* flow.restart(null);
  },
});`,
    "show.ts": `${imports}
export default defineAgent({
  type: "show", keyedBy: "show", fromClients: [], requests: { adjust: "ok" },
  protocol: { adjust: z.object({ show: z.string(), seats: z.int() }), ok: z.object({}) },
  durable: z.object({ seats: z.int().default(180) }),
  on: {
    adjust({ durable }, { seats }, ctx) {
      ctx.update({ seats: durable.seats + seats });
      ctx.answer({ type: "ok" });
    },
  },
});`,
    "provider.ts": `export async function call(name, { key, idempotencyKey }) {
  const response = await fetch(["${url}", name, key, idempotencyKey].join("/"));
  const text = await response.text();
  if (!response.ok) throw new Error("the provider answered " + response.status);
  return text;
}`,
    "sales.ts": `import { call } from "./provider.ts";
export default {
  charge: (card, context) => call("charge", context),
  issue: (receipt, context) => call("issue"${ifBug("activity", " + receipt.venue.id")}, context),
};`,
    "reports.ts": `import { call } from "./provider.ts";
export default { report: (_, context) => call("report", context) };`,
  };
}

/** Acts once for each idempotency key. */
export class Provider implements AsyncDisposable {
  isDown = true;
  /** The key of a run whose calls it refuses even while it is up. */
  refused: string | undefined;
  /** The keys of the runs that have called, also in vain. */
  readonly callers = new Set<string>();
  /** What it has done for each idempotency key, such as `charge o17`. */
  readonly effects = new Map<string, string>();
  readonly #server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ url }) => {
    const [, name, key = "", idempotencyKey = ""] = new URL(url).pathname.split("/");
    this.callers.add(key);
    if (this.isDown || key === this.refused) return new Response("down", { status: 503 });
    this.effects.set(idempotencyKey, `${name} ${key}`);
    return new Response(`${name} of ${key}`);
  });
  readonly url = `http://127.0.0.1:${this.#server.addr.port}`;

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }
}
