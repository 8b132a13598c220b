// Checks the messages between Gobby's clients and servers against their states: a watch resumes
// exactly where it was, and an answered write is remembered. So a bug shows at once, and not only
// when it loses an event or repeats a request.

import type { ClientMessage } from "../../../agents/gobby/protocol.ts";
import type { Mail, WorldEvent } from "../../world/event.ts";
import type { GobbyLog } from "./log.ts";
import type { GobbyStage } from "./stage.ts";

type GobbyMessagesOptions = GobbyStage & { readonly log: GobbyLog };

export class GobbyMessages {
  readonly #options: GobbyMessagesOptions;
  /** By client and watch: each value of the next revision that the watch needed, and since when. */
  readonly #watches = new Map<string, { readonly next: number; readonly atUs: number }[]>();

  constructor(options: GobbyMessagesOptions) {
    this.#options = options;
    options.world.observe((event) => this.#onEvent(event));
  }

  #onEvent(event: WorldEvent): void {
    if ("box" in event) return this.#inspectClient(event.box, event.atUs);
    if (event.kind !== "mail") return;
    const { clients } = this.#options;
    const { from, to, envelope: { message: { type } } } = event;
    this.#inspectClient(to, event.atUs);
    // Check a `follow` only as it comes from a client: a forwarded one was sent earlier.
    if (type === "follow" && clients.has(from)) this.#judgeFollow(event);
    else if (type === "reply" && clients.has(to)) this.#judgeReply(event);
  }

  #inspectClient(box: string, atUs: number): void {
    const client = this.#options.clientOn(box);
    if (client === undefined) return;
    for (const [watch, { next }] of client.watches) {
      const known = this.#watches.getOrInsertComputed(`${client.name} ${watch}`, () => []);
      if (next !== null && next !== known.at(-1)?.next) known.push({ next, atUs });
    }
  }

  /** Checks that a client resumes a watch at exactly the first event that it lacks. */
  #judgeFollow({ from, sentAtUs, envelope: { message } }: Mail): void {
    // A gobby_client sent this message, so its schema has checked it.
    const { client, watch, next } = message as ClientMessage<"follow">;
    const before = this.#watches.get(`${client} ${watch}`)?.findLast(({ atUs }) => atUs < sentAtUs);
    const state = this.#options.clientOn(from);
    const now = state?.name === client ? state.watches.get(watch)?.next ?? Infinity : Infinity;
    if ((next ?? 0) >= (before?.next ?? 0) && (next ?? 0) <= now) return;
    this.#options.violated(
      `${client} wants the events of watch ${watch} from ${next} on, and needs them from ` +
        `${before?.next ?? now} on`,
    );
  }

  /**
   * Checks that each replica which has applied a write remembers the request, or the write could be
   * repeated.
   */
  #judgeReply({ envelope: { message } }: Mail): void {
    const { client, request, outcome } = message as ClientMessage<"reply">;
    if (outcome.kind !== "done") return;
    const { result } = outcome;
    if (result.kind !== "stored" && result.kind !== "released") return;
    const { replicas, log, violated } = this.#options;
    for (const replica of replicas) {
      const { clients, gobby } = log.service(replica) ?? {};
      const known = clients?.get(client)?.request ?? 0;
      // A client that the service forgot and has registered again starts from request 0.
      if (gobby === undefined || gobby.revision < result.revision || known === 0) continue;
      if (known < request) {
        violated(`${replica} has done request ${request} of ${client}, and remembers ${known}`);
      }
    }
  }
}
