// Checks the reads of Gobby's users by true time and by revisions, which reveal more than values
// do. A read must see every revision that any user had been told of before the request. A stale
// read that states its age must see those that had been told that long ago. A read at a revision
// must see exactly the state at that revision.

import type { AskOutcome } from "../../../agents/gobby/protocol.ts";
import type { FreshnessProof, ServerState } from "../../../agents/gobby/server/state.ts";
import type { Json } from "../../../core/data/data.ts";
import type { Gobby } from "../../../agents/gobby/machine/operation.ts";
import type { GobbyOutcome } from "../../../agents/gobby/machine/result.ts";
import type { WorldEvent } from "../../world/event.ts";
import type { GobbyLog } from "./log.ts";
import { Unsynced } from "../group/unsynced.ts";
import { type GobbyStage, type UserRequest, watchUsers } from "./stage.ts";
import { isEqual } from "../../../core/data/equal.ts";

type GobbyReadsOptions = GobbyStage & { readonly log: GobbyLog };

interface Asked extends UserRequest {
  /** The latest revision that any user had been told of. */
  readonly told: number;
}

export class GobbyReads {
  readonly #options: GobbyReadsOptions;
  /** The servers by their boxes. */
  readonly #servers: ReadonlyMap<string, string>;
  /** What each server last knew about the age of its replica's copy. */
  readonly #evidence = new Map<string, FreshnessProof>();
  /**
   * By server, the position in the log that it knew of before its present step. Its next local read
   * must include that position.
   */
  readonly #known = new Map<string, number>();
  /**
   * The latest reply to a stale read: the box that it reached, when, and the least age of its state
   * by then.
   */
  #lastStaleReply = { box: "", atUs: 0, ms: 0 };
  /** Each new highest position in the log that a master has known of, and when. */
  #places: { readonly place: number; readonly atUs: number }[] = [];
  /** Each new highest revision that a user was told of, and when. */
  readonly #told: { readonly revision: number; readonly atUs: number }[] = [];
  readonly #unsynced = new Unsynced();

  constructor(options: GobbyReadsOptions) {
    this.#options = options;
    this.#servers = new Map(options.servers.map((each) => [options.world.boxOf(each), each]));
    options.world.observe((event) => this.#onEvent(event));
    watchUsers(options, (user, request) => {
      const told = this.#told.at(-1)?.revision ?? 0;
      return (outcome) => this.#judgeAnswer(user, { ...request, told }, outcome);
    }, (_user, news) => {
      if (news.type === "events") this.#recordRevision(news.events.at(-1)?.revision ?? 0);
    });
  }

  #onEvent(event: WorldEvent): void {
    const server = this.#servers.get("box" in event ? event.box : event.to);
    if (server !== undefined) this.#inspectServer(server, event.kind === "note");
    this.#unsynced.see(event);
    if (event.kind === "mail" && event.envelope.message.type === "staleReply") {
      const { to: box, atUs, sentAtUs, envelope: { message: { ageMs } } } = event;
      this.#lastStaleReply = { box, atUs, ms: Number(ageMs) + (atUs - sentAtUs) / 1000 };
    } else if (event.kind === "mail" && event.envelope.message.type === "reply") {
      // The client's next answer comes from this reply, even if a stale one has just arrived.
      if (event.fate === "delivered" && event.to === this.#lastStaleReply.box) {
        this.#lastStaleReply.ms = 0;
      }
    } else if (event.kind === "note" && event.note.event === "gobby.lease_read") {
      this.#judgeCopy(event.note.agent ?? "");
    } else if (event.kind === "note" && event.note.event === "gobby.old_read") {
      const { revision, ageMs } = event.note.detail as { revision: number; ageMs: number };
      // The age is right when the server states it; the client adds the time that the answer takes.
      const server = event.note.agent ?? "";
      this.#judgeAge(server, revision, ageMs);
      this.#judgeClock(server, ageMs, event.atUs);
    }
  }

