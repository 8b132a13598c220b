// A user of Gobby in the scenarios: increases counters under locks, puts and gets, watches, and
// checks each answer.

import { lateWhy } from "../../../agents/gobby/client/asks.ts";
import type { GobbyOutcome, GobbyResult } from "../../../agents/gobby/machine/result.ts";
import type { GobbyEvent } from "../../../agents/gobby/machine/event.ts";
import type { EventTarget } from "../../../agents/gobby/machine/operation.ts";
import type { AskOutcome } from "../../../agents/gobby/protocol.ts";
import type { Json } from "../../../core/data/data.ts";
import { type Random, randomInteger } from "../../../core/random.ts";
import { isEqual } from "../../../core/data/equal.ts";
import {
  type Asking,
  type GobbyNotification,
  resultOf,
  type RunnerScript,
  type ScriptPart,
  ScriptRunner,
} from "./script_runner.ts";
import { burst } from "./burst.ts";
import type { GobbyJudge } from "./judge.ts";
import type { GobbyLocks, LockOperation } from "./locks.ts";
import type { GobbyLog } from "./log.ts";
import { lockDelayMsOf } from "./order.ts";
import { changePair, changeSingle } from "./pair.ts";
import type { GobbyStage } from "./stage.ts";

export interface GobbyUserOptions extends GobbyStage {
  readonly name: string;
  readonly box: string;
  readonly log: GobbyLog;
  readonly judge: GobbyJudge;
  readonly locks: number;
  readonly keys: number;
  /** How many actions the user takes while there are faults. */
  readonly turns: number;
  readonly think: () => number;
  /** Records the answers about locks, if these are judged. */
  readonly locking?: GobbyLocks;
  /** Whether the user only increments counters. */
  readonly onlyCounts: boolean;
}

/** How long a user without a deadline waits for a lock. */
const patientMs = 600_000;

interface Watching {
  readonly id: number;
  readonly target: EventTarget;
  /** Whether the watch ends after one revision. */
  readonly oneShot: boolean;
  /**
   * The first revision whose events the watch has not received; undefined until the user is told
   * where it begins.
   */
  next: number | undefined;
  /** How many batches of events the watch has received. */
  told: number;
}

export class GobbyUser {
  readonly runner: ScriptRunner;
  /**
   * How many of the user's increments were confirmed. `unsure` counts those with an unknown
   * outcome.
   */
  incremented = 0;
  unsure = 0;
  /** How many increments were under way, or of unknown outcome, when the box crashed. */
  lostWrites = 0;
  committed = 0;
  readonly #options: GobbyUserOptions;
  #turns: number;
  #wanted = 0;
  #lives = 0;
  #values = 0;
  #watches = 0;
  #watching: Watching | undefined;
  #isWriting = false;
  /**
   * The session in which a call has passed its deadline, until another call is answered; otherwise
   * 0.
   */
  #gaveUpIn = 0;

