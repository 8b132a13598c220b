// The code of activities, and a running attempt of it. Either may be in the box or in another process.

import type { AttemptOutcome } from "../../core/activities/attempt_outcome.ts";
import type {
  ActivityCall,
  ActivityContext,
  ActivityReply,
  ActivityStart,
} from "../../core/contract/activity.ts";
import type { AgentId } from "../../core/id.ts";

/** The functions of one agent's activities, by their names. Any `Activities` fits. */
export type ActivityCode = {
  // Typed as a method, so that it may declare a narrower input, and a context with `emit` and `state`.
  readonly [name: string]: { run(input: unknown, context: ActivityContext): unknown }["run"];
};

export interface RunningAttempt {
  takeReply(reply: ActivityReply): void;
  /** Aborts the attempt's signal with a reason. The attempt may still return a result. */
  abort(why: string): void;
}

/** An attempt for another process to run and to time, and where to report on it. */
export interface AttemptRequest {
  readonly agent: AgentId;
  readonly start: ActivityStart;
  readonly call: (call: Omit<ActivityCall, "run">) => void;
  /** Called when the code has begun; only with `start.wantsStarted`. */
  readonly started?: () => void;
  /** Called a second time if a success follows a timeout. */
  readonly end: (outcome: AttemptOutcome | { readonly type: "interrupted" }) => void;
}

export type RemoteStarter = (request: AttemptRequest) => RunningAttempt;

const remote = Symbol("remote");

/** Returns a stand-in for a module that another process has loaded and checked. */
export function remoteCode(start: RemoteStarter): ActivityCode {
  return { [remote]: start };
}

/** The function that starts attempts in another process; undefined for code in this process. */
export function remoteStarterOf(code: ActivityCode = {}): RemoteStarter | undefined {
  return Object.hasOwn(code, remote) ? Reflect.get(code, remote) : undefined;
}

/** Whether `code` has a function for an activity. */
export function hasActivity(code: ActivityCode, name: string): boolean {
  const found = code[name];
  return typeof found === "function" && found !== Reflect.get(Object.prototype, name);
}
