// Judges a run of Gobby by the simulator's true time, which no box knows: which server answers as
// the master, which clients believe that they have a session or a lock, and whether writes to a
// fenced store come from the lock's holder.

import { fieldsOf } from "../../../core/data/record.ts";
import type { ClientSession } from "../../../agents/gobby/client/state.ts";
import { type GobbyRules, gobbyRules } from "../../../agents/gobby/rules.ts";
import { sessionName } from "../../../agents/gobby/server/clock.ts";
import type { ServerState } from "../../../agents/gobby/server/state.ts";
import type { WorldEvent } from "../../world/event.ts";
import type { World } from "../../world/world.ts";
import type { GobbyView } from "../../../agents/gobby/machine/state.ts";
import { LeaseWatch } from "../lease/judge.ts";
import type { GobbyEvent } from "../../../agents/gobby/machine/event.ts";
import type { GobbyLog, Happened } from "./log.ts";
import { GobbyOrder } from "./order.ts";
import type { GobbyStage } from "./stage.ts";

export interface GobbyJudgeOptions extends GobbyStage {
  readonly maxLeaseMs: number;
  /** The rules by which clients decide what they still hold; default: the unmodified ones. */
  readonly rules?: GobbyRules | undefined;
}

/** A lock that a client believes it holds. */
interface Hold {
  readonly box: string;
  readonly token: number;
  readonly session: number;
}

/** A server, and how often it has answered as the master since its box started. */
interface WatchedServer {
  readonly server: string;
  readonly probe: ReturnType<World["probe"]>;
  answers: number;
}

/** The lifetime of a session, key or lock-delay: it must last `ms` by any master's clock. */
interface Lifetime {
  readonly sinceUs: number;
  readonly ms: number;
}

/** A store outside Gobby, which refuses any fencing token below the highest that it has seen. */
interface FencedStore {
  highest: number;
  value: number;
  accepted: number;
}

export class GobbyJudge {
  readonly #options: GobbyJudgeOptions;
  readonly #watchedServers: readonly WatchedServer[];
  /** The server that has answered as the master of each term, in the order of the terms. */
  readonly #masters = new Map<number, string>();
  /** By session, until when its client has relied on it, in microseconds of true time. */
  readonly #believed = new Map<number, { readonly box: string; untilUs: number }>();
  /** The sessions that have expired. */
  readonly #expiredSessions = new Set<number>();
  readonly #holds = new Map<string, Hold>();
  readonly #expired = new Set<string>();
  readonly #stores = new Map<string, FencedStore>();
  readonly #counters = new Map<string, { readonly count: number; readonly token: number }>();
  /**
   * The lifetime of each session, key and lock-delay, with the earliest moment at which it can have
   * begun.
   */
  readonly #lifetimes = new Map<string, Lifetime>();
  readonly #order: GobbyOrder;
  readonly #leases: LeaseWatch;
  /** By server, when its latest lease ends, in microseconds of true time. */
  readonly #leasedUntil = new Map<string, number>();
  #term = 0;
  #master: string | undefined;
  readonly #watchedAt = new Map<string, string>();

