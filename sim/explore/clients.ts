// The clients of a grid in an exploration. Their calls so far are part of the judge's memory, and
// each thing that a client may do next is a move: to make a request, to repeat one, or to give one
// up and make the next.

import type { Json } from "../../core/data/data.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { agentId } from "../../core/id.ts";
import type { Call } from "../checker/history.ts";
import type { Sizes } from "../search/scenario.ts";
import { noEffect } from "../workload/template.ts";
import type { Asked, CallEnding, Conduct, Workload } from "../workload/workload.ts";
import type { Act, Allowance } from "./explore.ts";
import { at, Interner } from "./numbered.ts";
import type { BoxState, BoxStep } from "./state.ts";

/** A request that a client may make. Equal requests are the same object. */
export interface ExploredRequest extends Asked {
  readonly id: number;
  readonly box: string | undefined;
  readonly conduct: Conduct;
}

export interface SeenCall {
  /** The id of the call's request. */
  readonly request: number;
  /** The requests of the judged calls that had their answers when this call began. */
  readonly follows: readonly number[];
  /** With `leftOpen`, the client has gone on to its next request, but still takes the answer. */
  readonly status: "awaited" | "leftOpen" | Exclude<CallEnding["kind"], "violation">;
  /** How often the client has sent the request; 0 once the call has ended. */
  readonly copies: number;
  readonly result?: Json;
}

/** The calls of each client so far. */
export type SeenCalls = readonly (readonly SeenCall[])[];

/** Whether the client still takes an answer to this call. */
export const isOpen = ({ status }: SeenCall): boolean =>
  status === "awaited" || status === "leftOpen";

export class ExploredClients {
  readonly #asks: NonNullable<Workload["asks"]>;
  readonly #sizes: Sizes<"clients" | "requests">;
  readonly #grid: Grid;
  readonly #requests = new Interner<string, ExploredRequest>();
  readonly #choices = new Map<string, readonly ExploredRequest[]>();

  /** @param grid The grid with the workload's agents. */
  constructor(
    asks: NonNullable<Workload["asks"]>,
    sizes: Sizes<"clients" | "requests">,
    grid: Grid,
  ) {
    this.#asks = asks;
    this.#sizes = sizes;
    this.#grid = grid;
  }

