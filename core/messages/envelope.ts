// What passes between a host and its driver: mail, records, outputs and notes.

import type { AnyMessage } from "../contract/agent.ts";
import type { Data, Json } from "../data/data.ts";
import type { DeviceEvent, DeviceOutput } from "../contract/devices.ts";
import type { AgentId, BoxId } from "../id.ts";
import type { Stores } from "../store.ts";

/** A message on its way from one agent to another. */
export interface Envelope {
  /** The sender. The box has checked that it lives where the message came from. */
  readonly from: AgentId;
  /** The receiver. */
  readonly to: AgentId;
  /** The body, with its type. */
  readonly message: AnyMessage;
  /** The span that it follows from, as a `traceparent` of W3C Trace Context; only while somebody follows them, or after a fault (start_trace.ts). */
  readonly trace?: string | undefined;
}

/** Mail for another box, with the name of that box. */
export interface Outgoing extends Envelope {
  /** The box of the receiver. */
  readonly box: BoxId;
  /** Whether it may leave before the appends of its own step are on disk, since it follows from none of them. */
  readonly early?: true;
}

/** A record for the journal, as JSON, so that nothing can change it before it is written. */
export interface Append {
  /** The agent whose state the record changes. */
  readonly agent: AgentId;
  /** The record, which the agent's schema has accepted. */
  readonly record: string;
}

/** Something an agent gave to a device. */
export interface Output {
  /** The agent that gave it. */
  readonly agent: AgentId;
  /** The device, and the command for it. */
  readonly output: DeviceOutput;
}

/** A line for the log, the transcript and the dashboard. */
export interface Note {
  /** The agent that noted it, or that it is about; undefined for the box itself. */
  readonly agent: AgentId | undefined;
  /** A name to count and filter by, such as `mail.lost`. */
  readonly event: string;
  /** What else there is to say. */
  readonly detail?: Json;
  /** A fault after which no agent has to be rebuilt, or one that another agent hosts. A driver only reports it. */
  readonly fault?: Fault;
}

/** A handler that threw, or an invariant that broke. */
export interface Fault {
  /** The agent. It takes no mail until it is revived. */
  readonly agent: AgentId;
  /** What was thrown, usually an Error. */
  readonly error: unknown;
  /**
   * `rebuild`: it restarts from its durable state. `stopped`: it called `fail`, or faulted too often. Either way, give
   * `Host.revive` what the journal holds of the agent, once this batch's appends are in it.
   */
  readonly then: "rebuild" | "stopped";
  /** Set if it threw while it served a client or another agent. That one is told, and the fault does not count. */
  readonly isOfSender?: true;
  /** Set if only this entity starts again. Such a fault comes in a note, and its agent goes on. */
  readonly entity?: string;
  /**
   * That sender, if it is a client and the host makes checks, as in a simulation.
   *
   * @internal
   */
  readonly client?: AgentId;
}

/** A message that has arrived at a box. */
export interface MailInput {
  /** Distinguishes mail from the events of devices. */
  readonly kind: "mail";
  /** The message, with its sender and receiver. */
  readonly envelope: Envelope;
}

/** An event of a box, for its host. `stop`: the box is about to stop. */
export type Input =
  | MailInput
  | { readonly kind: "stop"; readonly agent: AgentId }
  | { readonly kind: "device"; readonly agent: AgentId; readonly event: DeviceEvent };

/**
 * How many writes must be durable before a run of a batch's sends and outputs may leave. The run
 * begins where that of the previous release ends.
 */
export interface Release {
  /**
   * How many batches with appends, since the box started, must be on disk. Their records are those that the agents have
   * appended, or may have heard of within the box.
   */
  readonly writes: number;
  /** Where these sends end: an index into `Batch.sends`. */
  readonly sends: number;
  /** Where these outputs end: an index into `Batch.outputs`. */
  readonly outputs: number;
}

/**
 * Everything that a step asks its driver to do. The driver syncs `appends`, hands out `sends` and `outputs` as
 * `releases` says, and arms one timer for `wakeAt`. Sends that are `early` wait only for the appends of earlier batches.
 */
export interface Batch {
  /** Records to write to the journal, in this order. */
  readonly appends: readonly Append[];
  /** Messages for other boxes. Those within the box have been delivered already. */
  readonly sends: readonly Outgoing[];
  /** Commands for devices. */
  readonly outputs: readonly Output[];
  /** When `sends` and `outputs` may leave. What no release names waits for all appends so far. */
  readonly releases?: readonly Release[];
  /** What to log. Notes need not wait for the disk. */
  readonly notes: readonly Note[];
  /** The agents that have thrown, with the reason. */
  readonly faults: readonly Fault[];
  /** Agents that ended gracefully. */
  readonly endings: readonly AgentId[];
  /** When the next timer is due, in the clock of `now`; undefined if none is armed. */
  readonly wakeAt: number | undefined;
  /** Whether mail or inputs are left, so that another step is due at once. */
  readonly busy: boolean;
}

/** What a journal holds of one agent: a snapshot of its durable state, as text in pieces, and the records since. */
export interface DurableImage {
  /** The latest snapshot, and the version of the definition that wrote it; undefined before the first snapshot. */
  readonly snapshot?:
    | { readonly version: number; readonly durable: readonly string[] }
    | undefined;
  /** A durable state that is in memory already, in place of a snapshot. The agent takes it over. */
  readonly copy?: { readonly version: number; readonly durable: Data } | undefined;
  /** The records since the snapshot, oldest first, as JSON. */
  readonly records: readonly string[];
  /**
   * Reads the same texts from their files, one by one. See ../host/records/image.ts.
   *
   * @internal
   */
  readonly stream?: {
    readonly count: number;
    pieces(): Iterable<string>;
    records(): IteratorObject<string>;
  };
  /**
   * Has the store that the snapshot names, if it names one.
   *
   * @internal
   */
  readonly stores?: Pick<Stores, "view">;
}

/** All faults of a batch, including those that only an entity has had. @internal */
export function faultsIn({ notes, faults }: Pick<Batch, "notes" | "faults">): Fault[] {
  return [...notes.flatMap(({ fault }) => fault ?? []), ...faults];
}
