// Checks that users are told in time: each request is answered by its deadline, and no session
// expires while its user believes it safe. A box that was suspended, slow or down meanwhile is
// excused.

import type { WorldEvent } from "../../world/event.ts";
import { type GobbyStage, type UserRequest, watchUsers } from "./stage.ts";

export interface GobbyTimesOptions extends GobbyStage {
  /** How long a request may take that names no deadline, besides the wait for a lock. */
  readonly deadlineMs: number;
  /** How often a client tells the master of its watches. */
  readonly refreshMs: number;
}

/** How late an answer may be: timers wait for whole milliseconds. */
const slackMs = 5;

/**
 * How long a client may take to notice that its session is in danger: it checks once a second, by a
 * clock that may be slow.
 */
const noticeMs = 1200;

export class GobbyTimes {
  readonly #options: GobbyTimesOptions;
  /** By session, its user's box and the last state that the user was told. */
  readonly #told = new Map<number, { readonly box: string; readonly state: string }>();
  /** When each box last started, resumed or changed its speed, in virtual milliseconds. */
  readonly #heldUpAt = new Map<string, number>();
  readonly #slow = new Set<string>();
  /** By box, since when its client has had watches without a refresh under way. */
  readonly #idleSince = new Map<string, number>();

  constructor(options: GobbyTimesOptions) {
    this.#options = options;
    options.world.observe((event) => this.#onEvent(event));
    watchUsers(options, (user, request) => this.#timeRequest(user, request), (user, news) => {
      const box = options.world.boxOf(user);
      if (news.type === "session") this.#told.set(news.session, { box, state: news.state });
    });
  }

  /** Called when the master has expired a session. Fails if its user still believed it safe. */
  expired(session: number): void {
    const { world, violated } = this.#options;
    const { box = "", state } = this.#told.get(session) ?? {};
    if (state !== "safe" || this.#wasHeldUp(box, world.now - noticeMs)) return;
    violated(`session ${session} expires, and its user on ${box} was last told that it is safe`);
  }

  #wasHeldUp(box: string, sinceMs: number): boolean {
    const { world } = this.#options;
    return !world.isUp(box) || world.isPaused(box) || this.#slow.has(box) ||
      (this.#heldUpAt.get(box) ?? 0) >= sinceMs;
  }

  /**
   * Checks that a client refreshes its watches regularly. Only a refresh makes up for a watch that
   * the master forgot, or for lost events.
   */
  #judgeRefresh(box: string): void {
    const { world, refreshMs, clientOn, violated } = this.#options;
    const { watches, isRefreshing = true } = clientOn(box) ?? {};
    if (isRefreshing || watches?.size === 0) {
      this.#idleSince.delete(box);
      return;
    }
    const sinceMs = this.#idleSince.getOrInsert(box, world.now);
    const idleMs = world.now - sinceMs;
    // Allow two intervals, since a client that replaces its last watch restarts its timer.
    if (idleMs <= 2 * refreshMs + slackMs || this.#wasHeldUp(box, sinceMs)) return;
    violated(`the client on ${box} has not refreshed its watches for ${idleMs} ms`);
  }

  #onEvent(event: WorldEvent): void {
    const { world, clients } = this.#options;
    const at = event.kind === "mail" ? event.to : "box" in event ? event.box : "";
    if (clients.has(at)) this.#judgeRefresh(at);
    switch (event.kind) {
      case "slow":
        if (event.stepUs > 0) this.#slow.add(event.box);
        else this.#slow.delete(event.box);
        this.#heldUpAt.set(event.box, world.now);
        return;
      case "crash":
        for (const [session, { box }] of this.#told) {
          if (box === event.box) this.#told.delete(session);
        }
        return;
      case "start":
      case "resume":
        this.#heldUpAt.set(event.box, world.now);
    }
  }

  /** Starts timing a request, and returns the check to call when it is answered. */
  #timeRequest(user: string, { operation, deadlineMs }: UserRequest): () => void {
    const { world, violated } = this.#options;
    const waitMs = operation.kind === "acquire" ? operation.waitMs : 0;
    const msMax = deadlineMs ?? this.#options.deadlineMs + waitMs;
    const box = world.boxOf(user);
    const askedUs = world.nowUs;
    return () => {
      const tookMs = world.clock(box).now(world.nowUs) - world.clock(box).now(askedUs);
      if (tookMs <= msMax + slackMs || this.#wasHeldUp(box, askedUs / 1000)) return;
      violated(`${user} waits ${tookMs} ms for an answer that may take ${msMax} ms`);
    };
  }
}