  constructor(options: GobbyJudgeOptions) {
    this.#options = options;
    this.#order = new GobbyOrder(options.violated);
    const { world, servers } = options;
    this.#watchedServers = servers.map((server) => ({
      server,
      probe: world.probe(server),
      answers: 0,
    }));
    // Half of the servers may suffice for a lease, since some may be configured with one server
    // fewer.
    this.#leases = new LeaseWatch({ ...options, violated: options.mistimed }, {
      nodes: servers,
      maxLeaseMs: options.maxLeaseMs,
      clockDriftPpm: options.driftPpm,
      least: Math.ceil(servers.length / 2),
    });
    world.observe((event) => this.#onEvent(event));
  }

  granted(box: string, lock: string, token: number): void {
    const session = this.#options.clientOn(box)?.session.number ?? 0;
    const other = this.#holds.get(lock);
    if (other !== undefined && other.token !== token && this.#believes(other)) {
      this.#options.violated(
        `${box} gets ${lock} by ${token} while ${other.box} holds it by ${other.token}`,
      );
    }
    this.#holds.set(lock, { box, token, session });
  }

  releases(lock: string, token: number): void {
    if (this.#holds.get(lock)?.token === token) this.#holds.delete(lock);
  }

  read(lock: string, token: number): number | undefined {
    return this.#storeFor(lock, token)?.value;
  }

  write(lock: string, token: number, value: number): void {
    const store = this.#storeFor(lock, token);
    if (store === undefined) return;
    store.value = value;
    store.accepted++;
  }

  /** The store behind a lock; undefined if it refuses the token. */
  #storeFor(lock: string, token: number): FencedStore | undefined {
    const store = this.#stores.getOrInsert(lock, { highest: 0, value: 0, accepted: 0 });
    store.highest = Math.max(store.highest, token);
    if (token === store.highest) return store;
    this.#options.count("fenced write refused");
    const hold = this.#holds.get(lock);
    if (hold?.token !== token || !this.#believes(hold)) return undefined;
    return this.#options.violated(
      `the store of ${lock} refuses token ${token}, which holds the lock, since ${store.highest}`,
    );
  }

  /** Whether a client still relies on a lock, by its own clock. */
  #believes({ box, session }: Hold): boolean {
    const { world } = this.#options;
    if (!world.isUp(box)) return false;
    const known = this.#options.clientOn(box)?.session;
    return known?.number === session && this.#endOf(box, known) > world.nowUs;
  }

  /** Until when the client on a box relies on its session, in microseconds of true time. */
  #endOf(box: string, { until }: ClientSession): number {
    const { world, rules = gobbyRules } = this.#options;
    const clock = world.clock(box);
    // The monotonic and the wall clock do not tick together, so compute the end for each, and take
    // the earlier.
    const now = clock.now(world.nowUs);
    const wallNow = clock.wallNow(world.nowUs);
    return Math.min(
      clock.reaches(now + rules.leftMs(until, { now, wallNow: -Infinity })),
      clock.wallReaches(wallNow + rules.leftMs(until, { now: -Infinity, wallNow })),
    );
  }

  /** Judges an event that a replica has applied. */
  happened({ event, sinceUs, atUs }: Happened): void {
    const { count, violated } = this.#options;
    this.#order.happened(event);
    switch (event.kind) {
      case "sessionOpened":
        this.#lifetimes.set(`session ${event.session}`, { sinceUs, ms: event.ttlMs });
        return;
      case "sessionEnded": {
        if (event.how !== "expired") return;
        const until = this.#believed.get(event.session)?.untilUs ?? 0;
        if (until > atUs) {
          violated(`session ${event.session} expires ${until - atUs} us before its client knows`);
        }
        this.#expiredSessions.add(event.session);
        this.#requireLifetime(`session ${event.session}`, atUs);
        return this.#requireNoExtension(event.session, atUs);
      }
      case "sessionRenewed":
        this.#lifetimes.set(`session ${event.session}`, { sinceUs, ms: event.ttlMs });
        return count("session renewed by the log");
      case "termBegun":
        this.#term = event.term;
        // A new term restarts the lifetimes of sessions and lock-delays, but not those of keys.
        for (const [what, { ms }] of this.#lifetimes) {
          if (!what.startsWith("key ")) this.#lifetimes.set(what, { sinceUs, ms });
        }
        return;
      case "keyDeleted":
        if (event.how !== "expired") return;
        return this.#requireLifetime(`key ${event.key}`, atUs);
      case "lockDelayBegun":
        this.#lifetimes.set(`the delay of ${event.key}`, { sinceUs, ms: event.delayMs });
        return;
      case "lockDelayEnded":
        return this.#requireLifetime(`the delay of ${event.key}`, atUs);
      case "lockGranted": {
        const { key, ticket } = event;
        if (this.#expired.delete(key) && ticket !== null) count("wait granted after an expiry");
        return;
      }
      case "lockReleased":
        this.#expired.delete(event.key);
        if (event.how !== "expired") return;
        count("session expired with a lock");
        this.#expired.add(event.key);
        return;
      case "keyStored": {
        const { key, value, ttlMs } = event.entry;
        if (ttlMs !== null) this.#lifetimes.set(`key ${key}`, { sinceUs, ms: ttlMs });
        return this.#judgeCounter(key, value);
      }
    }
  }

  /**
   * Forgets an event that a crash has undone. If it began a term, no answer of that term's master
   * has left its box.
   */
  undone(event: GobbyEvent): void {
    this.#options.count("event undone by a crash");
    if (event.kind === "termBegun") this.#masters.delete(event.term);
  }

  /** Fails if `what` expires too early, even allowing for a fast clock on the master. */
  #requireLifetime(what: string, atUs: number): void {
    const { violated, driftPpm } = this.#options;
    const lifetime = this.#lifetimes.get(what);
    if (lifetime === undefined) return violated(`${what} expires, and was never there`);
    const leastUs = lifetime.sinceUs + 1e9 * lifetime.ms / (1e6 + driftPpm);
    if (atUs < leastUs) violated(`${what} expires ${leastUs - atUs} us too early`);
  }

  /**
   * Fails if a session expires before the time to which the master has extended it. A master must
   * not extend a session that an expiry already under way can still end.
   */
  #requireNoExtension(session: number, atUs: number): void {
    const { world, servers, violated } = this.#options;
    for (const server of servers) {
      const state = world.stateOf(server) as ServerState | undefined;
      const timed = state?.clock.timed.get(sessionName(session));
      if (state?.phase !== "serving" || state.term !== this.#term || timed === undefined) continue;
      const leftUs = world.clock(world.boxOf(server)).reaches(timed.at) - atUs;
      if (leftUs > 0) violated(`session ${session} expires ${leftUs} us before ${server} has said`);
    }
  }

  /**
   * Starts checking live sessions: the master must give each at least the time that its client
   * relies on. This fails long before a session expires too early. `log` says which sessions exist.
   */
  watchSessions(log: GobbyLog): void {
    const { world, clients } = this.#options;
    world.observe((event) => {
      const master = this.#master;
      if (master === undefined || !("box" in event)) return;
      const box = world.boxOf(master);
      if (event.box === box || clients.has(event.box)) this.#judgeSessions(master, box, log.state);
    });
  }

  #judgeSessions(master: string, masterBox: string, { term, sessions }: GobbyView): void {
    const { world, clients, violated } = this.#options;
    const { nowUs } = world;
    const state = world.stateOf(master) as ServerState | undefined;
    // Skip a master that has missed events or the start of a later term, since it expires no
    // sessions.
    if (state?.phase !== "serving" || state.behind || state.term !== term) return;
    const { revision, clock } = state;
    for (const [box, client] of clients) {
      const session = this.#options.clientOn(box)?.session;
      const number = session?.number ?? 0;
      if (session === undefined || !sessions.has(number) || number > revision) continue;
      const untilUs = this.#endOf(box, session);
      if (untilUs <= nowUs) continue;
      const endUs = world.clock(masterBox).reaches(clock.timed.get(sessionName(number))?.at ?? 0);
      if (untilUs <= endUs) continue;
      violated(
        `${client} counts on session ${number} for another ${untilUs - nowUs} us, and ${master} ` +
          `ends it ${untilUs - endUs} us earlier`,
      );
    }
  }

  #judgeCounter(key: string, value: string): void {
    if (!key.startsWith("counter")) return;
    const { violated } = this.#options;
    const before = this.#counters.get(key) ?? { count: 1, token: 0 };
    const [count = 0, token = 0] = value.split(" ").map(Number);
    if (count !== before.count + 1) violated(`${key} goes from ${before.count} to ${count}`);
    if (token < before.token) {
      violated(`${key} is written under token ${token} after ${before.token}`);
    }
    this.#counters.set(key, { count, token });
  }

  /** How often a counter was increased. */
  increments(key: string): number {
    return (this.#counters.get(key)?.count ?? 1) - 1;
  }

  #onEvent(event: WorldEvent): void {
    for (const watched of this.#watchedServers) this.#judgeMaster(watched);
    if (event.kind === "note") {
      const { event: name, agent, detail } = event.note;
      if (agent !== undefined) this.#requireLease(agent, name, event.atUs);
      if (name === "gobby.serves") {
        if (this.#master !== undefined && this.#master !== agent) {
          this.#options.count("master changed");
        }
        this.#master = agent;
      } else if (name.startsWith("gobby.watch_")) this.#seeWatch(name, agent ?? "", detail);
    }
    if (!("box" in event) || !this.#options.clients.has(event.box)) return;
    this.#believe(event.box, event.kind === "crash" ? event.atUs : undefined);
  }

  /**
   * Checks that a server acts as the master, or answers a read locally, only while it owns the
   * lease.
   */
  #requireLease(server: string, note: string, atUs: number): void {
    const { world, servers, mistimed } = this.#options;
    if (!servers.includes(server)) return;
    const state = world.stateOf(server) as ServerState | undefined;
    if (state === undefined) return;
    const untilUs = this.#leases.endOf(server);
    const latestUs = Math.max(untilUs, this.#leasedUntil.get(server) ?? 0);
    this.#leasedUntil.set(server, latestUs);
    if (state.phase !== "none" && untilUs < atUs) mistimed(`${server} is master without the lease`);
    // Use the latest end ever seen: the server may have released the lease after the read, in the
    // same step.
    if (note === "gobby.lease_read" && latestUs < atUs) {
      mistimed(`${server} answers a read alone, ${atUs - latestUs} us after the end of its lease`);
    }
  }

  #seeWatch(name: string, agent: string, detail: unknown): void {
    const watch = String(fieldsOf(detail).name);
    const before = this.#watchedAt.get(watch);
    this.#watchedAt.set(watch, agent);
    if (name !== "gobby.watch_resumed") return;
    if (before !== undefined && before !== agent) {
      this.#options.count("watch resumed at another master");
    }
  }

  /**
   * Records until when the client on a box relies on its session, and fails if that session has
   * already expired.
   */
  #believe(box: string, crashedUs: number | undefined): void {
    const session = this.#options.clientOn(box)?.session;
    if (crashedUs !== undefined) {
      // A client that has crashed relies on nothing.
      for (const belief of this.#believed.values()) {
        if (belief.box === box) belief.untilUs = Math.min(belief.untilUs, crashedUs);
      }
      return;
    }
    if (session === undefined || session.number === 0) return;
    const { world, violated } = this.#options;
    const untilUs = this.#endOf(box, session);
    const leftUs = untilUs - world.nowUs;
    if (leftUs > 0 && this.#expiredSessions.has(session.number)) {
      violated(`${box} counts on session ${session.number} for another ${leftUs} us after its end`);
    }
    this.#believed.set(session.number, { box, untilUs });
  }

  /**
   * Checks that each term has one master, and that no master answers after a later one has. It
   * watches the servers' counters of answers, since their messages leave only after their box has
   * synced.
   */
  #judgeMaster(watched: WatchedServer): void {
    const state = watched.probe.state as ServerState | undefined;
    const before = watched.answers;
    watched.answers = state?.answers ?? 0;
    if (state === undefined || watched.answers <= before) return;
    const { violated, mistimed } = this.#options;
    const { server } = watched;
    const { term } = state;
    const [latest = 0, master] = [...this.#masters].at(-1) ?? [];
    if (term < latest) {
      mistimed(
        `${server} speaks as the master of term ${term} after ${master} did in term ${latest}`,
      );
    }
    const known = this.#masters.getOrInsert(term, server);
    if (known !== server) violated(`${known} and ${server} are both masters of term ${term}`);
  }

  /** Judges what can only be judged at the end. */
  conclude(): void {
    const { violated } = this.#options;
    for (const [lock, { value, accepted }] of this.#stores) {
      if (value !== accepted) violated(`the store of ${lock} is ${value} after ${accepted} writes`);
    }
  }
}
