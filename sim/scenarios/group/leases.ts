// Judges the leases of a replicated group in true time, which no replica knows: as long as a leader may read alone, a
// quorum keeps its promise to help no other leader. This fails long before a read returns old data. Each promise is
// judged too: a leader that misses one of them seldom misses a quorum.

import { promisedMs } from "../../../agents/group/lease.ts";
import { groupRules } from "../../../agents/group/rules.ts";
import type { Grant, GroupState } from "../../../agents/group/step.ts";
import type { Configuration } from "../../workload/replicated.ts";
import type { World } from "../../world/world.ts";

/** What the judge asks a protocol about the state of a replica. */
export interface Leadership<S> {
  /** The configuration in which the replica leads; undefined if it does not lead. */
  leads(state: S, agent: string): Configuration | undefined;
  /** The leader to whom the replica makes its promises; undefined if it makes none. */
  follows(state: S): string | undefined;
  /** Whether a replica helps a later leader than this one. */
  hasLeft(state: S, leader: S): boolean;
  /** The latest epoch that the replica knows. */
  epochOf(state: S): number;
  /** Whether a quorum has voted for it, though it does not lead yet. Default: it leads at once then. */
  isElected?(state: S): boolean;
}

/** A replica's promise to help no other leader. */
interface Promised {
  readonly to: string;
  /** When it is over, by the replica's clock, and in microseconds of the world. */
  readonly untilMs: number;
  readonly untilUs: number;
}

function endOfGrant({ until, wallUntil }: Grant, clock: ReturnType<World["clock"]>): number {
  return Math.min(clock.reaches(until), clock.wallReaches(wallUntil));
}

export class LeaseWatch<S extends GroupState> {
  readonly #leadership: Leadership<S>;
  readonly #world: World;
  readonly #violated: (what: string) => never;
  /** By leader, until when it may read alone, in microseconds of the world. */
  readonly #ends = new Map<string, number>();
  /** Who leads, each by its own account. */
  readonly #leaders = new Set<string>();
  /** Leaders that a later one has replaced, without their knowledge. */
  readonly #replaced = new Set<string>();
  /** By replica, its promise to a leader that still leads. */
  readonly #promises = new Map<string, Promised>();
  /** The promises that leaders count on, as far as they were judged. */
  readonly #judged = new WeakSet<Grant>();
  #epoch = 0;

  constructor(leadership: Leadership<S>, world: World, violated: (what: string) => never) {
    this.#leadership = leadership;
    this.#world = world;
    this.#violated = violated;
  }

  /** Looks at all leaders, after something has happened to `agent`. */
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
      // A leader of an earlier epoch does not help the present one, but has not replaced it either.
      if (leader === undefined || epochOf(state) < epochOf(leader)) continue;
      if (hasLeft(state, leader)) this.#replaced.add(other);
    }
  }

  /** What a leader counts on was promised, and for as long. */
  #judgeGrants(agent: string, state: S, { members }: Configuration, nowUs: number): void {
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
   * A replica that has promised its help votes for no other leader, unless the first one has given up, or others have
   * replaced it.
   */
  #judgePromise(agent: string, state: S, nowUs: number): void {
    const { follows, leads, hasLeft, epochOf } = this.#leadership;
    const to = follows(state);
    let promise = this.#promises.get(agent);
    // A promise from an earlier epoch does not count: its leader counts only those of the epoch that it leads.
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
    // A later epoch follows from what the group has decided.
    if (epochOf(leader) !== this.#epoch || !hasLeft(state, leader)) return;
    this.#violated(
      `${agent} votes against ${promise.to}, which leads, and has promised not to for another ` +
        `${(promise.untilUs - nowUs) / 1000} ms`,
    );
  }

  /** When a quorum's promises to a leader are over, by the leader's own count; 0 if it has none. */
  #endOf(agent: string, state: S): number {
    if (state.grants.size === 0) return 0;
    const configuration = this.#leadership.leads(state, agent);
    if (configuration === undefined) return 0;
    // The latest first. Sorted by insertion, since `sort` takes longer to start than that.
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
      // One that is down promises again when it starts, and one that has lost its disk has no vote.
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

  /** When a replica will help another leader, as it says itself; 0 if it would do so now. */
  #votesAt(agent: string, state: S, nowUs: number): number {
    const clock = this.#clock(agent);
    const now = clock.now(nowUs);
    const ms = promisedMs({ state, ctx: { now } });
    return ms === 0 ? 0 : clock.reaches(now + ms);
  }

  #clock(agent: string): ReturnType<World["clock"]> {
    return this.#world.clock(this.#world.boxOf(agent));
  }

  /** The state of a replica that runs. */
  #member(agent: string): S | undefined {
    return this.#world.stateOf(agent) as S | undefined;
  }
}
