// Draws programs for a workflow, and plays them with drawn events. Each part of a program publishes when it begins and how
// it ends, and returns the numbers of the signals that it has taken.

import { z } from "zod";
import { NonRetryableError } from "../../core/contract/activity.ts";
import { type Random, randomInteger, seededRandom } from "../../core/random.ts";
import type { FlowHost } from "./flow_host.ts";

export type Program = { readonly kind: string; readonly parts: readonly Program[] };

const leaves = "run run run run run sleep signal signal none throw restart returnRestart".split(
  " ",
);
const branches = "all all race race shield shield then catch finally finally child".split(" ");

const pick = <T>(random: Random, list: readonly T[]): T =>
  list[randomInteger(random, 0, list.length - 1)];

export function drawProgram(random: Random, depth = 4): Program {
  if (depth === 0 || random() < 0.12) return { kind: pick(random, leaves), parts: [] };
  const kind = pick(random, branches);
  const tasks = kind === "all" || kind === "race" ? randomInteger(random, 2, 3) : 2;
  const length = kind === "shield" || kind === "child" ? 1 : tasks;
  return { kind, parts: Array.from({ length }, () => drawProgram(random, depth - 1)) };
}

function* stepsOf(flow, input, { kind, parts }: Program, path: string) {
  const part = (at) => traced(flow, input, parts[at], `${path}${at}`);
  const restart = () => flow.restart({ ...input, round: 1 });
  switch (kind) {
    case "run":
      return yield* flow.run("act", path);
    case "sleep":
      return (yield* flow.sleep(1)) ?? [];
    case "signal":
      return (yield* flow.signal("go", { timeoutMs: 1 }))?.numbers ?? [];
    case "none":
      return [];
    case "throw":
      throw new NonRetryableError(`<${flow.key} ${path}>`);
    case "restart":
      return input.round === 0 ? yield* restart() : [];
    case "returnRestart":
      return input.round === 0 ? restart() : [];
    case "all":
    case "race":
      return (yield* flow[kind](parts.map((_, at) => part(at)))).flat();
    case "shield":
      return yield* flow.shield(part(0));
    case "child":
      return yield* flow.child("self", { program: parts[0], round: 0 }, {
        key: `${flow.key}/${path}`,
      });
    case "then":
      return [...yield* part(0), ...yield* part(1)];
    case "catch":
      try {
        return yield* part(0);
      } catch {
        return yield* part(1);
      }
    case "finally":
      try {
        return yield* part(0);
      } finally {
        yield* part(1);
      }
  }
}

/** @param path The round, and then one digit for each level of the program. */
function* traced(flow, input, program: Program, path: string) {
  let end: object = { how: "unwound" };
  flow.publish({ type: "entered", path, kind: program.kind });
  try {
    const numbers = [...yield* stepsOf(flow, input, program, path)];
    end = { how: "returned", numbers };
    return numbers;
  } catch (error) {
    const { name, message } = Object(error);
    end = name === "CancelledError" ? { how: "cancelled" } : { how: "threw", error: message };
    throw error;
  } finally {
    flow.publish({ type: "left", path, ...end });
  }
}

/** The workflow that runs the program in its input. A canary gives it a faulty flow. */
export const interpreter = (flowOf = (flow) => flow) => ({
  type: "drawn",
  input: z.any(),
  output: z.any(),
  activities: { act: { input: z.string(), output: z.any() } },
  signals: { go: z.object({ numbers: z.array(z.int()) }) },
  children: { self: { input: z.any(), output: z.any() } },
  protocol: { entered: z.looseObject({}), left: z.looseObject({}) },
  run: (flow, input) => traced(flowOf(flow), input, input.program, String(input.round)),
});

export interface Scenario {
  readonly program: Program;
  readonly seed: bigint;
  /** The turns before which the run is cancelled. */
  readonly cancels: readonly number[];
  /** The turn at which an activity fails for sure. */
  readonly failure?: number;
}

const turnsMax = 1000;

/** Plays until nothing can happen any more. Returns the number of turns. */
export function play(host: FlowHost, scenario: Scenario, afterEvent = () => {}): number {
  const { program, seed, cancels, failure } = scenario;
  const random = seededRandom(seed);
  const send = (type, fields = {}) => {
    host.effects.push({ key: "k", kind: type, detail: null });
    host.request({ type, key: "k", ...fields });
    afterEvent();
  };
  send("start", { input: { program, round: 0 } });
  let turn = 0;
  for (; host.pending.size > 0 && turn < turnsMax; turn++) {
    for (const at of cancels) if (at === turn) send("cancel");
    if (random() < 0.3) send("go", { numbers: [turn] });
    if (host.pending.size === 0) break;
    host.complete(pick(random, [...host.pending.keys()]), random() < 0.15 || turn === failure);
    afterEvent();
  }
  return turn;
}