  constructor(options: GobbyUserOptions) {
    this.#options = options;
    this.#turns = options.turns;
    const { world, name: agent, box } = options;
    this.runner = new ScriptRunner({
      world,
      agent,
      box,
      script: () => this.#script(),
      heard: (news) => this.#onNews(news),
      answered: (asked, outcome) => this.#answered(asked, outcome),
      crashed: () => {
        this.#lives++;
        if (this.#isWriting) this.lostWrites++;
        this.#isWriting = false;
        this.#watching = undefined;
        this.#gaveUpIn = 0;
      },
    });
  }

  /** Whether the user has nothing left to do. */
  get done(): boolean {
    return this.runner.done && this.#wanted <= 0;
  }

  /** Requests this many increments, now that the faults are over. */
  want(increments: number): void {
    this.#wanted = increments;
    this.runner.wake();
  }

  /** Whether the user has received all events that it watches. */
  get caughtUp(): boolean {
    const watching = this.#watching;
    const { world, box, log } = this.#options;
    if (watching === undefined || !world.isUp(box)) return true;
    if (watching.next === undefined) return false;
    return log.of(watching.target, watching.next, Infinity).length === 0;
  }

  *#script(): RunnerScript {
    const { random, think, onlyCounts, locks, name } = this.#options;
    while (this.#turns > 0 || this.#wanted > 0) {
      yield { pauseMs: think() };
      this.#judgeClaims();
      this.judgeEnded();
      if (!onlyCounts) {
        if (this.#watches === 0 || random() < 0.3) this.#watch();
        if (random() < 0.4) yield* this.#read(1);
        if (random() < 0.2) yield* burst(this.#options, `burst.${name}.${++this.#values}`);
      }
      const turn = randomInteger(random, 0, 10);
      if (this.#turns > 0) this.#turns--;
      if (onlyCounts || this.#wanted > 0 || turn < 4) {
        const number = randomInteger(random, 1, locks);
        if (yield* this.#increment(`lock${number}`, `counter${number}`)) this.#wanted--;
      } else if (turn < 6) yield* this.#callStore();
      else if (turn < 8) yield* this.#share();
      else if (turn === 8) yield* this.#read(randomInteger(random, 1, 10));
      else if (turn === 9) yield* this.#expiringCalls();
      else yield* this.#otherCalls();
    }
  }

  /** Checks that an idle client holds no lock: each was released, or its call has failed. */
  #judgeClaims(): void {
    const { clientOn, box, log, name, violated } = this.#options;
    const client = clientOn(box);
    if (client === undefined || client.request !== undefined) return;
    if (client.asks.length + client.waits.size > 0) return;
    const claims = log.state.sessions.get(client.session.number)?.claims;
    if (claims === undefined || claims.size === 0) return;
    violated(
      `${name} wants no lock, and its session still claims ${[...claims.keys()].join(", ")}`,
    );
  }

  /** Checks that a one-shot watch has ended once its user has received a revision. */
  judgeEnded(): void {
    const { name, violated } = this.#options;
    const { oneShot = false, told = 0 } = this.#watching ?? {};
    if (oneShot && told > 0) violated(`a watch of ${name} for one revision goes on after it`);
  }

  /**
   * Locks, reads, adds one, writes under the token, releases. Returns whether the write was
   * answered.
   */
  *#increment(lock: string, counter: string): ScriptPart<boolean> {
    const { random, judge, box, count, onlyCounts } = this.#options;
    const isTry = !onlyCounts && random() < 0.2;
    const acquire = {
      kind: "acquire" as const,
      key: lock,
      mode: "exclusive",
      waitMs: isTry ? 0 : onlyCounts ? patientMs : randomInteger(random, 100, 3000),
      lockDelayMs: lockDelayMsOf(lock),
    };
    // Sometimes set a short deadline, which most often passes during the wait for the lock.
    const deadlineMs = !onlyCounts && random() < 0.15 ? randomInteger(random, 1, 100) : undefined;
    const acquired = yield* this.#askLock(acquire, true, deadlineMs);
    if (acquired?.kind !== "acquired") {
      count(`lock ${acquired === undefined ? "failed" : acquired.kind}`);
      return false;
    }
    this.committed++;
    const { token } = acquired;
    judge.granted(box, lock, token);
    const wrote = yield* this.#write(lock, counter, token);
    if (!onlyCounts && random() < 0.05) yield { pauseMs: randomInteger(random, 0, 500) };
    judge.releases(lock, token);
    yield* this.#askLock({ kind: "release", key: lock, token });
    return wrote;
  }

  /** Makes a request about a lock, and records the answer. */
  *#askLock(
    operation: LockOperation,
    session = false,
    deadlineMs?: number,
  ): ScriptPart<GobbyResult | undefined> {
    const { name: client, locking, world, log, violated } = this.#options;
    const invokeUs = world.nowUs;
    const deadline = deadlineMs === undefined ? {} : { deadlineMs };
    const result = resultOf(yield { ask: { ...operation }, session, ...deadline });
    if (result === undefined) return undefined;
    if (operation.kind === "acquire" && result.kind === "acquired") {
      const { key, mode, lockDelayMs } = operation;
      const hold = log.state.locks.get(key)?.holders.get(result.token);
      if (hold !== undefined && (hold.mode !== mode || hold.lockDelayMs !== lockDelayMs)) {
        violated(
          `${client} acquires ${JSON.stringify(operation)}, and has ${JSON.stringify(hold)}`,
        );
      }
    }
    locking?.told({ client, operation, result, invokeUs, returnUs: world.nowUs });
    return result;
  }

  *#write(lock: string, counter: string, token: number): ScriptPart<boolean> {
    const { random, judge, count, onlyCounts } = this.#options;
    // Also increment a store outside Gobby, which is protected only by fencing tokens.
    const external = judge.read(lock, token);
    const got = resultOf(yield { ask: { kind: "get", key: counter } });
    if (got?.kind !== "entry") return false;
    // Sometimes pause for so long that the session may end.
    if (!onlyCounts && random() < 0.3) {
      yield { pauseMs: randomInteger(random, 0, random() < 0.5 ? 2000 : 20) };
    }
    if (external !== undefined) judge.write(lock, token, external + 1);
    const before = Number(got.entry?.value.split(" ")[0] ?? 1);
    this.#isWriting = true;
    const put = yield {
      ask: {
        kind: "put",
        key: counter,
        value: `${before + 1} ${token}`,
        fence: { lock, token },
      },
    };
    const result = resultOf(put);
    if (result?.kind === "refused" && result.why === "fenced") count("fenced write refused");
    const wrote = result === undefined && !isCertain(put)
      ? yield* this.#hasWritten(counter, before, token)
      : result?.kind === "stored";
    this.#isWriting = false;
    if (!wrote) return false;
    this.incremented++;
    this.committed++;
    return true;
  }

