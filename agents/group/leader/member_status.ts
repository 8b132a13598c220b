// What a leader knows of the other members, for the metrics of its box.

import type { AgentStatus } from "../../../core/contract/agent.ts";
import { leadingField } from "../../../core/host/status.ts";
import { answerMs } from "./heartbeat.ts";
import { othersOf, type Step } from "../step.ts";

/** A member is down once it has missed this many answers, and been silent for this long. */
const silence = { answers: 4, msMin: 2000 } as const;

export function memberStatus(step: Step): AgentStatus {
  const { state, ctx, consensus } = step;
  if (!consensus.leads(step)) return {};
  const since = ctx.now - Math.max(silence.msMin, silence.answers * answerMs(step));
  const others = othersOf(step);
  const up = others.filter((agent) => (state.heard.get(agent) ?? -Infinity) > since);
  const own = consensus.position(step);
  const lag = Math.max(0, ...up.map((agent) => own - (consensus.positionOf(step, agent) ?? own)));
  return { [leadingField]: { members: others.length + 1, up: up.length + 1, lag } };
}
