// The locks that `acquire` and `release` hold at the prompt, as in the original Gobby's client.

import type { GobbyClient } from "../../client/gobby.ts";
import { SessionError } from "../../client/gobby_error.ts";
import type { GobbyLock, LockOptions } from "../../client/gobby_lock.ts";
import { unlessAborted } from "../../transport/unless_aborted.ts";
import { printError } from "../shell/output.ts";

/** The locks of one prompt. They end with its session. */
export class PromptLocks {
  readonly #held = new Map<string, GobbyLock>();

  /** Acquires a lock, and returns its token. */
  async acquire(gobby: GobbyClient, key: string, options: LockOptions): Promise<number> {
    const name = JSON.stringify(key);
    if (this.#held.get(key)?.session.over === false) {
      throw new Error(`Cannot acquire lock ${name}: this prompt holds it already`);
    }
    const lock = await gobby.lock(key, options);
    this.#held.set(key, lock);
    lock.signal.addEventListener("abort", () => {
      const { reason } = lock.signal;
      if (!(reason instanceof SessionError) || reason.state === "closed") return;
      if (reason.state !== "revoked") return printError(`ovid: lock ${name} may be lost`);
      this.#held.delete(key);
      printError(`ovid: lock ${name} is lost: someone else has released it`);
    });
    return lock.token;
  }

  /** Releases a lock. A token, if the user has typed one, must be that of the lock. */
  async release(key: string, token: string | undefined, signal: AbortSignal): Promise<void> {
    const lock = this.#held.get(key);
    const cannot = `Cannot release lock ${JSON.stringify(key)}`;
    if (lock === undefined) throw new Error(`${cannot}: this prompt does not hold it`);
    if (token !== undefined && token !== `${lock.token}`) {
      throw new Error(`${cannot} with token ${JSON.stringify(token)}, expected ${lock.token}`);
    }
    this.#held.delete(key);
    if (lock.session.over) throw new Error(`${cannot}: it was lost with its session`);
    await unlessAborted(lock.release(), signal);
  }
}
