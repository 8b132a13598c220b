// Lines typed at terminals: each terminal has a person who types a line, waits for its answer, and
// types the next.

import type { TerminalSettings } from "../../core/config/simulation.ts";
import type { Json } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { agentId } from "../../core/id.ts";
import { pick } from "../../core/random.ts";
import type { World } from "../world/world.ts";
import { TerminalCaller } from "./typist.ts";
import { playOf, type Workload } from "./workload.ts";
import {
  answersOf,
  type AnswerTemplates,
  drawHoles,
  exploredHoles,
  fill,
  type Holes,
  match,
  noEffect,
} from "./template.ts";

type TerminalSizes = "clients" | "requests" | "keys";

interface Line {
  readonly line: string;
  readonly operation: unknown;
  /** The lines that may answer this one; undefined if any printed line does. */
  readonly answers: AnswerTemplates | undefined;
}

/** The line that was typed last. */
interface Typed {
  readonly line: Line;
  readonly holes: Holes;
}

/** The lines that are typed until an upgrade is over. */
export interface TerminalTransition {
  readonly lines: TerminalSettings["lines"];
  isOver(world: World): boolean;
}

export function terminalWorkload(
  settings: TerminalSettings,
  grid: Grid,
  transition?: TerminalTransition,
): Workload<TerminalSizes> {
  const { agents, requests, keys } = settings;
  const lines = settings.lines.map(lineOf);
  const earlyLines = transition?.lines.map(lineOf) ?? lines;
  return {
    sizes: { clients: [1, agents.length], requests, keys },
    asks(client, turn, { requests }, number) {
      const place = { keys, seed: client * requests + turn, number };
      const agent = agents[client];
      if (agent === undefined) return [];
      return lines.flatMap((line) =>
        exploredHoles([line.line, line.operation], place).map(({ holes, isUnusual }) => ({
          agent,
          lines: [String(fill(line.line, holes))],
          operation: operationOf({ line, holes }),
          resultOf: (printed: string) => resultIn({ line, holes }, printed),
          isUnusual,
        }))
      );
    },
    play(stage) {
      const { random, sizes } = stage;
      let values = 0;
      return playOf(
        agents.slice(0, sizes.clients).map((agent) => {
          let typed: Typed | undefined;
          return new TerminalCaller({
            ...stage,
            name: agent,
            agent,
            calls: sizes.requests,
            box: grid.agents.get(agentId(agent))?.box ?? "",
            next() {
              const among = transition?.isOver(stage.world) ? lines : earlyLines;
              const line = pick(random, among);
              assert(line !== undefined, "a workload has lines");
              const holes = drawHoles(random, sizes.keys, ++values);
              typed = { line, holes };
              const text = String(fill(line.line, holes));
              return { text, operation: operationOf(typed) };
            },
            answerIn(text) {
              const result = typed && resultIn(typed, text);
              if (result === noEffect) return { certain: true };
              return result === undefined ? undefined : { result };
            },
          });
        }),
      );
    },
  };
}

function lineOf(each: TerminalSettings["lines"][number]): Line {
  if (typeof each === "string") return { line: each, operation: each, answers: undefined };
  const { line, operation = line, answers } = each;
  return { line, operation, answers: answers === undefined ? undefined : answersOf(answers) };
}

/** The model's operation for a typed line; undefined for a line that gets no answer. */
function operationOf({ line: { operation, answers }, holes }: Typed): Json | undefined {
  return answers?.size === 0 ? undefined : fill(operation, holes);
}

/** Translates an answer for the model; undefined if the text does not answer what was typed. */
function resultIn({ line: { answers }, holes }: Typed, text: string): Json | undefined {
  if (answers === undefined) return text;
  for (const [pattern, result] of answers) {
    const found = match(pattern, text, holes);
    if (found !== undefined) return result === undefined ? text : fill(result, found);
  }
  return undefined;
}