  /** The calls before any client has made one. */
  get noCalls(): SeenCalls {
    return Array.from({ length: this.#sizes.clients }, () => []);
  }

  requestOf({ request }: SeenCall): ExploredRequest {
    return this.#requests.get(request);
  }

  /** The requests of which a client makes one. The arguments are those of `Workload.asks`. */
  choices(client: number, turn: number, number: number): readonly ExploredRequest[] {
    return this.#choices.getOrInsertComputed(
      `${client} ${turn} ${number}`,
      () =>
        this.#asks(client, turn, this.#sizes, number).map((asked, choice) =>
          this.#requests.intern(JSON.stringify([client, turn, choice, asked]), (id) => ({
            ...asked,
            id,
            box: this.#grid.agents.get(agentId(asked.agent))?.box,
            conduct: asked.conduct ?? conductOf(asked),
          }))
        ),
    );
  }

  /** Everything that the clients may do next. */
  moves(calls: SeenCalls, boxes: readonly BoxState[], allowance: Allowance): Act<SeenCalls>[] {
    return calls.flatMap((_, client) => [
      ...this.#nextRequests(calls, client, boxes, allowance),
      ...allowance.repeats ? this.#repetitions(calls, client, allowance) : [],
    ]);
  }

  #nextRequests(
    calls: SeenCalls,
    client: number,
    boxes: readonly BoxState[],
    allowance: Allowance,
  ): Act<SeenCalls>[] {
    let own = at(calls, client);
    if (own.length >= this.#sizes.requests) return [];
    const last = own.at(-1);
    const givesUp = last?.status === "awaited";
    if (givesUp) {
      const { afterGivingUp } = this.requestOf(last).conduct;
      if (afterGivingUp === undefined || !allowance.timers) return [];
      const isLeftOpen = afterGivingUp === "awaits";
      own = own.with(-1, isLeftOpen ? { ...last, status: "leftOpen" } : ended(last, "unknown"));
    }
    const all = calls.flat();
    const follows = all.filter((call) => call.status === "answered" && this.#isJudged(call))
      .map(({ request }) => request);
    return this.choices(client, own.length, all.length + 1).flatMap((request) => {
      const { id, agent, lines, operation, isUnusual } = request;
      const isUp = boxes.some(({ box, up }) => up && box === request.box);
      if (!isUp || (isUnusual && !allowance.draws)) return [];
      const begun: SeenCall = { request: id, follows: [], status: "awaited", copies: 1 };
      const call = operation === undefined
        ? ended(begun, "unknown")
        : { ...begun, ...this.#isJudged(begun) && { follows } };
      return {
        agent,
        lines,
        spends: [...givesUp ? ["timers" as const] : [], ...isUnusual ? ["draws" as const] : []],
        ...givesUp && { impatience: `client${client + 1} gives up waiting` },
        seen: calls.with(client, [...own, call]),
      };
    });
  }

  /** The first repetition of each request is free, and each further one counts as a timer. */
  #repetitions(calls: SeenCalls, client: number, allowance: Allowance): Act<SeenCalls>[] {
    const own = at(calls, client);
    return own.flatMap((call, turn) => {
      if (!isOpen(call) || (call.copies > 1 && !allowance.timers)) return [];
      const { agent, conduct } = this.requestOf(call);
      return conduct.repetitions.map((lines) => ({
        agent,
        lines,
        spends: call.copies > 1 ? ["timers" as const] : [],
        impatience: `client${client + 1} repeats its request`,
        seen: calls.with(client, own.with(turn, { ...call, copies: call.copies + 1 })),
      }));
    });
  }

  /**
   * The calls after a box's step, which may have answered some or crashed their clients. Returns
   * `before` itself if none has ended.
   */
  after(before: SeenCalls, step: BoxStep, violated: (what: string) => never): SeenCalls {
    let calls = before;
    for (const [client, own] of before.entries()) {
      for (const [turn, call] of own.entries()) {
        const request = this.requestOf(call);
        if (!isOpen(call) || request.box !== step.to.box) continue;
        const outcome = step.to.up ? outcomeIn(step, request, call) : { kind: "unknown" } as const;
        if (outcome === undefined) continue;
        if (outcome.kind === "violation") violated(outcome.what);
        const end = ended(call, outcome.kind);
        const told = outcome.kind === "answered" ? { ...end, result: outcome.result } : end;
        calls = calls.with(client, at(calls, client).with(turn, told));
      }
    }
    return calls;
  }

  /** Turns the calls into a history, with made-up times that keep their order. */
  historyOf(calls: SeenCalls): Call[] {
    const all = calls.flat();
    return calls.flatMap((own, client) =>
      own.flatMap((call): Call[] => {
        const { operation } = this.requestOf(call);
        if (operation === undefined || !this.#isJudged(call) || call.status === "noEffect") {
          return [];
        }
        const { request, follows, result } = call;
        const later = all.filter((each) => each.follows.includes(request))
          .map((each) => each.follows.length);
        return [{
          client: `client${client + 1}`,
          operation,
          result,
          invokeUs: 2 * follows.length + 1,
          returnUs: result === undefined ? undefined : 2 * Math.min(all.length + 1, ...later),
        }];
      })
    );
  }

  #isJudged(call: SeenCall): boolean {
    return this.requestOf(call).isJudged !== false;
  }
}

/** The lines that agents have printed in a step. */
export function printedIn({ outputs }: BoxStep): { agent: string; text: string }[] {
  return outputs.flatMap(({ agent, output }) =>
    output.device === "terminal" && output.output.type === "print"
      ? [{ agent, text: output.output.text }]
      : []
  );
}

/** How a step ends a call; undefined if it does not. */
export function outcomeIn(
  step: BoxStep,
  { agent, conduct }: ExploredRequest,
  { copies, status }: Pick<SeenCall, "copies" | "status">,
): CallEnding | undefined {
  for (const printed of printedIn(step)) {
    if (printed.agent !== agent) continue;
    const outcome = conduct.outcomeOf(printed.text, { copies, isLate: status === "leftOpen" });
    if (outcome !== undefined) return outcome;
  }
}

function ended(call: SeenCall, status: SeenCall["status"]): SeenCall {
  return { ...call, status, copies: 0 };
}

/** The conduct of a client that never gives up, as at a terminal or in a user's module. */
function conductOf(asked: Asked): Conduct {
  const { lines, again = [] } = asked;
  return {
    repetitions: again.length === 0 ? [] : [again],
    outcomeOf(printed, { copies }) {
      const result = asked.resultOf?.(printed);
      if (result === undefined) return undefined;
      if (result !== noEffect) return { kind: "answered", result };
      // An aborted request has had no effect, but another copy of it may have one.
      return { kind: copies === 1 && lines.length === 1 ? "noEffect" : "unknown" };
    },
  };
}
