// The asker: the agent through which a simulated client sends its messages. It tags each request
// with an identity, as AgentClient does.

import { z } from "zod";
import type { AnyMessage, Context, Done, Protocol } from "../../core/contract/agent.ts";
import { readJson } from "../../core/data/json.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { answerField, requestField, withoutTags } from "../../core/contract/tags.ts";
import type { World } from "../world/world.ts";
import { defineSystemAgent } from "../../core/host/system_agent.ts";

/** The number of a request, at the end of a line. */
const numberPattern = / #(\d+)$/;

/** The request number at the end of a request's or a reply's line, if the line has one. */
export function numberIn(line: string): number | undefined {
  const [, number] = numberPattern.exec(line) ?? [];
  return number === undefined ? undefined : Number(number);
}

const suffixOf = (number: unknown) => number === undefined ? "" : ` #${number}`;

/** Formats a request as the line that is typed to an asker: `counter add {"amount":3}`. */
export function formatRequest(to: string, message: AnyMessage, number?: number): string {
  return `${to} ${formatMessage(message)}${suffixOf(number)}`;
}

/** Parses the message in a line that an asker has printed. */
export function parseMessage(line: string): AnyMessage {
  const [, type = "", body = ""] = /^(\S+) (.*)$/s.exec(line.replace(numberPattern, "")) ?? [];
  return { ...json.parse(readJson(body)), type };
}

/** Calls `take` with each line that an agent prints. An asker prints the replies that it gets. */
export function observeLines(world: World, take: (agent: string, line: string) => void): void {
  world.observe((event) => {
    if (event.kind !== "output") return;
    const { agent, output: { output } } = event.output;
    if (output.type === "print") take(agent, output.text);
  });
}

const json = z.record(z.string(), z.json());

function formatMessage({ type, ...body }: AnyMessage): string {
  return `${type} ${JSON.stringify(body)}`;
}

type AskerContext = Context<unknown, Protocol, never, never, never, "terminal">;

interface AskerState {
  /** The latest request with a number, and when it was first sent. */
  number?: number;
  at?: number;
  /** When each unanswered request was first sent, by its number. */
  open?: Map<number, number>;
}

function show({ open }: AskerState, message: AnyMessage, ctx: AskerContext): Done {
  open?.delete(Number(message[answerField]));
  const text = formatMessage(withoutTags(message)) + suffixOf(message[answerField]);
  ctx.output("terminal", { type: "print", text });
}

/**
 * Defines an asker that sends and accepts these types of messages. With `keepsOpen`, a request
 * acknowledges only the requests before the oldest unanswered one, so that one can still be
 * repeated.
 */
export function makeAsker(
  type: string,
  requests: readonly string[],
  answers: readonly string[],
  { keepsOpen = false } = {},
): AgentDefinition {
  const taken = [...new Set(answers)];
  const protocol: Protocol = Object.fromEntries(
    [...requests, ...taken].map((each) => [each, z.looseObject({})]),
  );
  return defineSystemAgent({
    type,
    doc: "Sends what is typed, AGENT TYPE JSON, and prints the answers, TYPE JSON.",
    protocol,
    devices: ["terminal"],
    init: (): AskerState => keepsOpen ? { open: new Map() } : {},
    on: Object.fromEntries(taken.map((each) => [each, show])),
    onDevice: {
      terminal(state, event, ctx) {
        if (event.type !== "line") return;
        const [, to = "", message = ""] = /^(\S+) (.*)$/s.exec(event.text) ?? [];
        const number = numberIn(message);
        if (number === undefined) return ctx.sendTo(agentId(to), parseMessage(message));
        const { open } = state;
        if (keepsOpen ? number > (state.number ?? 0) : number !== state.number) {
          Object.assign(state, { number, at: Math.floor(ctx.wallNow) });
          open?.set(number, Math.floor(ctx.wallNow));
        }
        const at = number === state.number ? state.at : open?.get(number);
        // The request's answer has just arrived, so do not repeat it.
        if (at === undefined) return;
        const tag = [number, at, Math.min(number, ...open?.keys() ?? []) - 1];
        const tagged: AnyMessage = { ...parseMessage(message), [requestField]: tag };
        ctx.sendTo(agentId(to), tagged);
      },
    },
  }, { playsClient: true });
}