  /**
   * Finds out whether an unanswered write over `before` has happened, by the token in the stored
   * value. A read could miss a write that is still under way, so this first makes another write:
   * after that, the earlier one cannot happen any more.
   */
  *#hasWritten(counter: string, before: number, token: number): ScriptPart<boolean> {
    const { name, count } = this.#options;
    count("write of unknown outcome");
    for (let tries = 0; tries < 3; tries++) {
      const settled = { kind: "put", key: `settled.${name}`, value: String(token) };
      if (resultOf(yield { ask: settled })?.kind !== "stored") continue;
      const got = resultOf(yield { ask: { kind: "get", key: counter } });
      if (got?.kind !== "entry") continue;
      const [found = 1, by = 0] = (got.entry?.value ?? "1").split(" ").map(Number);
      if (by === token) return true;
      if (found === before) return false;
      // The lock was lost, and others have written since.
      break;
    }
    this.unsure++;
    return false;
  }

  /** Makes a call on a plain key. The history of these calls must be possible for a plain store. */
  *#callStore(): ScriptPart<void> {
    const { random, name, keys, history, world } = this.#options;
    const key = `key${randomInteger(random, 1, keys)}`;
    const value = `${name}.${++this.#values}`;
    const [operation, ask] = drawCall(random, key, value);
    const call = history.invoke(`${name}.${this.#lives}`, operation, world.nowUs);
    const outcome = yield { ask };
    const result = resultOf(outcome);
    if (result !== undefined) {
      this.committed++;
      history.answer(call, inModel(result), world.nowUs);
      return;
    }
    // The call may still take effect later, so the next calls of this user get a new client name.
    this.#lives++;
    if (isCertain(outcome)) history.fail(call);
  }

  /** Makes `times` reads, some of which accept stale answers. */
  *#read(times: number): ScriptPart<void> {
    const { random, keys, locks } = this.#options;
    const isOld = random();
    for (let left = times; left > 0; left--) {
      const key = random() < 0.5
        ? `counter${randomInteger(random, 1, locks)}`
        : `key${randomInteger(random, 1, keys)}`;
      // Most reads accept any age, some want a recent value.
      const maxAgeMs = random() < 0.8 ? 1_000_000 : randomInteger(random, 0, 200);
      const how = random() < isOld ? { maxAgeMs } : {};
      const prefix = key.slice(0, randomInteger(random, 0, 3));
      const ask = random() < 0.8 ? { kind: "get", key } : {
        kind: "range",
        range: random() < 0.7 ? { prefix } : { from: prefix, to: random() < 0.7 ? key : null },
        keysOnly: random() < 0.3,
        limit: randomInteger(random, 1, 5),
        ...random() < 0.5 ? { after: key } : {},
      };
      if (resultOf(yield { ask, ...how }) !== undefined) this.committed++;
      if (random() < 0.5) yield { pauseMs: randomInteger(random, 0, 30) };
    }
  }

  /** Makes conditional writes, or requests past events, the session and the status. */
  *#otherCalls(): ScriptPart<void> {
    const { random, name, log, violated } = this.#options;
    const turn = random();
    const value = `${name}.${++this.#values}`;
    if (turn < 0.5) return yield* changePair(this.#options, value);
    if (turn < 0.75) return yield* changeSingle(this.#options, value);
    const from = randomInteger(random, 1, log.revision + 1);
    const target = { kind: "all" } as const;
    const past = resultOf(yield { ask: { kind: "events", target, from, limit: 3 } });
    if (past?.kind === "events") this.#requireEvents(target, from, past);
    const session = resultOf(yield { ask: { kind: "getSession" }, session: true });
    if (session?.kind === "session" && !session.client.startsWith(name)) {
      violated(`${name} has the session of ${session.client}`);
    }
    // The judge of reads checks that this answer, like any other, has no stale revision.
    yield { ask: { kind: "status" } };
  }

  /** Checks that `events` are exactly the target's events from revision `from` up to `next`. */
  #requireEvents(
    target: EventTarget,
    from: number,
    { events, next }: { readonly events: readonly GobbyEvent[]; readonly next: number },
  ): void {
    const { name, log, violated } = this.#options;
    const expected = log.of(target, from, next);
    if (isEqual(expected, events)) return;
    violated(
      `${name} is told of revisions ${from} to ${next} ${JSON.stringify(events)}, ` +
        `but what happened is ${JSON.stringify(expected)}`,
    );
  }

  /** Puts an ephemeral key or one with a time to live, or compacts the history. */
  *#expiringCalls(): ScriptPart<void> {
    const { random, name } = this.#options;
    const value = `${name}.${++this.#values}`;
    const turn = random();
    if (turn < 0.1) {
      // After this, a watch from an earlier revision ends as compacted.
      yield { ask: { kind: "compact", revision: this.#options.log.revision } };
    } else if (turn < 0.4) {
      yield { ask: { kind: "put", key: `alive.${value}`, value }, session: true };
    } else {
      const ttlMs = randomInteger(random, 1, 600);
      const put = { ask: { kind: "put", key: `passing.${value}`, value, ttlMs } };
      yield put;
      // Half of the time, put the key again just as it expires.
      if (random() < 0.5) return;
      yield { pauseMs: Math.max(0, ttlMs - randomInteger(random, 0, 5)) };
      yield put;
    }
  }

  /**
   * Acquires a lock, shared or exclusive, holds it for a while and releases it. It may give up
   * while it waits.
   */
  *#share(): ScriptPart<void> {
    const { random, locks } = this.#options;
    const mode = random() < 0.5 ? "shared" : "exclusive";
    const waitMs = randomInteger(random, 0, 300);
    const key = random() < 0.5 ? "shared" : `lock${randomInteger(random, 1, locks)}`;
    const deadlineMs = random() < 0.2 ? randomInteger(random, 1, 100) : undefined;
    const lockDelayMs = lockDelayMsOf(key);
    const acquire = { kind: "acquire", key, mode, waitMs, lockDelayMs } as const;
    const acquired = yield* this.#askLock(acquire, true, deadlineMs);
    if (random() < 0.5) yield* this.#askLock({ kind: "getLock", key });
    if (acquired?.kind !== "acquired") return;
    yield { pauseMs: randomInteger(random, 0, 300) };
    if (random() < 0.1) yield { ask: { kind: "closeSession" }, session: true };
    else yield* this.#askLock({ kind: "release", key, token: acquired.token });
  }

  /** Ends the current watch, starts a new one, or both. */
  #watch(): void {
    const { random, log } = this.#options;
    const before = this.#watching;
    if (before !== undefined) {
      this.runner.say({ type: "unwatch", id: before.id });
      this.#watching = undefined;
      if (random() < 0.5) return;
    }
    const from = random() < 0.4 ? randomInteger(random, 1, log.revision + 1) : undefined;
    const kind = randomInteger(random, 0, 9);
    const target: EventTarget = kind < 4
      ? { kind: "all" }
      : kind < 6
      ? { kind: "key", key: "counter1", only: "keys" }
      : kind < 7
      ? { kind: "session", session: randomInteger(random, 1, log.revision + 1) }
      : { kind: "prefix", prefix: kind < 9 ? "lock" : "counter" };
    this.#startWatch(target, random() < 0.5, from);
  }

  #startWatch(target: EventTarget, oneShot: boolean, from: number | undefined): void {
    const id = ++this.#watches;
    this.#watching = { id, target, oneShot, next: from, told: 0 };
    this.runner.say({ type: "watch", id, target: { ...target }, from, oneShot });
  }

  /**
   * Counts the answered operations by kind, and the outages that outlast a call's deadline but not
   * its session.
   */
  #answered({ ask, maxAgeMs, deadlineMs }: Asking, outcome: AskOutcome): void {
    const { clientOn, box, count } = this.#options;
    if (outcome.kind === "done" && outcome.result.kind !== "refused") count(`answered.${ask.kind}`);
    // Ignore stale reads, which are answered during outages, and calls with their own short
    // deadline, which fail without one.
    if (maxAgeMs !== undefined || deadlineMs !== undefined) return;
    const session = clientOn(box)?.session.number ?? 0;
    if (outcome.kind === "failed") {
      if (outcome.why === lateWhy) this.#gaveUpIn = session;
      return;
    }
    if (session !== 0 && session === this.#gaveUpIn) count("session outlived a call's deadline");
    this.#gaveUpIn = 0;
  }

  #onNews(news: GobbyNotification): void {
    const { violated, count, log, name } = this.#options;
    const watching = this.#watching;
    if (news.type === "session") return count(`session ${news.state}`);
    if (news.type === "revoked") return count("lock revoked");
    if (watching === undefined || news.id !== watching.id) return;
    if (news.type === "watching") {
      const { next = news.from } = watching;
      if (news.from < next || log.of(watching.target, next, news.from).length > 0) {
        violated(`${name} watches from ${news.from}, but wants it from ${next}`);
      }
      watching.next = news.from;
    } else if (news.type === "events") {
      const { next } = watching;
      if (next === undefined) return violated(`${name} is told events of it knows not when`);
      this.#requireEvents(watching.target, next, news);
      count("events watched", news.events.length);
      watching.next = news.next;
      watching.told++;
      if (watching.oneShot) this.#judgeOneShot(watching, news.events);
    } else if (news.end.why === "told" && watching.oneShot && watching.told === 1) {
      count("one-shot watch told");
      this.#watching = undefined;
    } else if (news.end.why === "compacted") {
      count("compacted watch");
      const { oldest } = news.end;
      if (oldest <= (watching.next ?? 0)) violated(`${name} could have gone on from ${oldest}`);
      this.#startWatch(watching.target, watching.oneShot, oldest);
    } else violated(`the watch of ${name} ends: ${news.end.why}`);
  }

  /** Checks that a one-shot watch receives exactly one revision, once. */
  #judgeOneShot({ told }: Watching, events: readonly GobbyEvent[]): void {
    const { violated, name } = this.#options;
    const revisions = new Set(events.map(({ revision }) => revision));
    if (told === 1 && revisions.size === 1) return;
    violated(
      `a watch of ${name} for one revision is told ${revisions.size} of them, time ${told} that ` +
        `it is told anything`,
    );
  }
}

