// Checks the nodes of a lease after every event, by the simulator's true time, which no node knows:
// which nodes believe that they own the lease by their own clocks, whether a majority backs them
// for as long, and whether an acceptor breaks a promise. Sections are those of the PaxosLease
// paper.

import { fieldsOf } from "../../../core/data/record.ts";
import type { LeaseBallot } from "../../../agents/lease/protocol.ts";
import {
  type AcceptedLease,
  isHigher,
  isSameProposer,
  type LeaseState,
} from "../../../agents/lease/state.ts";
import { leaseRules } from "../../../agents/lease/rules.ts";
import type { Stage } from "../../search/scenario.ts";
import type { World } from "../../world/world.ts";
import type { Mail, WorldEvent } from "../../world/event.ts";
import { boxOf } from "../suite.ts";

/** A node that believes it owns the lease. */
interface Belief {
  readonly agent: string;
  readonly ballot: LeaseBallot;
  /** The true time at which the lease ends by the node's own clock. */
  readonly endUs: number;
}

/** What an acceptor has said about a ballot, and when. */
interface Answer {
  readonly ballot: LeaseBallot;
  readonly atUs: number;
}

/**
 * An acceptor's answers between two restarts, sorted by when they were sent. The judge sees them in
 * the order of arrival.
 */
interface Answers {
  /** The promises, but only those that are higher than all earlier ones. */
  readonly open: Answer[];
  readonly accepted: Answer[];
}

/** The message types that carry a vote, or propose a lease. */
const votingTypes: ReadonlySet<string> = new Set([
  "prepareResponse",
  "proposeRequest",
  "proposeResponse",
]);

/** The largest drift of any node's clock, as a fraction. */
const driftMax = 0.1;

/** The attrs of the nodes that the judge needs. */
export interface LeaseWatchOptions {
  readonly nodes: readonly string[];
  readonly maxLeaseMs: number;
  readonly clockDriftPpm: number;
  /**
   * Whether a roll call may end an acceptor's wait after its start early. An owner still needs a
   * majority.
   */
  readonly bootstrap?: boolean;
  /**
   * How many acceptors must back an owner, so that the others cannot elect one; default: a
   * majority.
   */
  readonly least?: number;
}

export class LeaseWatch {
  readonly #maxLeaseMs: number;
  readonly #drift: number;
  readonly #world: World;
  readonly #count: Stage<never>["count"];
  readonly #violated: (what: string) => void;
  readonly #least: number;
  /** The nodes by their boxes. */
  readonly agents: ReadonlyMap<string, string>;
  /** The beliefs by box. Between two events they can only end, so checking at events is enough. */
  readonly #beliefs = new Map<string, Belief>();
  readonly #starts = new Map<string, number[]>();
  readonly #cut = new Set<string>();
  /** The answers by acceptor, and then by how often it had started. */
  readonly #answers = new Map<string, Answers[]>();
  /**
   * By ballot, the latest time until which its owner may rely on the lease, by the owner's clock.
   */
  readonly #limits = new Map<string, number>();
  /**
   * An acceptor that is receiving a message which must not end the lease it has accepted. The next
   * event checks that.
   */
  #mustKeep: { readonly agent: string; readonly accepted: AcceptedLease } | undefined;
  /** How often the lease was acquired and renewed. */
  acquired = 0;
  renewed = 0;