  #judgeAnswer(user: string, asked: Asked, outcome: AskOutcome): void {
    if (outcome.kind !== "done") return;
    const { result, ageMs } = outcome;
    const atUs = this.#options.world.nowUs;
    if (!("revision" in result) || result.kind === "refused") return;
    const { revision } = result;
    const { operation } = asked;
    if (operation.kind === "get" && result.kind === "entry") {
      this.#judgeEntry(user, operation.key, result);
    } else if (
      operation.kind === "range" && (result.kind === "entries" || result.kind === "keys")
    ) {
      this.#judgePage(user, operation, result);
    }
    if (ageMs !== undefined) {
      this.#options.count("old read answered");
      // Only the master may state a greater age than requested, since it knows nothing newer.
      if (ageMs > (asked.maxAgeMs ?? Infinity)) this.#options.count("old read older than wanted");
      const { box, atUs: agedUs, ms } = this.#lastStaleReply;
      if (agedUs === atUs && box === this.#options.world.boxOf(user) && ageMs < ms) {
        this.#options.violated(`${user} is told ${ageMs} ms of what is ${ms} ms old`);
      }
      return this.#judgeAge(user, revision, ageMs);
    }
    // A stale read is not recorded as told: the master, which measures ages, may not know its
    // revision yet.
    if (revision < asked.told) {
      this.#options.violated(
        `${user} is told of revision ${revision}, and asked after revision ${asked.told} was told`,
      );
    }
    this.#recordRevision(revision);
  }

  #recordRevision(revision: number): void {
    const atUs = this.#options.world.nowUs;
    if (revision > (this.#told.at(-1)?.revision ?? 0)) this.#told.push({ revision, atUs });
  }

  #judgeEntry(user: string, key: string, { revision, entry }: GobbyOutcome<"entry">): void {
    const { log, violated } = this.#options;
    const last = log.of({ kind: "key", key, only: "keys" }, 1, revision + 1).at(-1);
    const wanted = last?.kind === "keyStored" ? last.entry : null;
    if (isEqual(wanted, entry)) return;
    violated(
      `${user} reads ${JSON.stringify(entry)} at revision ${revision}, where there was ` +
        `${JSON.stringify(wanted)}`,
    );
  }

  /**
   * Checks that a page begins right after the key that the user named, omits no entry, and says
   * whether there are more.
   */
  #judgePage(user: string, asked: Gobby<"range">, page: GobbyOutcome<"entries" | "keys">): void {
    const { log, violated } = this.#options;
    const { range, after = "", limit, keysOnly } = asked;
    const prefix = "prefix" in range ? range.prefix : "";
    const present = new Map<string, Json>();
    for (const event of log.of({ kind: "prefix", prefix, only: "keys" }, 1, page.revision + 1)) {
      if (event.kind === "keyStored") present.set(event.entry.key, event.entry);
      else if (event.kind === "keyDeleted") present.delete(event.key);
    }
    for (const key of present.keys()) {
      if ("from" in range && (key < range.from || (range.to !== null && key >= range.to))) {
        present.delete(key);
      }
    }
    const left = [...present].filter(([key]) => key > after).sort(([a], [b]) => a < b ? -1 : 1);
    const { more, count } = page;
    const entries = page.kind === "keys" ? page.keys : page.entries;
    const { length } = entries;
    const isWhole = length <= limit && length >= Math.min(1, left.length) &&
      more === length < left.length && count === present.size;
    const wanted = left.slice(0, length).map(([key, entry]) => keysOnly ? key : entry);
    if (isWhole && isEqual(wanted, entries)) return;
    violated(
      `${user} reads the page ${JSON.stringify(page)} after "${after}", where there was ` +
        JSON.stringify(left.map(([key]) => key)),
    );
  }

  /**
   * Checks that the local replica from which the master reads has every position in the log that
   * the master knew of when it asked.
   */
  #judgeCopy(server: string): void {
    const { log, violated } = this.#options;
    const { place = Infinity } = log.service(server.replace(/^s/, "r")) ?? {};
    const known = this.#known.get(server) ?? 0;
    if (place >= known) return;
    violated(
      `${server} reads a copy at place ${place} of the log, and has known of place ${known}`,
    );
  }

  /**
   * @param isAfterStep Whether a step of the server's box has just ended, and the next one has not
   * begun.
   */
  #inspectServer(server: string, isAfterStep: boolean): void {
    const state = this.#options.world.stateOf(server) as ServerState | undefined;
    if (state === undefined) return;
    const { phase, place, look } = state;
    if (!isAfterStep) this.#known.set(server, look?.knownPlace ?? place);
    if (phase === "serving" && place > (this.#places.at(-1)?.place ?? 0)) {
      const { world } = this.#options;
      const known = { place, atUs: world.nowUs };
      this.#places.push(known);
      this.#unsynced.follow(world.boxOf(server), {
        undone: () => this.#places = this.#places.filter((each) => each !== known),
      });
    }
    this.#judgeEvidence(server, state);
  }

  /**
   * If a server believes that its replica was current at some moment, checks that the replica had
   * all that the master knew by then.
   */
  #judgeEvidence(server: string, { evidence }: ServerState): void {
    const { world, mistimed } = this.#options;
    const latest = evidence.at(-1);
    if (latest === undefined || latest === this.#evidence.get(server)) return;
    this.#evidence.set(server, latest);
    const atUs = this.#momentOf(server, latest);
    const known = this.#places.findLast((each) => each.atUs < atUs)?.place ?? 0;
    if (known <= latest.place) return;
    mistimed(
      `${server} believes that place ${latest.place} of the log was the latest, ${
        world.nowUs - atUs
      } us ago, when the master knew of place ${known}`,
    );
  }

  /**
   * Checks that the age which a server states is large enough even if its clock is as slow as
   * allowed.
   */
  #judgeClock(server: string, ageMs: number, atUs: number): void {
    const { world, driftPpm, mistimed } = this.#options;
    const state = world.stateOf(server) as ServerState | undefined;
    // The server answered by this evidence or by an earlier one, so this check is never too strict.
    const at = state?.evidence[0]?.at;
    if (at === undefined) return;
    const clock = world.clock(world.boxOf(server));
    const passedMs = Math.max(clock.now(atUs) - at.now, clock.wallNow(atUs) - at.wallNow);
    const mostMs = 1e6 * passedMs / (1e6 - driftPpm);
    // Allow 0.01 ms for the rounding of a drifting clock.
    if (mostMs > ageMs + 0.01) {
      mistimed(`${server} says ${ageMs} ms of what may be ${mostMs} ms old`);
    }
  }

  #momentOf(server: string, { at }: FreshnessProof): number {
    const { world } = this.#options;
    const clock = world.clock(world.boxOf(server));
    // While a machine is suspended, only its wall clock advances.
    const suspendedMs = clock.wallNow(world.nowUs) - clock.now(world.nowUs);
    const sinceMs = suspendedMs - (at.wallNow - at.now);
    // A wall clock shows whole milliseconds, so a suspension may have lasted up to one more.
    return clock.reaches(at.now) - Math.round(1000 * (sinceMs + 1));
  }

  #judgeAge(who: string, revision: number, ageMs: number): void {
    const { world, log, count, mistimed } = this.#options;
    if (revision < log.revision) count("old read of the past");
    // The state has been old since a user was told of a later revision.
    const later = this.#told.find((told) => told.revision > revision);
    if (later === undefined) return;
    count("old read of what was told to be past");
    const trueMs = (world.nowUs - later.atUs) / 1000;
    if (trueMs <= ageMs) return;
    mistimed(
      `${who} says that revision ${revision} is ${ageMs} ms old at most, and revision ` +
        `${later.revision} was told ${trueMs} ms ago`,
    );
  }
}
