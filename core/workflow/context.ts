// The context in which the handlers of a workflow run, and its alarms.

import type { ActivityDeclarations } from "../contract/activity.ts";
import type { AnyMessage, AskOptions, ContextOf, Protocol } from "../contract/agent.ts";
import type { RunRecord } from "./run.ts";
import type { TraceContext } from "../messages/trace_context.ts";
import type { AgentDefinition } from "../contract/definition.ts";
import type { Retries } from "../contract/timeline.ts";
import { waitAlarms } from "../contract/run_statuses.ts";
import type { Rules } from "../contract/compatibility.ts";

/** `step`: a sleep or a timeout. `resume`: a run is stuck, or had too much to do for one handler. */
export const runAlarms = [...waitAlarms, "delete"] as const;

export const requiredAlarms = {
  step:
    'its run would wait for ever; resolve it with null to end the wait, or send the run "cancel"',
  resume: 'its run would never go on; mend the code, or send the run "cancel" with "force": true',
} as const;

/** The context of a workflow's handlers, whose messages only its definition knows. */
export interface RunContext extends
  Pick<
    ContextOf<{
      protocol: Protocol;
      timers: typeof runAlarms;
      activities: ActivityDeclarations;
      keyedBy: "key";
    }>,
    | "self"
    | "key"
    | "request"
    | "completed"
    | "wallNow"
    | "random"
    | "setAlarm"
    | "clearAlarm"
    | "run"
    | "cancel"
    | "delete"
    | "note"
  > {
  /** The newest stored format that all replicas of the agent can read. */
  readonly format: number;
  readonly instance: {
    readonly rules: Rules;
    readonly definition: Pick<AgentDefinition, "~recover">;
  };
  readonly tracing: TraceContext;
  append(record: RunRecord): void;
  retriesOf(work: string | number): Retries | undefined;
  receivers(name: string): readonly string[];
  ask(name: string, question: AnyMessage, options: AskOptions): number;
  answer(message: AnyMessage, request?: string): void;
  publish(event: AnyMessage): void;
}

export const nowOf = (ctx: RunContext): number => Math.floor(ctx.wallNow);

/** Whether a box of release 0.1.0 may still take over the agent's runs, so that they must keep to its records and rules. */
export const isFormat4 = (ctx: RunContext): boolean => ctx.format < 5;

/** Whether runs restart and are cancelled as in release 0.1.0. They may have the other records of format 5 all the same. */
export const hasFormat4Rules = (ctx: RunContext): boolean =>
  isFormat4(ctx) || ctx.instance.rules.keepsFormat4Runs;

/** What one handler does at most, so that other runs have their turn. */
export const atOnce = { steps: 256, restarts: 8, length: 1_000_000 };