  constructor(
    { world, count, violated }: Pick<Stage<never>, "world" | "count"> & {
      readonly violated: (what: string) => void;
    },
    { nodes, maxLeaseMs, clockDriftPpm, least, bootstrap }: LeaseWatchOptions,
  ) {
    this.#maxLeaseMs = bootstrap ? 0 : maxLeaseMs;
    this.#drift = clockDriftPpm / 1_000_000;
    this.#world = world;
    this.#count = count;
    this.#violated = violated;
    this.#least = least ?? leaseRules.majority(nodes.length);
    this.agents = new Map(nodes.map((agent) => [boxOf(agent), agent]));
    world.observe((event) => this.#onEvent(event));
  }

  /** What a node knows of the lease; undefined while its box is down. */
  lease(agent: string): LeaseState | undefined {
    const state = this.#world.stateOf(agent) as { readonly lease: LeaseState } | undefined;
    return state?.lease;
  }

  /** The node in `among` that owns the lease now, in true time. */
  owner(among: readonly string[]): string | undefined {
    const { nowUs } = this.#world;
    return [...this.#beliefs.values()].find(({ agent, endUs }) =>
      nowUs < endUs && among.includes(agent)
    )?.agent;
  }

  /** Whether the acceptor of a node has accepted a lease since its start. */
  takesPart(agent: string): boolean {
    return this.lease(agent)?.acceptor.accepted !== undefined;
  }

  #onEvent(event: WorldEvent): void {
    this.#judgeKept();
    if (event.kind === "cut" || event.kind === "heal") {
      const key = `${event.from} ${event.to}`;
      if (event.kind === "cut") this.#cut.add(key);
      else this.#cut.delete(key);
      return this.#countMinority(event.atUs);
    }
    if (event.kind === "mail") return this.#onMail(event);
    if (!("box" in event)) return;
    const agent = this.agents.get(event.box);
    if (agent === undefined) return;
    if (event.kind === "start") this.#startsOf(event.box).push(event.atUs);
    if (event.kind === "crash") {
      if ((this.#beliefs.get(event.box)?.endUs ?? 0) > event.atUs) this.#count("owner killed");
      this.#beliefs.delete(event.box);
    } else this.#judgeOwner(event.box, agent, event.atUs);
    this.#judgeSupport(event.atUs);
    if (event.kind !== "note") return;
    if (event.note.event === "lease.acquired") this.acquired++;
    if (event.note.event === "lease.renewed") this.renewed++;
  }

  #startsOf(box: string): number[] {
    return this.#starts.getOrInsertComputed(box, () => []);
  }

  /**
   * The true time at which a node's lease ends by the node's own clocks, even if the node has not
   * noticed; 0 if it has none.
   */
  endOf(agent: string): number {
    const owned = this.lease(agent)?.proposer.owned;
    if (owned === undefined) return 0;
    const clock = this.#world.clock(this.#world.boxOf(agent));
    return Math.min(clock.reaches(owned.until), clock.wallReaches(owned.wallUntil));
  }

  /**
   * Checks that there is at most one owner at any true time, and that no acceptor is counted twice
   * towards a majority (section 3).
   */
  #judgeOwner(box: string, agent: string, nowUs: number): void {
    const { owned, attempt } = this.lease(agent)?.proposer ?? {};
    if (attempt !== undefined) {
      this.#judgeCount(agent, attempt.open);
      this.#judgeCount(agent, attempt.accepted);
    }
    const endUs = owned === undefined ? 0 : this.endOf(agent);
    if (owned === undefined || endUs <= nowUs) {
      this.#beliefs.delete(box);
      return;
    }
    const overMs = owned.until - (this.#limits.get(keyOf(owned.ballot)) ?? Infinity);
    // Allow 0.01 ms for the rounding of a drifting clock.
    if (overMs > 0.01) this.#violated(`${agent} counts on its lease for ${overMs} ms too long`);
    this.#beliefs.set(box, { agent, ballot: owned.ballot, endUs });
    for (const [other, belief] of this.#beliefs) {
      if (other === box || belief.endUs <= nowUs) continue;
      this.#violated(
        `${belief.agent} owns the lease for another ${(belief.endUs - nowUs) / 1000} ms, and ` +
          `${agent} for another ${(endUs - nowUs) / 1000} ms`,
      );
    }
  }

