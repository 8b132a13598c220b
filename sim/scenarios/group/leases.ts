// Checks the leases of a replicated group by the simulator's true time, which no replica knows. As
// long as a leader may serve reads locally, a quorum must keep its promise to support no other
// leader. This fails long before a read returns stale data. Each single promise is checked too,
// since one broken promise seldom breaks the quorum.

import { promisedMs } from "../../../agents/group/lease.ts";
import { groupRules } from "../../../agents/group/rules.ts";
import type { Grant, GroupState } from "../../../agents/group/step.ts";
import { agentId } from "../../../core/id.ts";
import type { EpochMembers } from "../../workload/replicated.ts";
import type { World } from "../../world/world.ts";

/** How `LeaderLeaseWatch` reads a replica's state in one protocol. */
export interface LeadershipReader<S> {
  /** The configuration in which the replica leads; undefined if it does not lead. */
  leads(state: S, agent: string): EpochMembers | undefined;
  /** The leader to whom the replica makes its promises; undefined if it makes none. */
  follows(state: S): string | undefined;
  /** Whether the replica in `state` supports a later leader than `leader`. */
  hasLeft(state: S, leader: S): boolean;
  /** The latest epoch that the replica knows. */
  epochOf(state: S): number;
  /**
   * Whether a quorum has voted for the replica, though it may not lead yet. Omit it if an elected
   * replica leads at once.
   */
  isElected?(state: S): boolean;
}

/** A replica's promise to support no other leader. */
interface Promised {
  readonly to: string;
  /** When the promise ends, by the replica's clock. `untilUs` is the same in true time. */
  readonly untilMs: number;
  readonly untilUs: number;
}

function endOfGrant({ until, wallUntil }: Grant, clock: ReturnType<World["clock"]>): number {
  return Math.min(clock.reaches(until), clock.wallReaches(wallUntil));
}

export class LeaderLeaseWatch<S extends GroupState> {
  readonly #leadership: LeadershipReader<S>;
  readonly #world: World;
  readonly #violated: (what: string) => never;
  /** By leader, until when it may serve reads locally, in microseconds of true time. */
  readonly #ends = new Map<string, number>();
  /** The replicas that believe that they lead. */
  readonly #leaders = new Set<string>();
  /** Leaders that a later one has replaced, without their knowledge. */
  readonly #replaced = new Set<string>();
  /** By replica, its promise to a leader that still leads. */
  readonly #promises = new Map<string, Promised>();
  /** The grants that have been checked already. */
  readonly #judged = new WeakSet<Grant>();
  #epoch = 0;

  constructor(leadership: LeadershipReader<S>, world: World, violated: (what: string) => never) {
    this.#leadership = leadership;
    this.#world = world;
    this.#violated = violated;
  }

  /** Checks the leases of all leaders after an event at `agent`. */
  judgeLeaders(agent: string, nowUs: number): void {
    const state = this.#member(agent);
    if (state !== undefined) this.#lookAt(agent, state, nowUs);
    const endUs = state === undefined ? 0 : this.#endOf(agent, state);
    if (endUs > nowUs) this.#ends.set(agent, endUs);
    else this.#ends.delete(agent);
    for (const [leader, endUs] of this.#ends) {
      if (endUs > nowUs) this.#judgeLease(leader, endUs, "may read alone");
      else this.#ends.delete(leader);
    }
  }

  read(leader: string, nowUs: number): void {
    this.#judgeLease(leader, nowUs, "reads alone");
  }

  #lookAt(agent: string, state: S, nowUs: number): void {
    this.#epoch = Math.max(this.#epoch, this.#leadership.epochOf(state));
    const configuration = this.#leadership.leads(state, agent);
    if (configuration !== undefined) {
      this.#leaders.add(agent);
      this.#markReplaced(agent, state);
      this.#judgeGrants(agent, state, configuration, nowUs);
    } else if (this.#leaders.delete(agent)) {
      this.#replaced.delete(agent);
      for (const [helper, { to }] of this.#promises) {
        if (to === agent) this.#promises.delete(helper);
      }
    }
    if (this.#leadership.isElected?.(state)) this.#markReplaced(agent, state);
    this.#judgePromise(agent, state, nowUs);
  }

