// Judges, by what users see, whether they are told in time: each request is answered by its deadline, and no session
// expires while its user takes it for safe. A box that was suspended, slow or down meanwhile is excused.

import type { ClientState } from "../../../agents/gobby/client/state.ts";
import type { Stage } from "../../search/scenario.ts";
import type { WorldEvent } from "../../world/event.ts";
import type { Told } from "./script_runner.ts";

export interface GobbyTimesOptions extends Stage<never> {
  /** The gobby_askers. */
  readonly users: ReadonlySet<string>;
  /** How long a request may take that names no deadline, besides the wait for a lock. */
  readonly deadlineMs: number;
  /** How often a client tells the master of its watches. */
  readonly refreshMs: number;
  readonly client: (box: string) => ClientState | undefined;
}

/** How late an answer may be: timers wait for whole milliseconds. */
const slackMs = 5;

/** A client looks at its clocks once a second, and its second may be longer than a true one. */
const noticeMs = 1200;

export class GobbyTimes {
  readonly #options: GobbyTimesOptions;
  /** For each request without an answer, when it was made, and how long it may take. */
  readonly #asked = new Map<string, { readonly atMs: number; readonly ms: number }>();
  /** By session, its user's box and the last state that the user was told. */
  readonly #told = new Map<number, { readonly box: string; readonly state: string }>();
  /** When each box was last held up, or went on, in virtual milliseconds. */
  readonly #heldUpAt = new Map<string, number>();
  readonly #slow = new Set<string>();
  /** By box, since when its client has had watches without a refresh under way. */
  readonly #restsSince = new Map<string, number>();
  readonly #boxes: ReadonlySet<string>;

  constructor(options: GobbyTimesOptions) {
    this.#options = options;
    this.#boxes = new Set([...options.users].map((user) => options.world.boxOf(user)));
    options.world.observe((event) => this.#onEvent(event));
  }

  /** The master has ended a session that it had not heard of for its time. */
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

  /** A master that has forgotten a watch, or whose last events were lost, learns of that at the next refresh. */
  #judgeRefresh(box: string): void {
    const { world, refreshMs, client, violated } = this.#options;
    const { watches, isRefreshing = true } = client(box) ?? {};
    if (isRefreshing || watches?.size === 0) {
      this.#restsSince.delete(box);
      return;
    }
    const sinceMs = this.#restsSince.getOrInsert(box, world.now);
    const restsMs = world.now - sinceMs;
    // A client that gives up its last watch for another one begins to count anew.
    if (restsMs <= 2 * refreshMs + slackMs || this.#wasHeldUp(box, sinceMs)) return;
    violated(`the client on ${box} has not refreshed its watches for ${restsMs} ms`);
  }

  #onEvent(event: WorldEvent): void {
    const { world, users } = this.#options;
    const at = event.kind === "mail" ? event.to : "box" in event ? event.box : "";
    if (this.#boxes.has(at)) this.#judgeRefresh(at);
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
        return;
      case "input": {
        const { device, event: input } = event.event;
        if (!users.has(event.agent) || device !== "terminal" || input.type !== "line") return;
        const { type, id, operation, deadlineMs } = JSON.parse(input.text);
        if (type !== "ask") return;
        const ms = deadlineMs ?? this.#options.deadlineMs + (operation.waitMs ?? 0);
        this.#asked.set(`${event.agent} ${id}`, { atMs: world.now, ms });
        return;
      }
      case "output": {
        const { agent, output: { output } } = event.output;
        if (!users.has(agent) || output.type !== "print") return;
        this.#onPrinted(agent, JSON.parse(output.text));
      }
    }
  }

  #onPrinted(user: string, told: Told): void {
    const { world, violated } = this.#options;
    const box = world.boxOf(user);
    if (told.type === "session") this.#told.set(told.session, { box, state: told.state });
    if (told.type !== "answer") return;
    const asked = this.#asked.get(`${user} ${told.id}`);
    this.#asked.delete(`${user} ${told.id}`);
    if (asked === undefined || this.#wasHeldUp(box, asked.atMs)) return;
    const clock = world.clock(box);
    const tookMs = clock.now(world.nowUs) - clock.now(Math.round(1000 * asked.atMs));
    if (tookMs <= asked.ms + slackMs) return;
    violated(`${user} waits ${tookMs} ms for an answer that may take ${asked.ms} ms`);
  }
}
