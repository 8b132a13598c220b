// What `bench admin` needs of Ovid and of its peer.

/** One run of an operator's job. Only `run` is timed. */
export interface AdminJob {
  readonly run: () => Promise<unknown>;
  /** Throws unless the job has done all its work. */
  readonly verify: () => Promise<void>;
}

export type AdminJobName =
  | "import"
  | "dump"
  | "backup"
  | "check"
  | "restore"
  | "send-where"
  | "compact"
  | "rebuild"
  | "upgrade";

export interface AdminProduct {
  /** Each method prepares a job. The import comes first. */
  readonly jobs: Readonly<Record<AdminJobName, () => Promise<AdminJob>>>;
  /** Prepares a rebuild during which calls are answered. */
  onlineRebuild(): Promise<AdminJob>;
  /** Restarts the server, and waits until it answers. Only a product whose rebuild restarts has it. */
  restart?(): Promise<void>;
  /** Waits for the writes that are part of a job's cost, but follow its end. */
  awaitWrites?(): Promise<void>;
  /** Does the routine maintenance that is no part of any job. */
  maintain?(): Promise<void>;
  /** The customer of an order. */
  customerOf(key: string): Promise<string | undefined>;
  move(key: string, address: string): Promise<unknown>;
}

/** The job `send-where` gives this address to all orders with this status. */
export const bulkChange = { status: "paid", address: "the depot" };

/** A rebuild indexes the last two characters of the customer. Only `customer-0` has these. */
export const rareSuffix = "-0";
