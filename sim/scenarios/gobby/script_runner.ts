// Drives a user of Gobby: an agent that forwards typed lines to a gobby_client, and a runner that
// types a script's requests one by one, and starts the script again when its box restarts.

import { z } from "zod";
import type { GobbyResult } from "../../../agents/gobby/machine/result.ts";
import { type AskOutcome, gobbyClientProtocol } from "../../../agents/gobby/protocol.ts";
import type { DirectMessage } from "../../../core/contract/agent.ts";
import { agentIdAttr } from "../../../agents/ids.ts";
import type { Json } from "../../../core/data/data.ts";
import type { World } from "../../world/world.ts";
import type { WorldEvent } from "../../world/event.ts";
import { defineSystemAgent } from "../../../core/host/system_agent.ts";

const { ask, watch, unwatch } = gobbyClientProtocol;

const typed = z.discriminatedUnion("type", [
  ask.extend({ type: z.literal("ask") }),
  watch.extend({ type: z.literal("watch") }),
  unwatch.extend({ type: z.literal("unwatch") }),
]);

/** Takes messages for a gobby_client as JSON from its terminal, and prints the answers as JSON. */
export const gobbyAsker = defineSystemAgent({
  type: "gobby_asker",
  doc: "Passes on what is typed to a gobby_client, and prints what it says.",
  attrs: z.strictObject({ client: agentIdAttr }),
  protocol: gobbyClientProtocol,
  devices: ["terminal"],
  on: {
    answer: (_state, message, ctx) => ctx.output("terminal", print(message)),
    watching: (_state, message, ctx) => ctx.output("terminal", print(message)),
    events: (_state, message, ctx) => ctx.output("terminal", print(message)),
    watchEnded: (_state, message, ctx) => ctx.output("terminal", print(message)),
    session: (_state, message, ctx) => ctx.output("terminal", print(message)),
    revoked: (_state, message, ctx) => ctx.output("terminal", print(message)),
  },
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type === "line") ctx.sendTo(ctx.attrs.client, typed.parse(JSON.parse(event.text)));
    },
  },
}, { needsOwnClock: true });

function print(message: { readonly type: string }): { type: "print"; text: string } {
  return { type: "print", text: JSON.stringify(message) };
}

export interface Asking {
  readonly ask: { readonly [field: string]: Json };
  readonly session?: boolean;
  /** The greatest age that the answer may have. */
  readonly maxAgeMs?: number;
  readonly deadlineMs?: number;
}

/** What a script yields: a request, whose outcome it is resumed with, or a pause. */
export type ScriptAction =
  | Asking
  | { readonly pauseMs: number }
  /** Concurrent requests. The script goes on when `outcomes` has the outcome of each. */
  | { readonly asks: readonly Asking[]; readonly outcomes: AskOutcome[] };

/** A part of a script, and what it returns. */
export type ScriptPart<T> = Generator<ScriptAction, T, AskOutcome | undefined>;

/** The result of a request; undefined if it has failed. */
export function resultOf(outcome: AskOutcome | undefined): GobbyResult | undefined {
  return outcome?.kind === "done" ? outcome.result : undefined;
}

/** What a runner does from one start of its box to the next crash. */
export type RunnerScript = ScriptPart<void>;

/** Messages that come without a request. */
export type GobbyNotification = DirectMessage<
  Pick<typeof gobbyClientProtocol, "watching" | "events" | "watchEnded" | "session" | "revoked">
>;

export type RunnerInput =
  | GobbyNotification
  | { readonly type: "answer"; readonly id: number; readonly outcome: AskOutcome };

export interface ScriptRunnerOptions {
  readonly world: World;
  /** The id of the gobby_asker. */
  readonly agent: string;
  readonly box: string;
  /** Creates the script to run after each start of the box, and on `wake`. */
  readonly script: () => RunnerScript;
  readonly heard: (news: GobbyNotification) => void;
  readonly answered?: (asked: Asking, outcome: AskOutcome) => void;
  /** Called when the box crashes: unanswered requests and all watches are lost. */
  readonly crashed: () => void;
}

export class ScriptRunner {
  readonly #options: ScriptRunnerOptions;
  #script: RunnerScript | undefined;
  /** The requests without an answer, by their ids, and where to put each outcome. */
  readonly #awaited = new Map<number, (outcome: AskOutcome) => void>();
  #ids = 0;
  /** Counts the crashes, so that plans from before a crash are ignored after it. */
  #life = 0;

  constructor(options: ScriptRunnerOptions) {
    this.#options = options;
    options.world.observe((event) => this.#onEvent(event));
  }

  /** Whether the script has ended, or its box is down. */
  get done(): boolean {
    return this.#script === undefined;
  }

  /** Starts the script again if it has ended. */
  wake(): void {
    if (this.#script === undefined && this.#options.world.isUp(this.#options.box)) this.#begin();
  }

  /** Sends a message that gets no answer. */
  say(message: { readonly type: string; readonly [field: string]: Json | undefined }): void {
    const { world, agent, box } = this.#options;
    if (world.isUp(box)) world.line(agent, JSON.stringify(message));
  }

  #onEvent(event: WorldEvent): void {
    const { agent, box } = this.#options;
    if (event.kind === "start" && event.box === box) this.#begin();
    else if (event.kind === "crash" && event.box === box) {
      this.#life++;
      this.#script = undefined;
      this.#awaited.clear();
      this.#options.crashed();
    } else if (event.kind === "output" && event.output.agent === agent) {
      const { output } = event.output.output;
      if (output.type === "print") this.#onPrinted(JSON.parse(output.text));
    }
  }

  #onPrinted(message: RunnerInput): void {
    if (message.type !== "answer") return this.#options.heard(message);
    const take = this.#awaited.get(message.id);
    if (take === undefined) return;
    this.#awaited.delete(message.id);
    take(message.outcome);
    if (this.#awaited.size === 0) this.#go(message.outcome);
  }

  #begin(): void {
    this.#script = this.#options.script();
    // Defer the first move, since the box may still be starting.
    this.#later(0);
  }

  #later(ms: number): void {
    const { world } = this.#options;
    const life = this.#life;
    world.at(world.now + ms, () => {
      if (life === this.#life) this.#go(undefined);
    });
  }

  #go(outcome: AskOutcome | undefined): void {
    const next = this.#script?.next(outcome);
    if (next === undefined) return;
    if (next.done === true) this.#script = undefined;
    else if ("pauseMs" in next.value) this.#later(next.value.pauseMs);
    else if ("ask" in next.value) this.#askGobby(next.value);
    else {
      const { asks, outcomes } = next.value;
      for (const [index, asked] of asks.entries()) {
        this.#askGobby(asked, (told) => outcomes[index] = told);
      }
    }
  }

  #askGobby(asked: Asking, take?: (outcome: AskOutcome) => void): void {
    const { ask: operation, session, maxAgeMs, deadlineMs } = asked;
    const id = ++this.#ids;
    this.#awaited.set(id, (outcome) => {
      this.#options.answered?.(asked, outcome);
      take?.(outcome);
    });
    this.say({ type: "ask", id, operation, session, maxAgeMs, deadlineMs });
  }
}
