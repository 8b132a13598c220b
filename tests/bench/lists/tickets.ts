// The tickets of `bench lists`, and the queries about them. One tenant has four fifths of them, and
// all queries are for that tenant. Words are lowercase ASCII, which all products split alike.

import { pick, type Random, randomInteger, seededRandom } from "../../../core/random.ts";
import type { Settings } from "../harness/benchmark.ts";
import { sum } from "../harness/usage.ts";
import { pageSize } from "../orders/orders.ts";
import { type CheckedQuery, type CountsByValue, countValues } from "./queries.ts";

/** A ticket's key and its indexed fields, which are what a page shows. */
export interface TicketSummary {
  readonly key: string;
  readonly tenant: string;
  readonly status: string;
  readonly priority: number;
  readonly requester: string;
  readonly assignee: string | null;
  readonly createdAt: number;
  /** No two tickets have the same time. */
  readonly updatedAt: number;
  readonly replyMs: number | null;
}

export interface DeskTicket extends TicketSummary {
  readonly subject: string;
  readonly body: string;
}

/** What a product answers about the tickets. A page has up to `pageSize` of them. */
export interface TicketLists {
  countByStatus(tenant: string): Promise<CountsByValue>;
  sumReplyMs(tenant: string): Promise<number>;
  /** The latest tickets that have the word, and also a word with the prefix. */
  search(tenant: string, word: string, prefix: string): Promise<TicketSummary[]>;
  /** The tickets that are not solved, the highest priority first, and then the latest. */
  inbox(tenant: string): Promise<TicketSummary[]>;
  diskBytes(): Promise<number>;
}

type TicketQuery = CheckedQuery<TicketLists>;

const largeTenant = "acme";
const dayMs = 86_400_000;
const wordsPerTicket = 70;
const wordsPerSubject = 5;
const searchesPerRow = 20;

/** The most frequent words. Each is in more than half of the tickets. */
const commonWords = ["printer", "refund", "password", "invoice", "login", "crash", "slow"];

/** 8,000 words, the most frequent first. All but the common ones have two to four random syllables. */
function drawVocabulary(random: Random): string[] {
  const drawSyllable = (): string =>
    `${pick(random, [..."bcdfgklmnprst"])}${pick(random, [..."aeiou"])}`;
  const words = new Set(commonWords);
  while (words.size < 8000) {
    words.add(Array.from({ length: randomInteger(random, 2, 4) }, drawSyllable).join(""));
  }
  return [...words];
}

/** Follows Zipf's law: the chance of a word is about proportional to 1 / (its rank + 5). */
function drawWord(random: Random, vocabulary: readonly string[]): string {
  return vocabulary[Math.floor(5 * (1 + vocabulary.length / 5) ** random()) - 5] ?? "";
}

/** Half as many tickets as `size`, created over five years. */
export function drawTickets({ size, seed }: Pick<Settings, "size" | "seed">): DeskTicket[] {
  const random = seededRandom(BigInt(seed));
  const vocabulary = drawVocabulary(random);
  const count = Math.ceil(size / 2);
  return Array.from({ length: count }, (_, number) => {
    const tenant = random() < 0.8 ? largeTenant : `tenant${randomInteger(random, 1, 20)}`;
    const status = random() < 0.04 ? pick(random, ["open", "pending"]) ?? "" : "solved";
    const user = randomInteger(random, 1, tenant === largeTenant ? 3000 : 100);
    const createdAt = Date.UTC(2022, 0) + Math.floor(5 * 365 * dayMs * number / count);
    const roughlyUpdatedAt = createdAt + randomInteger(random, dayMs, 30 * dayMs);
    const words = Array.from({ length: wordsPerTicket }, () => drawWord(random, vocabulary));
    return {
      key: `ticket-${number}`,
      tenant,
      status,
      priority: randomInteger(random, 1, 4),
      requester: `user${user}@${tenant}.example`,
      assignee: status === "open" ? null : `staff${randomInteger(random, 1, 30)}`,
      createdAt,
      updatedAt: roughlyUpdatedAt - roughlyUpdatedAt % count + number,
      replyMs: status === "open" ? null : randomInteger(random, 60_000, dayMs),
      subject: words.slice(0, wordsPerSubject).join(" "),
      body: words.slice(wordsPerSubject).join(" "),
    };
  });
}

const ofLargeTenant = (tickets: readonly DeskTicket[]): DeskTicket[] =>
  tickets.filter(({ tenant }) => tenant === largeTenant);

const latestFirst = (a: DeskTicket, b: DeskTicket): number => b.updatedAt - a.updatedAt;

const wordsOf = ({ subject, body }: DeskTicket): string[] => `${subject} ${body}`.split(" ");

const firstPage = (tickets: readonly DeskTicket[]): TicketSummary[] =>
  tickets.slice(0, pageSize).map(({ subject: _subject, body: _body, ...summary }) => summary);

export function tenantCounts(tickets: readonly DeskTicket[]): TicketQuery[] {
  return [{
    title: "the tenant's counts by status",
    expected: countValues(ofLargeTenant(tickets).map(({ status }) => status)),
    run: (lists) => lists.countByStatus(largeTenant),
  }];
}

export function tenantSum(tickets: readonly DeskTicket[]): TicketQuery[] {
  return [{
    title: "the tenant's sum",
    expected: sum(ofLargeTenant(tickets).map(({ replyMs }) => replyMs ?? 0)),
    run: (lists) => lists.sumReplyMs(largeTenant),
  }];
}

export function inboxPage(tickets: readonly DeskTicket[]): TicketQuery[] {
  const unsolved = ofLargeTenant(tickets).filter(({ status }) => status !== "solved");
  return [{
    title: "the inbox",
    expected: firstPage(unsolved.sort((a, b) => b.priority - a.priority || latestFirst(a, b))),
    run: (lists) => lists.inbox(largeTenant),
  }];
}

export function commonSearches(tickets: readonly DeskTicket[]): TicketQuery[] {
  const pairs = commonWords.flatMap((word, at) => commonWords.slice(at + 1).map((b) => [word, b]));
  return searchesFor(tickets, pairs.slice(0, searchesPerRow));
}

/** Each search has two words of one ticket that are not among the 1,000 most frequent. */
export function rareSearches(tickets: readonly DeskTicket[]): TicketQuery[] {
  const counts = Object.entries(countValues(tickets.flatMap(wordsOf)));
  const frequentCount = Math.min(1000, counts.length / 2);
  const rare = new Set(counts.sort((a, b) => b[1] - a[1]).slice(frequentCount).map(([w]) => w));
  const own = ofLargeTenant(tickets);
  const stride = Math.ceil(own.length / searchesPerRow);
  const pairs = own.filter((_, at) => at % stride === 0)
    .map((ticket) => [...new Set(wordsOf(ticket))].filter((word) => rare.has(word)).slice(0, 2));
  return searchesFor(tickets, pairs.filter((pair) => pair.length === 2));
}

function searchesFor(tickets: readonly DeskTicket[], pairs: readonly string[][]): TicketQuery[] {
  const sorted = ofLargeTenant(tickets).sort(latestFirst);
  return pairs.map(([word = "", prefix = ""]) => ({
    title: `the search for "${word} ${prefix}"`,
    expected: firstPage(sorted.filter(({ subject, body }) => {
      const text = ` ${subject} ${body} `;
      return text.includes(` ${word} `) && text.includes(` ${prefix}`);
    })),
    run: (lists) => lists.search(largeTenant, word, prefix),
  }));
}
