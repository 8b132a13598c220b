// What an archive of a service has: the folder of a user, and what the release told the clients last.

import { archiveNames, type Files } from "../data_archive.ts";
import type { Message, Task } from "./tasks.ts";

/** The answer of diary.ts. */
export interface Diary {
  readonly lines: readonly string[];
  readonly sum: string;
  readonly times: readonly number[];
}

export interface StoredAgent {
  /** Where it is in the last grid file. */
  readonly boxes: readonly string[];
  readonly tasks: readonly Task[];
  /** All diaries, by their keys. */
  readonly diaries: Record<string, Diary>;
  /** The requests that were answered. */
  readonly answered: { idempotencyKey: string; request: Message; answer: Diary }[];
}

/** What is needed to start the boxes of an archive. */
export interface SiteArchive {
  /** The grid files in the order in which they were applied, each with its boxes. */
  readonly grids: readonly { readonly file: string; readonly boxes: readonly string[] }[];
  /** The grid files, the code, and either `.ovid/` or `backup/`. */
  readonly files: Files;
  readonly agents: Readonly<Record<string, Pick<StoredAgent, "boxes">>>;
  /** The times of day at which a test starts the boxes. */
  readonly starts: readonly [number, number];
}

export interface ServiceArchive extends SiteArchive {
  readonly agents: Readonly<Record<string, StoredAgent>>;
  /** A request that makes `from` send a message with a number `id`, which has taken effect already. */
  readonly relay: { readonly from: string; readonly request: Message };
}

/** The idempotency key of a request of a task. */
export const idempotencyKeyOf = ({ key }: Task, index: number) => `${key}, request ${index + 1}`;

export const serviceArchiveNames = () =>
  archiveNames("").filter((name) => name.includes("_service_"));
