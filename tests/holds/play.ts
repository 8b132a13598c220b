// Plays the script of one seed, lets the remaining work end, and has the history judged.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import { Dice } from "../repairs/dice.ts";
import type { Verdict } from "../rigs/harm_search.ts";
import { courierOf } from "./agent.ts";
import { drawScript, type Limits, type Move } from "./draw.ts";
import { History, overlap } from "./history.ts";
import { judge } from "./judge.ts";
import { Operator, type OperatorOptions } from "./operator.ts";
import { Outside, type OutsideOptions } from "./outside.ts";
import { Service } from "./service.ts";

export interface PlayOptions
  extends Pick<OperatorOptions, "misread">, Pick<OutsideOptions, "onInterruption"> {
  /** Gets each line of the story. */
  readonly tell?: (line: string) => void;
  /** For canaries: the agent that runs in place of the one with these limits. */
  readonly agentOf?: (limits: Limits) => AgentDefinition;
}

/** Longer than any backoff here and an election. Work that waits longer than this is stuck. */
const silenceMsMax = 4000;

export function play(seed: number, options: PlayOptions = {}): Verdict {
  const { limits, layouts, moves } = drawScript(seed);
  const history = new History(layouts[0] ?? "box");
  options.tell?.(`${JSON.stringify(limits)}, with the layout ${history.firstLayout}`);
  const tell = (line: string) => options.tell?.(`${service.now.toFixed(1).padStart(8)}  ${line}`);
  const outside = new Outside(history, { ...options, seed, limits, tell });
  const definition = (options.agentOf ?? courierOf)(limits);
  const { standIn } = outside;
  const service: Service = new Service(history, { seed, definition, layouts, standIn, tell });
  service.world.activities.troubleOf = (started) => outside.begin(started, service);
  const operator = new Operator(history, service, { ...options, seed, tell });
  const dice = new Dice(seed, "faults");
  for (const move of moves) {
    service.world.runFor(move.afterMs);
    make(move, operator, service, dice);
  }
  operator.releaseEverything();
  service.calmDown();
  awaitResults(history, operator, service);
  return { harms: judge(history, limits), marks: marksOf(history) };
}

function make(move: Move, operator: Operator, service: Service, dice: Dice): void {
  switch (move.kind) {
    case "submit":
      return operator.submit(move.key, move.tenant);
    case "hold all":
      return operator.command({ action: "hold", target: "all" });
    case "release all":
      return operator.command({ action: "release", target: "all" });
    case "resume all":
      return operator.releaseAndRetry();
    case "fault":
      // So soon that it often meets the next command on its way.
      return service.fail(move.fault, { afterMs: dice.below(100) / 10, forMs: move.forMs });
    case "change":
      return service.change();
    default:
      return operator.actOnOne(move.kind);
  }
}

/** Waits until each job has a result, or nothing happens any more. */
function awaitResults(history: History, operator: Operator, service: Service): void {
  const { jobs, attempts } = history;
  const from = service.now;
  const silenceMs = () => service.now - Math.max(from, attempts.at(-1)?.startedAt ?? 0);
  while (silenceMs() < silenceMsMax && service.now - from < 60_000) {
    service.world.runFor(100);
    if (jobs.some((job) => history.isOpen(job, service.now))) continue;
    operator.readResults();
    if (jobs.every(({ results }) => results.length > 0)) return;
  }
  operator.readResults();
}

/** The situations that a history has reached, without which the rules would hold trivially. */
function marksOf(history: History): Set<string> {
  const { commands, attempts, faults, changes, firstLayout } = history;
  const marks = new Set<string>();
  const mark = (name: string, isReached: boolean) => isReached && marks.add(name);
  for (const { job, number, box, end } of attempts) {
    mark("more than ten failures", number > 11);
    mark("a failover", history.attemptsOf(job).some((other) => other.box !== box) && !changes[0]);
    if (end?.outcome !== "is interrupted") continue;
    mark("an interruption under its own hold", history.isHeld(job, end.at));
    mark("an interruption under the hold of its activity", history.isHeld("all", end.at));
  }
  for (const command of commands) {
    const { action, target, from } = command;
    mark(`${action} ${target === "all" ? "--all" : "of one"}`, true);
    mark("a command during a fault", faults.some((fault) => overlap(fault, command)));
    mark("a command during a change", changes.some((change) => overlap(change, command)));
    if (action !== "release" || target === "all") continue;
    mark("a release under the hold of its activity", history.isHeld("all", from));
  }
  for (const change of changes) {
    mark("a change under a hold", history.isHeld("all", change.from));
    mark("a fault during a change", faults.some((fault) => overlap(fault, change)));
  }
  mark(`a fault with the layout ${firstLayout}`, faults.length > 0 && changes.length === 0);
  return marks;
}
