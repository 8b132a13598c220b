// Messages that churn delays, so that they arrive several leaders late. After a random delay, most
// would reach a server that awaits nothing of their kind. So they arrive at chosen moments.

import { pick, type Random } from "../../core/random.ts";
import { drawSome } from "../world/chance.ts";
import type { Mail } from "../world/event.ts";

interface Delayed {
  readonly mail: Mail;
  /** The type of the message that it replies to, if it is a reply. */
  readonly cause: string | undefined;
  readonly release: () => void;
}

const typeOf = (mail: Mail): string => mail.envelope.message.type;

/** The delayed messages of a run. */
export class Stragglers {
  /** The delayed messages by their receiver's box, the oldest first. */
  readonly #delayed = new Map<string, Set<Delayed>>();
  readonly #onRelease: () => void;

  /** @param onRelease Called for each message that arrives while the faults last. */
  constructor(onRelease: () => void) {
    this.#onRelease = onRelease;
  }

  /** @param received The last message that the sender has received. */
  hold(mail: Mail, received: Mail | undefined, release: () => void): void {
    const cause = received?.from === mail.to ? typeOf(received) : undefined;
    this.#delayed.getOrInsertComputed(mail.to, () => new Set()).add({ mail, cause, release });
  }

  /**
   * Delivers an old reply to the sender of a message, which may take it for the reply to that one.
   *
   * @param beforeUs Only replies that were sent before this moment count as old.
   */
  releaseReplyTo(sent: Mail, beforeUs: number): void {
    const reply = [...this.#delayed.get(sent.from) ?? []].findLast(({ mail, cause }) =>
      mail.from === sent.to && mail.sentAtUs < beforeUs && cause === typeOf(sent)
    );
    if (reply !== undefined) this.#release(reply);
  }

  /** Delivers the messages of one type to a box. Those of another might warn it of what comes. */
  releaseTo(box: string, random: Random): void {
    const byType = Map.groupBy(this.#delayed.get(box) ?? [], ({ mail }) => typeOf(mail));
    const alike = pick(random, [...byType.values()]) ?? [];
    for (const delayed of drawSome(random, alike, alike.length)) this.#release(delayed);
  }

  releaseAll(): void {
    for (const all of this.#delayed.values()) for (const { release } of all) release();
    this.#delayed.clear();
  }

  #release(delayed: Delayed): void {
    this.#delayed.get(delayed.mail.to)?.delete(delayed);
    this.#onRelease();
    delayed.release();
  }
}
