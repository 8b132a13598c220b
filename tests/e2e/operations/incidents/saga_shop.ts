// The ticket shop of docs/operations/incidents.md as a saga, with any of the changes that call for a
// repair, and a provider that keeps the books.

export type Change = "currency" | "wrongSeat" | "unguardedBug" | "issueGivesUp";

/** The files of one deploy. */
export function filesOf(change: Change | undefined, url: string): Record<string, string> {
  const either = (given: Change, code: string, otherwise = ""): string =>
    given === change ? code : otherwise;
  return {
    "checkout.ts": `import { defineWorkflow, StepFailedError } from "ovid"; import { z } from "zod";
const call = { input: z.record(z.string(), z.string()), output: z.string(), retryMs: 100 };
export default defineWorkflow({
  type: "checkout", input: z.string(), output: z.string(),
  fromClients: ["start", "result"],
  activities: { seat: call, charge: call, issue: call, refund: call },
  *run(flow, card) {
    const seat = yield* flow.run("seat", {});
    const receipt = yield* flow.run("charge", { card${either("currency", ', currency: "EUR"')} });
    try {
      ${either("unguardedBug", "receipt.total.toFixed();")}
      return yield* flow.run("issue", { seat, receipt });
    } catch (error) {
      ${
      either(
        "unguardedBug",
        "flow.expect(error, StepFailedError, TypeError);",
        "flow.expect(error);",
      )
    }
      yield* flow.shield(flow.run("refund", { receipt }));
      throw error;
    }
  },
});`,
    "sales.ts": `import { NonRetryableError } from "ovid";
const call = (name) => async (input, { key, idempotencyKey }) => {
  const query = new URLSearchParams({ ...input, name, key, idempotencyKey });
  const response = await fetch("${url}?" + query);
  const text = await response.text();
  if (response.status === 410) throw new NonRetryableError(text);
  if (!response.ok) throw new Error(text);
  return text;
};
export default {
  seat: async () => "${either("wrongSeat", "Z0", "A1")}",
  charge: call("charge"),
  issue: ${
      either(
        "issueGivesUp",
        'async () => { throw new NonRetryableError("no venue"); }',
        'call("issue")',
      )
    },
  refund: call("refund"),
};`,
  };
}

/** The provider has no ticket for every tenth order. */
export const isSoldOut = (key: string): boolean => key.endsWith("0");

export interface Account {
  charges: number;
  /** The receipts of the charges that have not been refunded. */
  readonly standing: Set<string>;
  tickets: number;
}

/** Acts once for each idempotency key. It issues a ticket even for a refunded charge. */
export class Provider implements AsyncDisposable {
  isIssuing = true;
  readonly accounts = new Map<string, Account>();
  /** The keys of the runs that have asked for a ticket, whether or not they got one. */
  readonly askers = new Set<string>();
  readonly #answers = new Map<string, string>();
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    ({ url }) => this.#answer(Object.fromEntries(new URL(url).searchParams)),
  );
  readonly url = `http://127.0.0.1:${this.#server.addr.port}`;

  #answer(
    { name, key = "", idempotencyKey = "", seat, receipt = "" }: Record<string, string>,
  ): Response {
    if (name === "issue") {
      this.askers.add(key);
      if (!this.isIssuing) return new Response("down", { status: 503 });
      if (seat !== "A1") return new Response("no such seat", { status: 400 });
      if (isSoldOut(key)) return new Response("sold out", { status: 410 });
    }
    return new Response(this.#answers.getOrInsertComputed(idempotencyKey, () => {
      const account = this.accounts.getOrInsert(key, {
        charges: 0,
        standing: new Set(),
        tickets: 0,
      });
      const answer = `${name} ${this.#answers.size}`;
      if (name === "issue") account.tickets++;
      else if (name === "refund") account.standing.delete(receipt);
      else {
        account.charges++;
        account.standing.add(answer);
      }
      return answer;
    }));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }
}
