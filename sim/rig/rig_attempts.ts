// The running attempts of a rig's activities, and the host inputs that make them emit events and
// end.

import type {
  ActivityDeclarations,
  ActivityEnd,
  ActivityEvent,
  ActivityOutput,
  ActivityStart,
} from "../../core/contract/activity.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { markEmitted } from "../../core/activities/emitted.ts";
import type { Input } from "../../core/messages/envelope.ts";
import type { AgentId } from "../../core/id.ts";
import type { Infer } from "../../core/schema/schema.ts";

/**
 * An attempt of one of an agent's activities, whose name tells the type of its input.
 *
 * @internal
 */
export type StartOf<G> =
  & ActivityStart
  & (G extends { readonly activities: infer A extends ActivityDeclarations }
    ? { [K in keyof A]: { readonly name: K; readonly input: Infer<A[K]["input"]> } }[keyof A]
    : unknown);

export class RigAttempts {
  /** The running attempts by id, oldest first. */
  readonly running = new Map<string, ActivityStart>();
  readonly #emitted = new WeakMap<ActivityStart, number>();
  readonly #agent: AgentId;
  readonly #hint: () => string;

  /** @param hint Returns the end of the error for an attempt that does not exist. */
  constructor(agent: AgentId, hint: () => string) {
    this.#hint = hint;
    this.#agent = agent;
  }

  command(output: ActivityOutput): void {
    if (output.type === "start") {
      // Tests compare whole attempts, and only an activity process needs this field.
      const { storedInput: _, ...start } = output;
      this.running.set(start.id, start);
    } else if (output.type === "cancel") this.running.delete(output.id);
    else if (output.type === "cancelAll") this.running.clear();
  }

  /** Returns `attempt` itself, or for a name the oldest running attempt of that activity. */
  find(attempt: ActivityStart | string, act = "end"): ActivityStart {
    const all = [...this.running.values()];
    const found = typeof attempt === "string" ? all.find(({ name }) => name === attempt) : attempt;
    if (found !== undefined) return found;
    const running = all.map(({ name }) => name).join(", ") || "no activity";
    throw new RangeError(
      `Cannot ${act} an attempt of ${attempt}: ${this.#agent} runs ${running}${this.#hint()}`,
    );
  }

  emitting(start: ActivityStart, event: AnyMessage): Input {
    const index = this.#emitted.get(start) ?? 0;
    this.#emitted.set(start, index + 1);
    const events = [markEmitted(event, start, { begunAt: 0, index })];
    const { id, run } = start;
    return this.#inputOf({ type: "call", id, run, number: index, events, wantsState: false });
  }

  ending(end: ActivityEnd): Input {
    if (this.running.get(end.id)?.run === end.run) this.running.delete(end.id);
    return this.#inputOf(end);
  }

  #inputOf(event: ActivityEvent): Input {
    return { kind: "device", agent: this.#agent, event: { device: "activity", event } };
  }
}
