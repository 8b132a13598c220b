// Viewstamped Replication in golden transcripts: replicas r0, r1 and so on, the spares after them,
// and clients c1, c2 and so on, each on a box of its own name. The agent c1_user, on the box of c1,
// makes that client's requests.

import { lengths } from "../../../core/data/lengths.ts";
import { z } from "zod";
import { vrClient } from "../../../agents/group/client/client.ts";
import {
  callOutcomeSchema,
  type CommandOutcome,
  commandSchema,
  type GroupCommand,
  memberSchema,
  outcomeSchema,
} from "../../../agents/group/protocol.ts";
import { entrySchema, type VrEntry } from "../../../agents/vr/protocol.ts";
import { vrReplica } from "../../../agents/built_in_replicas.ts";
import { opNumber, type ReplicaState } from "../../../agents/vr/state.ts";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { DeepReadonly, Json } from "../../../core/data/data.ts";
import { fieldsOf, ownValue } from "../../../core/data/record.ts";
import { type Cast, defineCast, formatFields, formatKind, type Typed } from "../../stories/cast.ts";
import { type PlainAgent, plainGrid } from "../../world/plain_grid.ts";
import { vrAsker } from "../group/asker.ts";

const options = {
  replicas: 3,
  spares: 0,
  clients: 1,
  machine: "kv",
  /** How long a backup waits for its primary, in ms. */
  patience: 120,
  /** How long a backup promises not to vote for another primary, in ms; 0 for no leases. */
  lease: 0,
  /**
   * The number of operations between two checkpoints. `keep` is how many before a checkpoint stay
   * in the log.
   */
  checkpoint: 1000,
  keep: 1000,
  /** How many characters of a checkpoint one message carries. */
  part: lengths.part,
  /** How many PREPAREs may be in flight. */
  prepares: 1,
};

/** How many of a log's last entries are shown, which are those that other replicas may lack. */
const entriesMax = 4;

const entries = z.array(entrySchema);
const members = z.array(memberSchema);

/** The built-in cast `vr`. */
export const vrCast: Cast = defineCast({
  name: "vr",
  options,
  grid(options, isFirst) {
    const { founders, all } = replicasOf(options);
    const agents: Record<string, PlainAgent> = {};
    for (const id of all) {
      const attrs = {
        replicas: founders,
        machine: options.machine,
        bootstrap: isFirst && founders.includes(id),
        viewChangeMs: options.patience,
        leaseMs: options.lease,
        checkpointOperations: options.checkpoint,
        keepOperations: options.keep,
        partLength: options.part,
        batch: { prepares: options.prepares },
      };
      agents[id] = { type: "vr_replica", box: id, attrs };
    }
    for (let number = 1; number <= options.clients; number++) {
      const id = `c${number}`;
      agents[id] = { type: "vr_client", box: id, attrs: { replicas: all } };
      agents[userOf(id)] = { type: "vr_asker", box: id, attrs: { client: id } };
    }
    return plainGrid(agents);
  },
  definitions: [vrReplica, vrClient, vrAsker],
  ask: requestOf,
  message: formatMessage,
  record: formatRecord,
  note: formatNote,
  printed: (text) => formatOutcome(callOutcomeSchema.parse(JSON.parse(text))),
  repeated: [
    "prepareOk",
    "preVote",
    "preVoted",
    "commit",
    "startViewChange",
    "doViewChange",
    "recovery",
    "getState",
    "startView",
    "startEpoch",
  ],
  views: {
    state: (state) => formatState(state as ReplicaState),
    log(state) {
      const { durable: { base, log } } = state as ReplicaState;
      return formatSuffix(base, log, true, Infinity);
    },
  },
  shown: (options) => replicasOf(options).all,
});

function replicasOf({ replicas, spares }: { replicas: number; spares: number }) {
  const all = Array.from({ length: replicas + spares }, (_, index) => `r${index}`);
  return { founders: all.slice(0, replicas), all };
}

function userOf(client: string): string {
  return `${client}_user`;
}

/**
 * Parses the words of a `client` command: an operation of either machine, or an administrative
 * command.
 */
function requestOf(client: string, [verb = "", ...words]: readonly string[]): Typed {
  const [key = "", value = "", next = ""] = words;
  const calls: { readonly [verb: string]: readonly [count: number, call: () => Json] } = {
    get: [1, () => apply({ kind: "get", key })],
    put: [2, () => apply({ kind: "put", key, value })],
    delete: [1, () => apply({ kind: "delete", key })],
    cas: [3, () => apply({ kind: "cas", key, expected: value, value: next })],
    add: [1, () => apply({ kind: "add", amount: Number(key) })],
    read: [0, () => apply({ kind: "read" })],
    reconfigure: [Math.max(1, words.length), () => ({ kind: "reconfigure", replicas: words })],
    epoch: [0, () => ({ kind: "checkEpoch" })],
    lead: [1, () => ({ kind: "lead", replica: key })],
  };
  const [count, call] = ownValue(calls, verb) ?? [];
  if (call === undefined || count !== words.length) {
    throw new SyntaxError(
      "A client can get KEY, put KEY VALUE, delete KEY, cas KEY OLD NEW, add AMOUNT, read, " +
        "reconfigure REPLICA..., ask for the epoch, and have a replica lead",
    );
  }
  return { agent: userOf(client), line: JSON.stringify(call()) };
}

function apply(operation: Json): Json {
  return { kind: "apply", operation };
}

