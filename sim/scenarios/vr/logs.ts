// Checks the logs of all replicas by their viewstamps (section 4). A viewstamp, an op-number with
// its view, identifies one entry, and so the whole log before it. Each view has one log: the latest
// among a quorum's, plus what its primary adds. A replica with another view's log seldom does harm
// at once, so the logs themselves are checked.

import type { Vr, VrEntry } from "../../../agents/vr/protocol.ts";
import { vrRules } from "../../../agents/vr/rules.ts";
import { entryAt, opNumber, type ReplicaState } from "../../../agents/vr/state.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";

type Vote = Pick<Log, "lastNormal" | "op">;

interface Known {
  readonly name: string;
  /**
   * The view of the preceding entry; undefined if the first log that was seen began with this
   * entry.
   */
  before: number | undefined;
}

/** Identifies a replica's log: that of the view `lastNormal`, up to `op`. */
interface Log {
  readonly epoch: number;
  readonly lastNormal: number;
  op: number;
}

export class VrLogs {
  /** The known entries, keyed by epoch, view and op-number. */
  readonly #entries = new Map<string, Known>();
  /** By epoch and view, the length of the log with which the view began. */
  readonly #begun = new Map<string, number>();
  /** By replica, its log when it was last compared. */
  readonly #compared = new Map<string, Log>();
  /** By replica, its log as it is now, and the one that it had in the view before. */
  readonly #logs = new Map<string, { readonly now: Log; readonly before: Log | undefined }>();
  /** By epoch and view, the logs that other replicas have reported to its primary. */
  readonly #votes = new Map<string, Map<string, Vote>>();
  readonly #violated: (what: string) => never;

  constructor(violated: (what: string) => never) {
    this.#violated = violated;
  }

  /** Forgets what was compared of a replica's log, since a crash may have cut off its end. */
  crashed(agent: string): void {
    this.#compared.delete(agent);
  }

  /** Records a `doViewChange` that the primary of a view has received. */
  voted(agent: string, { epoch, view, lastNormal, op }: Omit<Vr<"doViewChange">, "type">): void {
    this.#votes.getOrInsertComputed(`${epoch} ${view}`, () => new Map())
      .set(agent, { lastNormal, op });
  }

  judgeLog(agent: string, { durable }: ReplicaState): void {
    const known = this.#logs.get(agent);
    const isSame = known?.now.epoch === durable.epoch &&
      known.now.lastNormal === durable.lastNormal;
    if (isSame) known.now.op = opNumber(durable);
    else this.#logs.set(agent, { now: logOf(durable), before: known?.now });
  }

  /**
   * Called when a replica leads a view. Section 4.2, step 3: the view must have begun with the
   * latest log of a quorum.
   */
  leads(agent: string, { durable, view, viewOp }: ReplicaState): void {
    const { epoch, replicas, old } = durable;
    const key = `${epoch} ${view}`;
    if (this.#begun.has(key)) return;
    // View 0 begins at `epochOp`, even if a group of one resumes it after a restart with a longer
    // log.
    this.#begun.set(key, view === 0 ? durable.epochOp : viewOp);
    // View 0 needs no votes. And a former group of one may have lost what it had logged.
    if (view === 0 || old.length === 1) return;
    const before = this.#logs.get(agent)?.before;
    // Views begin at 0 in each epoch. A replica last seen in an earlier epoch votes with the log
    // that ended that epoch.
    const own = before !== undefined && before.epoch < epoch
      ? { lastNormal: 0, op: durable.epochOp }
      : before;
    const votes = [...this.#votes.get(key)?.values() ?? [], ...own === undefined ? [] : [own]];
    const quorum = vrRules.quorum(replicas.length);
    const isChosen = votes.some((vote) =>
      vote.op === viewOp && votes.filter((other) => !isLater(other, vote)).length >= quorum
    );
    if (isChosen) return;
    this.#violated(
      `${agent} begins view ${view} with a log up to op ${viewOp}, which is not the latest of a ` +
        `quorum's: ${JSON.stringify(votes)}`,
    );
  }

  /** Compares the new entries of a replica's log with those of all other replicas. */
  compare(agent: string, { durable }: ReplicaState): void {
    const { epoch, epochOp, lastNormal, complete, base } = durable;
    // Skip a replica that still has the previous epoch's log, or only a part of it.
    if (!complete) return;
    const before = this.#compared.get(agent);
    const top = opNumber(durable);
    const isSame = before?.epoch === epoch && before.lastNormal === lastNormal;
    if (isSame && before.op === top) return;
    this.#compared.set(agent, logOf(durable));
    const from = isSame ? before.op : 0;
    const begun = this.#begun.get(`${epoch} ${lastNormal}`);
    if (begun !== undefined && top < begun) {
      this.#violated(`${agent} has op ${top} of view ${lastNormal}, which began with op ${begun}`);
    }
    // Skip the entries of earlier epochs, whose views are numbered separately.
    for (let op = Math.max(from, epochOp, base) + 1; op <= top; op++) {
      const entry = entryAt(durable, op);
      if (entry === undefined) continue;
      const before = op - 1 === epochOp ? -1 : entryAt(durable, op - 1)?.view;
      this.#match(agent, `${epoch} ${entry.view} ${op}`, { name: nameOf(entry), before });
      if (begun !== undefined && op > begun && entry.view !== lastNormal) {
        this.#violated(`${agent} has op ${op} of view ${entry.view} in the log of ${lastNormal}`);
      }
    }
  }

  #match(agent: string, viewstamp: string, entry: Known): void {
    const known = this.#entries.getOrInsert(viewstamp, entry);
    if (known.name !== entry.name) {
      this.#violated(`${agent} has ${entry.name} as ${viewstamp}, and others have ${known.name}`);
    }
    if (entry.before === undefined) return;
    known.before ??= entry.before;
    if (known.before === entry.before) return;
    this.#violated(
      `Before ${viewstamp}, ${agent} has an entry of view ${entry.before}, and others have one of ` +
        `view ${known.before}`,
    );
  }
}

function logOf(durable: ReplicaState["durable"]): Log {
  const { epoch, lastNormal } = durable;
  return { epoch, lastNormal, op: opNumber(durable) };
}

function isLater(a: Vote, b: Vote): boolean {
  return a.lastNormal > b.lastNormal || (a.lastNormal === b.lastNormal && a.op > b.op);
}

export function nameOf({ client, session, request }: DeepReadonly<VrEntry>): string {
  return `request ${request} of ${client} in session ${session}`;
}