  #markReplaced(agent: string, state: S): void {
    const { epochOf, hasLeft } = this.#leadership;
    for (const other of this.#leaders) {
      const leader = other === agent ? undefined : this.#member(other);
      // `hasLeft` may be true for a leader of an earlier epoch, which replaces no later one.
      if (leader === undefined || epochOf(state) < epochOf(leader)) continue;
      if (hasLeft(state, leader)) this.#replaced.add(other);
    }
  }

  /** Checks that no new grant that a leader relies on outlasts the follower's promise. */
  #judgeGrants(agent: string, state: S, { members }: EpochMembers, nowUs: number): void {
    for (const [helper, grant] of state.grants) {
      if (this.#judged.has(grant)) continue;
      this.#judged.add(grant);
      const other = this.#member(helper);
      const isHelper = members.some(({ agent, incarnation }) =>
        agent === helper && incarnation === other?.durable.incarnation
      );
      if (other === undefined || !isHelper || this.#leadership.hasLeft(other, state)) continue;
      const endUs = endOfGrant(grant, this.#clock(agent));
      const untilUs = Math.max(nowUs, this.#votesAt(helper, other, nowUs));
      if (endUs <= untilUs) continue;
      this.#violated(
        `${agent} counts on the promise of ${helper} for ${(endUs - untilUs) / 1000} ms longer ` +
          "than it lasts",
      );
    }
  }

  /**
   * Checks that a replica which has promised its support votes for no other leader, unless the
   * first one has given up, or others have replaced it.
   */
  #judgePromise(agent: string, state: S, nowUs: number): void {
    const { follows, leads, hasLeft, epochOf } = this.#leadership;
    // Without `leaseMs`, clocks may jump. A replica then only waits out, after its start, a promise
    // that an earlier release may have made.
    const entry = this.#world.grid.agents.get(agentId(agent));
    if (entry !== undefined && entry.attrs.leaseMs === undefined) return;
    const to = follows(state);
    let promise = this.#promises.get(agent);
    // Ignore a promise from an earlier epoch: a leader relies only on those of the epoch that it
    // leads.
    const isCurrent = epochOf(state) === this.#epoch;
    if (to !== undefined && to !== agent && isCurrent && this.#leaders.has(to)) {
      const untilMs = state.promisedUntil;
      if (promise?.to !== to || promise.untilMs !== untilMs) {
        const beforeUs = promise?.to === to ? promise.untilUs : 0;
        const untilUs = Math.max(this.#clock(agent).reaches(untilMs), beforeUs);
        this.#promises.set(agent, promise = { to, untilMs, untilUs });
      }
    }
    if (promise === undefined || promise.untilUs <= nowUs || this.#replaced.has(promise.to)) return;
    const leader = this.#member(promise.to);
    if (leader === undefined || leads(leader, promise.to) === undefined) return;
    // Moving to a later epoch breaks no promise, since the group has decided on it.
    if (epochOf(leader) !== this.#epoch || !hasLeft(state, leader)) return;
    this.#violated(
      `${agent} votes against ${promise.to}, which leads, and has promised not to for another ` +
        `${(promise.untilUs - nowUs) / 1000} ms`,
    );
  }

  /** When a leader's lease ends, by the grants that it holds from a quorum; 0 if it has none. */
  #endOf(agent: string, state: S): number {
    if (state.grants.size === 0) return 0;
    const configuration = this.#leadership.leads(state, agent);
    if (configuration === undefined) return 0;
    // Sort the ends, the latest first. For so few, an insertion sort is faster than `sort`.
    const ends: number[] = [];
    const clock = this.#clock(agent);
    for (const grant of state.grants.values()) {
      const end = endOfGrant(grant, clock);
      let index = ends.length;
      for (; index > 0 && (ends[index - 1] ?? 0) < end; index--) ends[index] = ends[index - 1] ?? 0;
      ends[index] = end;
    }
    return ends[groupRules.quorum(configuration.members.length) - 2] ?? 0;
  }

  #judgeLease(leader: string, endUs: number, what: string): void {
    const { nowUs } = this.#world;
    const state = this.#member(leader);
    const configuration = state && this.#leadership.leads(state, leader);
    if (configuration === undefined) return;
    const { members } = configuration;
    const helpers = members.filter(({ agent, incarnation }) => {
      if (agent === leader) return true;
      const other = this.#member(agent);
      // Count a replica that is down, since it promises again when it starts, and one that has lost
      // its disk, since it has no vote.
      if (other === undefined || other.durable.incarnation !== incarnation) return true;
      return !this.#leadership.hasLeft(other, state as S) &&
        this.#votesAt(agent, other, nowUs) >= endUs;
    });
    if (helpers.length >= groupRules.quorum(members.length)) return;
    const leftMs = (endUs - nowUs) / 1000;
    this.#violated(
      `${leader} ${what}${leftMs > 0 ? ` for another ${leftMs} ms` : ""}, and only ` +
        `${helpers.length} of ${members.length} replicas will help no other leader until then`,
    );
  }

  /**
   * When a replica will be free to support another leader, by its own state; 0 if it is free now.
   */
  #votesAt(agent: string, state: S, nowUs: number): number {
    const clock = this.#clock(agent);
    const now = clock.now(nowUs);
    const ms = promisedMs({ state, ctx: { now } });
    return ms === 0 ? 0 : clock.reaches(now + ms);
  }

  #clock(agent: string): ReturnType<World["clock"]> {
    return this.#world.clock(this.#world.boxOf(agent));
  }

  /** The state of a replica; undefined while it is down. */
  #member(agent: string): S | undefined {
    return this.#world.stateOf(agent) as S | undefined;
  }
}