function formatMessage({ type, ...message }: AnyMessage): string {
  const { epoch, view, client: _, command, outcome, lease, replicas, incarnation, ...more } =
    message;
  // Hide the fields for audits, reports and idleness, which the paper does not have.
  const { audit: _audit, report: _report, quiet: _quiet, ...shown } = more;
  const { after, entries: suffix, part, old: __, ...rest } = shown;
  const list = suffix === undefined ? undefined : entries.parse(suffix);
  const isPrepare = type === "prepare" && list !== undefined;
  return join([
    epoch === 0 ? "" : formatFields({ epoch }),
    formatFields({ view }),
    // PREPARE of section 4.1 has one op-number; ours may carry several operations, and says where
    // they begin.
    isPrepare ? formatFields({ op: Number(after) + list.length }) : "",
    formatFields(rest),
    command === undefined ? "" : formatCommand(commandSchema.parse(command)),
    outcome === undefined ? "" : formatOutcome(outcomeSchema.parse(outcome)),
    replicas === undefined ? "" : formatMembers(replicas),
    formatIncarnation(Number(incarnation ?? 0)),
    list === undefined ? formatFields({ after }) : formatSuffix(Number(after), list, !isPrepare),
    part === undefined ? "" : formatPart(part),
    lease === undefined ? "" : "lease",
  ]);
}

function formatRecord(record: Json): string {
  const { part } = fieldsOf(record);
  if (part !== undefined) return `part ${formatPart(part)}`;
  const { entries: added, after, replicas, old: _, checkpoint, incarnation, ...rest } = fieldsOf(
    record,
  );
  const list = added === undefined ? undefined : entries.parse(added);
  return join([
    // A record with only a view is a vote for it.
    formatKind(rest),
    formatIncarnation(Number(incarnation ?? 0)),
    checkpoint === undefined ? "" : formatFields({ checkpoint: fieldsOf(checkpoint).op }),
    // A record that appends to the end of the log has no `after`, so its op-numbers are unknown.
    after === undefined
      ? list?.map(formatEntry).join("; ") ?? ""
      : formatSuffix(Number(after), list ?? []),
    replicas === undefined ? "" : formatMembers(replicas),
  ]);
}

function formatNote(detail: Json): string {
  const { epoch, incarnation, ...rest } = fieldsOf(detail);
  return join([
    epoch === 0 ? "" : formatFields({ epoch }),
    formatFields(rest),
    formatIncarnation(Number(incarnation ?? 0)),
  ]);
}

function join(words: readonly string[]): string {
  return words.filter((text) => text !== "").join(" ");
}

/** Formats the last few entries of a log with their op-numbers and, if `stamped`, their views. */
function formatSuffix(
  after: number,
  list: readonly DeepReadonly<VrEntry>[],
  stamped = true,
  most = entriesMax,
): string {
  if (list.length === 0) return `after=${after} []`;
  const words = list.map((entry, index) =>
    `${after + index + 1}${stamped ? `@${entry.view}` : ""} ${formatEntry(entry)}`
  );
  return `[${list.length > most ? "..; " : ""}${words.slice(-most).join("; ")}]`;
}

function formatEntry({ client, command, shared }: DeepReadonly<VrEntry>): string {
  if (command === null) return shared?.operations.map(formatOperation).join(", ") ?? "";
  return command.kind === "open" ? `open ${client}` : formatCommand(command);
}

function formatCommand(command: DeepReadonly<GroupCommand>): string {
  switch (command.kind) {
    case "open":
      return "open";
    case "apply":
      return formatOperation(command.operation);
    case "reconfigure":
      return `reconfigure epoch=${command.epoch} ${formatMembers(command.replicas)}`;
    case "upgrade":
      return `upgrade version=${command.version}`;
    case "checkEpoch":
      return "checkEpoch";
  }
}

function formatOperation(operation: DeepReadonly<Json>): string {
  const { kind, ...fields } = fieldsOf(operation);
  return [kind, ...Object.values(fields)].join(" ");
}

function formatOutcome(
  outcome: DeepReadonly<CommandOutcome> | z.infer<typeof callOutcomeSchema>,
): string {
  return outcome.kind === "applied" ? formatKind(fieldsOf(outcome.result)) : formatKind(outcome);
}

/** Formats a list of replicas by their ids, with the incarnation of any that is no founder. */
function formatMembers(value: unknown): string {
  const words = members.parse(value).map(({ agent, incarnation }) =>
    agent + formatIncarnation(incarnation)
  );
  return `[${words.join(" ")}]`;
}

/** Enough of the incarnation to tell replicas apart; nothing for a founder. */
function formatIncarnation(incarnation: number): string {
  return incarnation === 0 ? "" : `'${incarnation % 1000}`;
}

function formatPart(part: unknown): string {
  const { op, offset, length, text } = fieldsOf(part);
  // A request for a part has no text.
  if (typeof text !== "string") return formatFields({ checkpoint: op, offset });
  return formatFields({ checkpoint: op }) + (text.length === length ? "" : ` from ${offset}`);
}

function formatState(state: ReplicaState): string {
  const { status, view, commit, durable, transfer } = state;
  const { epoch, lastNormal, base, checkpoint } = durable;
  return formatFields({
    status,
    epoch: epoch === 0 ? undefined : epoch,
    view,
    lastNormal: lastNormal === view ? undefined : lastNormal,
    op: opNumber(durable),
    commit,
    checkpoint: checkpoint.op === 0 ? undefined : checkpoint.op,
    base: base === 0 ? undefined : base,
    transfer: transfer?.want,
  });
}