  #judgeCount(agent: string, answered: readonly string[]): void {
    if (answered.every((acceptor, index) => answered.indexOf(acceptor) === index)) return;
    this.#violated(`${agent} counts an acceptor twice: ${answered.join(", ")}`);
  }

  /**
   * Checks the reason why there cannot be two owners: as long as a node owns the lease, a majority
   * of acceptors holds it for that node, or does not vote at all. This fails long before there is a
   * second owner.
   */
  #judgeSupport(nowUs: number): void {
    for (const belief of this.#beliefs.values()) {
      if (belief.endUs <= nowUs) continue;
      let support = 0;
      for (const [box, agent] of this.agents) {
        if (this.#supports(box, agent, belief) && ++support >= this.#least) break;
      }
      if (support >= this.#least) continue;
      this.#violated(
        `${belief.agent} owns the lease for another ${
          (belief.endUs - nowUs) / 1000
        } ms, and only ` +
          `${support} of ${this.agents.size} acceptors hold it for as long`,
      );
    }
  }

  #supports(box: string, agent: string, { ballot, endUs }: Belief): boolean {
    const acceptor = this.lease(agent)?.acceptor;
    // An acceptor that is down will not vote for a while after its restart, and is checked then.
    if (acceptor === undefined) return true;
    const { votesAt, accepted } = acceptor;
    const isHeld = accepted !== undefined && isSameProposer(accepted.ballot, ballot);
    const untilMs = Math.max(votesAt, isHeld ? accepted.until : 0);
    return this.#world.clock(box).reaches(untilMs) >= endUs;
  }

  /** Counts owners that cannot renew because they are on the smaller side of a cut. */
  #countMinority(nowUs: number): void {
    for (const [box, { endUs }] of this.#beliefs) {
      if (endUs <= nowUs) continue;
      const reached = [...this.agents.keys()].filter((other) =>
        !this.#cut.has(`${box} ${other}`) && !this.#cut.has(`${other} ${box}`)
      );
      if (reached.length < leaseRules.majority(this.agents.size)) {
        this.#count("owner in the minority");
      }
    }
  }

  #onMail({ envelope: { from, message }, from: box, to, sentAtUs, atUs, fate }: Mail): void {
    if (fate === "delivered" && message.type === "proposeRequest") this.#countSilence(to, atUs);
    if (
      fate === "delivered" && (message.type === "released" || message.type === "proposeRequest")
    ) {
      this.#expectKept(to, message.ballot as LeaseBallot, message.type === "released", atUs);
    }
    if (fate === "unsent" || this.agents.get(box) !== from) return;
    if (!votingTypes.has(message.type)) return;
    const { ballot, answer, accepted, leaseMs } = message;
    if (message.type === "proposeRequest") {
      return this.#recordLimit(box, ballot as LeaseBallot, Number(leaseMs), atUs);
    }
    const isOpen = fieldsOf(answer).kind === "open";
    if (!isOpen && accepted !== true) return;
    // A lease_node sent this message, so its schema has checked it.
    const said: Answer = { ballot: ballot as LeaseBallot, atUs: sentAtUs };
    const starts = this.#startsOf(box);
    const life = starts.findLastIndex((startUs) => startUs <= sentAtUs) + 1;
    this.#judgeSilence(from, sentAtUs - (starts[life - 1] ?? 0));
    const lives = this.#answers.getOrInsertComputed(from, () => []);
    const answers = lives[life] ??= { open: [], accepted: [] };
    if (isOpen) this.#hearPromise(from, answers, said);
    else this.#hearAcceptance(from, answers, said);
  }

  #hearPromise(acceptor: string, { open, accepted }: Answers, said: Answer): void {
    const index = countBefore(open, said);
    const before = open[index - 1];
    if (before !== undefined && !isHigher(said.ballot, before.ballot)) return;
    const higher = open.splice(index).filter(({ ballot }) => isHigher(ballot, said.ballot));
    open.push(said, ...higher);
    for (const later of accepted.slice(countBefore(accepted, said))) {
      this.#compare(acceptor, said, later);
    }
  }

  #hearAcceptance(acceptor: string, { open, accepted }: Answers, said: Answer): void {
    accepted.splice(countBefore(accepted, said), 0, said);
    const highest = open[countBefore(open, said) - 1];
    if (highest !== undefined) this.#compare(acceptor, highest, said);
  }

  /**
   * Records the latest end of a proposed lease. Section 3, step 3: the owner starts its timer
   * before any acceptor can, and the timer must end first even if the owner's clock is slow and the
   * acceptor's is fast.
   */
  #recordLimit(box: string, ballot: LeaseBallot, leaseMs: number, atUs: number): void {
    const countedMs = leaseMs * (1 - this.#drift) / (1 + this.#drift);
    this.#limits.getOrInsert(keyOf(ballot), this.#world.clock(box).now(atUs) + countedMs);
  }

  /**
   * Section 3: after a start, an acceptor must not vote until all leases that it may have forgotten
   * are over.
   */
  #judgeSilence(agent: string, sinceStartUs: number): void {
    if (sinceStartUs >= 1000 * this.#maxLeaseMs / (1 + driftMax)) return;
    this.#violated(`${agent} votes ${sinceStartUs / 1000} ms after its start`);
  }

  /**
   * Notes whether an acceptor must keep its lease despite this message. Section 7: a release frees
   * only the lease that its proposer gave up, not a later one. Section 3: until a lease is over by
   * the acceptor's clock, it accepts no other node's.
   */
  #expectKept(box: string, ballot: LeaseBallot, isReleased: boolean, atUs: number): void {
    const agent = this.agents.get(box);
    if (agent === undefined) return;
    const accepted = this.lease(agent)?.acceptor.accepted;
    if (accepted === undefined) return;
    const isOwn = isSameProposer(accepted.ballot, ballot);
    const mustKeep = isReleased
      ? !isOwn || isHigher(accepted.ballot, ballot)
      : !isOwn && this.#world.clock(box).now(atUs) < accepted.until;
    if (mustKeep) this.#mustKeep = { agent, accepted };
  }

  #judgeKept(): void {
    if (this.#mustKeep === undefined) return;
    const { agent, accepted } = this.#mustKeep;
    this.#mustKeep = undefined;
    const lease = this.lease(agent);
    if (lease === undefined) return;
    const kept = lease.acceptor.accepted;
    if (kept !== undefined && isSameProposer(kept.ballot, accepted.ballot)) return;
    // In the same step the node may have released a lease of its own.
    if (accepted.ballot.node === agent && lease.proposer.owned === undefined) return;
    this.#violated(`${agent} has dropped ballot ${describe(accepted.ballot)} for that of another`);
  }

  /**
   * Section 3, step 2: an acceptor that has promised a ballot must accept no lower one until it
   * restarts.
   */
  #compare(acceptor: string, open: Answer, accepted: Answer): void {
    if (accepted.atUs <= open.atUs || !isHigher(open.ballot, accepted.ballot)) return;
    this.#violated(
      `${acceptor} accepts ballot ${describe(accepted.ballot)}, and has promised ` +
        describe(open.ballot),
    );
  }

  /**
   * Counts proposals that an acceptor ignores because it may have forgotten what it accepted before
   * a crash.
   */
  #countSilence(box: string, atUs: number): void {
    const agent = this.agents.get(box);
    if (agent === undefined || this.#startsOf(box).length < 2) return;
    const votesAt = this.lease(agent)?.acceptor.votesAt ?? 0;
    if (this.#world.clock(box).now(atUs) < votesAt) this.#count("restarted acceptor sat out");
  }
}

/** How many of the answers were given before `said`. */
function countBefore(answers: readonly Answer[], said: Answer): number {
  return answers.findLastIndex(({ atUs }) => atUs < said.atUs) + 1;
}

const keyOf = ({ number, node, life }: LeaseBallot) => `${number} ${node} ${life}`;

function describe({ number, node }: LeaseBallot): string {
  return `${number} of ${node}`;
}