function isCertain(outcome: AskOutcome | undefined): boolean {
  return outcome?.kind === "failed" && outcome.certain;
}

/** Draws an operation, in the form of `kvModel` and as a request to Gobby. */
export function drawCall(
  random: Random,
  key: string,
  value: string,
): [operation: Json, ask: { readonly [field: string]: Json }] {
  const kind = randomInteger(random, 0, 9);
  if (kind < 4) return [{ kind: "get", key }, { kind: "get", key }];
  if (kind < 7) return [{ kind: "put", key, value }, { kind: "put", key, value }];
  if (kind < 8) return [{ kind: "delete", key }, { kind: "delete", key }];
  const compared = { target: "createRevision", key, is: "equal", number: 0 };
  return [
    { kind: "cas", key, expected: null, value },
    {
      kind: "transaction",
      if: [compared],
      then: [{ kind: "put", key, value }],
      else: [{ kind: "get", key }],
    },
  ];
}

export function inModel(result: GobbyResult): Json {
  switch (result.kind) {
    case "entry":
      return { kind: "value", value: result.entry?.value ?? null };
    case "stored":
      return { kind: "stored" };
    case "deleted":
      return { kind: "deleted", existed: result.count > 0 };
    case "transaction":
      return result.succeeded ? { kind: "stored" } : { kind: "differs", value: valueIn(result) };
    default:
      return { kind: result.kind };
  }
}

function valueIn({ results: [first] }: GobbyOutcome<"transaction">): Json {
  return first?.kind === "entry" ? first.entry?.value ?? null : null;
}
