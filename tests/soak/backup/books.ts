// Reads the books of a restored bank, and compares them with what its customers were told.

import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { feeEuros } from "./agents.ts";

/** There are so many that some do not change after a snapshot. Only the store has those. */
export const accounts: string[] = Array.from({ length: 100 }, (_, index) => `a${index}`);

/** A transfer as its customer saw it. Its number is its index in the history. */
export interface Transfer {
  readonly account: string;
  readonly to: string;
  readonly euros: number;
  readonly beganAt: number;
  /** Infinity while it has no answer. */
  acknowledgedAt: number;
}

export interface Books {
  readonly balances: ReadonlyMap<string, number>;
  /** The numbers of the transfers that accounts have sent. */
  readonly sent: readonly number[];
  readonly fees: number;
}

/** Waits until no money is in transit. No customer may send any meanwhile. */
export async function readBooks(boxes: readonly string[]): Promise<Books> {
  const options = { boxes, deadlineMs: 60_000, retryMs: 250 };
  await using bank = new AgentClient({ agent: "accounts", ...options });
  await using clearing = new AgentClient({ agent: "clearing", ...options });
  const settled = (client: AgentClient, key: { account?: string }) =>
    eventually(`${key.account ?? "clearing"} has all its answers`, async () => {
      const state = await client.ask({ type: "get", ...key });
      return state.unanswered === 0 && state;
    });
  const readAccounts = () => Promise.all(accounts.map((account) => settled(bank, { account })));
  await readAccounts();
  const { fees } = await settled(clearing, {});
  const states = await readAccounts();
  return {
    balances: new Map(accounts.map((account, at) => [account, Number(states[at]?.balance)])),
    sent: states.flatMap(({ sent }) => sent as number[]),
    fees: Number(fees),
  };
}

/** What is wrong with the books of the point at `time`. */
export function auditBooks(books: Books, history: readonly Transfer[], time: number): string[] {
  const problems: string[] = [];
  const sent = new Set(books.sent);
  if (sent.size < books.sent.length) problems.push("a transfer was sent twice");
  const expected = new Map<string, number>();
  for (const [number, { account, to, euros, beganAt, acknowledgedAt }] of history.entries()) {
    if (!sent.has(number)) {
      if (acknowledgedAt < time) problems.push(`acknowledged transfer ${number} is missing`);
      continue;
    }
    if (beganAt > time) problems.push(`transfer ${number} began after the point`);
    expected.set(account, (expected.get(account) ?? 0) - euros);
    expected.set(to, (expected.get(to) ?? 0) + euros - feeEuros);
  }
  for (const [account, balance] of books.balances) {
    const due = expected.get(account) ?? 0;
    if (balance !== due) problems.push(`${account} has ${balance}, expected ${due}`);
  }
  const fees = sent.size * feeEuros;
  if (books.fees !== fees) problems.push(`the fees are ${books.fees}, expected ${fees}`);
  return problems;
}
