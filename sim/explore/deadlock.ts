// Decides whether a client that waits while nothing is under way will wait for ever. A simulated
// client does not just wait: it repeats its request, or gives it up and makes others. So the client
// does the same here, beyond the bounds of the search, and there is a deadlock only if that fails.

import { callersKeptIn } from "../workload/open_requests.ts";
import {
  type ExploredClients,
  type ExploredRequest,
  isOpen,
  outcomeIn,
  type SeenCall,
  type SeenCalls,
} from "./clients.ts";
import type { Trial } from "./explore.ts";
import type { BoxStep } from "./state.ts";

/** How often a client tries each of its choices, since the first try may only wake an agent. */
const triesPerChoice = 2;

/** The most further requests: as many as a simulated client makes in the default time limit. */
const furtherRequestsMax = 60;

/** A state in which nothing is under way. */
export interface Standstill {
  readonly clients: ExploredClients;
  readonly calls: SeenCalls;
  /** The states of the stand-ins. */
  readonly outside: ReadonlyMap<string, unknown>;
  beginTrial(): Trial;
}

/** Describes the first call whose client will wait for ever; undefined if no client will. */
export function describeDeadlock(standstill: Standstill): string | undefined {
  for (const [client, own] of standstill.calls.entries()) {
    const stuck = own.find((call) => isOpen(call) && isStuck(standstill, client, call));
    if (stuck === undefined) continue;
    const operation = JSON.stringify(standstill.clients.requestOf(stuck).operation);
    return `client${client + 1} gets no answer to ${operation}, and nothing is under way`;
  }
}

function isStuck(standstill: Standstill, client: number, call: SeenCall): boolean {
  const { clients, calls, outside } = standstill;
  const request = clients.requestOf(call);
  const trial = standstill.beginTrial();
  if (!staysUnanswered(trial, request, [])) return false;
  if (request.conduct.afterGivingUp !== "forgets") return !isExcused(request);
  // The client needs an answer to any one request.
  const turn = calls[client]?.length ?? 0;
  const number = calls.flat().length + 1;
  for (let tries = 0; tries < furtherRequestsMax; tries++) {
    const choices = clients.choices(client, turn + tries, number + tries)
      .filter(({ isUnusual }) => !isUnusual);
    const next = choices[tries % choices.length];
    if (next === undefined || tries >= triesPerChoice * choices.length) break;
    if (!staysUnanswered(trial, next, next.lines)) return false;
  }
  return true;

  function isExcused({ conduct }: ExploredRequest): boolean {
    const agents = trial.boxes().flatMap(({ agents }) => [...agents.values()]);
    const kept = () => callersKeptIn(agents.map(({ state }) => state), outside.values());
    return conduct.isExcused?.(kept) ?? false;
  }
}

/** Types `first`, and then each repetition of the request. Returns whether none has any outcome. */
function staysUnanswered(
  trial: Trial,
  request: ExploredRequest,
  first: readonly string[],
): boolean {
  const repeated = request.conduct.repetitions.flat();
  const lines = [...first, ...Array.from({ length: triesPerChoice }, () => repeated).flat()];
  const mayAnswer = (step: BoxStep) =>
    step.faults.length > 0 || step.outputs.some(({ output }) => output.device === "activity") ||
    outcomeIn(step, request, { copies: lines.length, status: "awaited" }) !== undefined;
  return lines.every((line) => trial.type(request.agent, line)?.some(mayAnswer) === false);
}
