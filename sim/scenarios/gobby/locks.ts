// Builds a history of Gobby's locks, which must be linearizable. It has the users' acquires,
// releases and reads, and the events that no user was told of, such as the end of a session. Each
// such event counts as an operation that spans the interval in which it is known to have happened.

import type { GobbyResult } from "../../../agents/gobby/machine/result.ts";
import type { Json } from "../../../core/data/data.ts";
import type { Call } from "../../checker/history.ts";
import type { Model } from "../../checker/model.ts";
import type { Happened } from "./log.ts";

/** A user's request about a lock, and its answer. */
export interface LockCall {
  readonly client: string;
  readonly operation: LockOperation;
  readonly result: GobbyResult;
  readonly invokeUs: number;
  readonly returnUs: number;
}

/** What users ask of locks. */
export type LockOperation =
  | {
    readonly kind: "acquire";
    readonly key: string;
    readonly mode: string;
    readonly waitMs: number;
    readonly lockDelayMs?: number;
  }
  | { readonly kind: "release"; readonly key: string; readonly token: number }
  | { readonly kind: "getLock"; readonly key: string };

/** An operation of the model. */
type Step =
  /** Grants the lock under a token, which must be larger than all earlier ones. */
  | { readonly kind: "grant"; readonly lock: string; readonly token: number; readonly mode: string }
  /** Ends the hold under this token. */
  | { readonly kind: "end"; readonly lock: string; readonly token: number }
  /** Reads whether the lock is held under the token. */
  | { readonly kind: "isHeld"; readonly lock: string; readonly token: number }
  /**
   * Reads the number of holders, and the tokens of the oldest `listed` ones, which are all that fit
   * in the answer.
   */
  | { readonly kind: "holders"; readonly lock: string; readonly listed: number }
  /** Reads the token of the oldest holder. */
  | { readonly kind: "first"; readonly lock: string };

interface LockState {
  readonly holders: readonly { readonly token: number; readonly mode: string }[];
  /** The largest token so far. */
  readonly latest: number;
}

const isRead = ({ kind }: Step) => kind === "isHeld" || kind === "holders" || kind === "first";

// The cast is safe, since this file makes all the operations.
const stepOf = (operation: Json): Step => operation as Step;

/** The sequential model of a lock. */
export const lockModel: Model<LockState> = {
  initial: () => ({ holders: [], latest: 0 }),
  apply(state, operation) {
    const step = stepOf(operation);
    const { holders, latest } = state;
    switch (step.kind) {
      case "grant": {
        const { token, mode } = step;
        const isFree = holders.length === 0 ||
          (mode === "shared" && holders.every((holder) => holder.mode === "shared"));
        if (!isFree || token <= latest) return { state, result: false };
        return { state: { holders: [...holders, { token, mode }], latest: token }, result: true };
      }
      case "end": {
        const left = holders.filter(({ token }) => token !== step.token);
        return { state: { holders: left, latest }, result: left.length < holders.length };
      }
      case "isHeld":
        return { state, result: holders.some(({ token }) => token === step.token) };
      case "holders":
        return {
          state,
          result: [holders.length, ...holders.slice(0, step.listed).map(({ token }) => token)],
        };
      case "first":
        return { state, result: holders[0]?.token ?? null };
    }
  },
  encode: (state) => JSON.stringify(state),
  partition: (operation) => stepOf(operation).lock,
  isRead: (operation) => isRead(stepOf(operation)),
};

export class GobbyLocks {
  readonly #told: LockCall[] = [];
  /** The grants, keyed by lock and token, each as a call of its own. `#ends` has the releases. */
  readonly #grants = new Map<string, Call>();
  readonly #ends = new Map<string, Call>();

  /** Records an answer to a user. Events that no user was told of come from `happened`. */
  told(call: LockCall): void {
    this.#told.push(call);
  }

  happened({ event, sinceUs, atUs }: Happened): void {
    if (event.kind !== "lockGranted" && event.kind !== "lockReleased") return;
    const { key: lock, token } = event;
    const operation: Step = event.kind === "lockGranted"
      ? { kind: "grant", lock, token, mode: event.mode }
      : { kind: "end", lock, token };
    const client = `${operation.kind} ${token}`;
    const call = { client, operation, result: true, invokeUs: sinceUs, returnUs: atUs };
    (operation.kind === "grant" ? this.#grants : this.#ends).set(`${lock} ${token}`, call);
  }

  /** The whole history, to be checked against {@linkcode lockModel}. */
  calls(): Call[] {
    /** The grants and releases that a user's call already stands for. */
    const known = new Set<Call | undefined>();
    const calls = this.#told.flatMap((told) => this.#asCall(told, known) ?? []);
    const events = [...this.#grants.values(), ...this.#ends.values()];
    return [...calls, ...events.filter((event) => !known.has(event))];
  }

  #asCall(told: LockCall, known: Set<Call | undefined>): Call | undefined {
    const { operation, result, client, invokeUs, returnUs } = told;
    const lock = operation.key;
    const call = (step: Step, result: Json): Call => (
      { client, operation: step, result, invokeUs, returnUs }
    );
    const named = "token" in result ? `${lock} ${result.token}` : "";
    if (operation.kind === "acquire") {
      if (result.kind === "refused" && result.why === "held") {
        return call({ kind: "first", lock }, result.token);
      }
      if (result.kind !== "acquired") return undefined;
      const { token } = result;
      const grant = this.#grants.get(named);
      // A client that missed its first answer asks again for the lock that it has, and gets the
      // same answer.
      const isOlder = grant !== undefined && (known.has(grant) || (grant.returnUs ?? 0) < invokeUs);
      if (isOlder) return call({ kind: "isHeld", lock, token }, true);
      known.add(grant);
      return call({ kind: "grant", lock, token, mode: operation.mode }, true);
    }
    if (operation.kind === "release") {
      const { token } = operation;
      if (result.kind === "refused" && result.why === "notHeld") {
        return call({ kind: "isHeld", lock, token }, false);
      }
      if (result.kind !== "released") return undefined;
      known.add(this.#ends.get(`${lock} ${token}`));
      return call({ kind: "end", lock, token }, true);
    }
    if (result.kind !== "lock") return undefined;
    const tokens = result.holders.map(({ token }) => token);
    return call({ kind: "holders", lock, listed: tokens.length }, [result.holderCount, ...tokens]);
  }
}
