// Finds what the runs of a generated workload have not tested, and advises the user what to add.

import { withParts } from "../../agents/replicated/definitions.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { nameOfOpenQuestion } from "../../core/definitions/ask.ts";
import type { GeneratedSettings, Simulation } from "../../core/config/simulation.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { roleOf, wholeType } from "../../core/grid/parts.ts";
import { answeredNumberOf } from "../../core/contract/tags.ts";
import type { GridProgram } from "../world/definitions.ts";
import { ownAgentsOf } from "../world/devices/activities.ts";
import { effectMark, offersIn } from "../workload/generated.ts";
import { waitingMark } from "../workload/open_requests.ts";
import { sentMark } from "../workload/request_sender.ts";
import { wrappedList } from "./wrapped_list.ts";
import { isListing } from "../../core/messages/inspection.ts";
import { childTypes, ownRequests } from "../../core/workflow/protocol.ts";
import type { RunRecord } from "../../core/workflow/records.ts";
import { nameOfStep, type Run } from "../../core/workflow/run.ts";
import { withDerived } from "../../core/contract/own_parts.ts";

interface Simulated extends GridProgram {
  readonly simulation: Simulation;
}

const handlerGroups = ["on", "onAnswer", "onResult", "onTimer"] as const;

const markOf = (handler: string) => `handler.${handler}`;
const stepMark = (workflow: string, step: string) => `workflow.${workflow}.${step}`;

/** Counts the calls of the user's handlers, and the seeds that reach each step of a workflow. */
export class HandlerCoverage {
  /** The grid's definitions, with the user's handlers wrapped so that their calls are counted. */
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  /** Counts a mark in the current run. */
  #count: (mark: string) => void = () => {};
  readonly #handlers = new Set<string>();
  readonly #steps = new Map<string, readonly string[]>();
  readonly #reached = new Set<string>();

  constructor({ grid, definitions }: Simulated) {
    const used = new Set(Array.from(grid.agents.values(), ({ type }) => wholeType(type)));
    const all = new Map(definitions);
    for (const [type, definition] of definitions) {
      const isUsers = definition.requests ?? definition.queries ?? /\.[jt]s$/.test(type);
      // An executor embeds its agent's definition, and so does a replica, whose store applies the
      // executor's records. So `withParts` must rebuild both from the wrapped one.
      const role = roleOf(type);
      if (role === "executor" || role === "replica") all.delete(type);
      else if (used.has(type) && isUsers) all.set(type, this.#counted(definition));
    }
    this.definitions = withParts(all, grid);
  }

  /** Starts counting for a new run, with that run's `count`. */
  begin(count: (mark: string) => void): void {
    this.#count = count;
    this.#reached.clear();
  }

  /**
   * The lines of a summary that list the handlers, and the steps of each workflow, that no run has
   * reached.
   */
  unreached(isReached: (mark: string) => boolean): string[] {
    return [
      ...wrappedList(
        "Handlers never reached:",
        [...this.#handlers].filter((handler) => !isReached(markOf(handler))),
      ),
      ...[...this.#steps].flatMap(([type, steps]) => {
        const has = (step: string) => isReached(stepMark(type, step));
        return wrappedList(
          `Workflow ${type} never reached:`,
          steps.filter((step) => !has(step) && !(step === "return" && has("restart"))),
        );
      }),
    ];
  }

  #counted(definition: AgentDefinition): AgentDefinition {
    const { type, asks = {} } = definition;
    if (isWorkflow(definition)) {
      this.#steps.set(type, declaredSteps(definition));
      return reportingSteps(definition, (step) => {
        const mark = stepMark(type, step);
        if (!this.#reached.has(mark)) this.#count(mark);
        this.#reached.add(mark);
      });
    }
    // The answer to a plain question goes straight to the original `onAnswer`, whose wrapper would
    // not count the call.
    const countPlain = (state: object, answer: AnyMessage) => {
      const asked = nameOfOpenQuestion(definition, state, answeredNumberOf(answer) ?? NaN);
      if (asked) this.#count(markOf(`${type}.onAnswer.${asked}`));
    };
    const { onAnswered } = definition.derived ?? {};
    const derived = onAnswered && withDerived(definition, {
      onAnswered(state, answer, ctx) {
        countPlain(state, answer);
        return onAnswered(state, answer, ctx);
      },
    });
    const counted = handlerGroups.filter((group) => definition[group]).map((group) => {
      const handlers = Object.entries(definition[group] ?? {}).map(([name, handler]) => {
        if (group === "onTimer" && /^(ask|ovid)\./.test(name)) return [name, handler];
        const isAnswer = group === "on" && Object.values(asks).includes(name);
        if (!isAnswer) this.#handlers.add(`${type}.${group}.${name}`);
        const mark = markOf(`${type}.${group}.${name}`);
        return [name, (state: object, second: AnyMessage, ...rest: unknown[]) => {
          if (isAnswer) countPlain(state, second);
          else this.#count(mark);
          return Reflect.apply(handler, undefined, [state, second, ...rest]);
        }];
      });
      return [group, Object.fromEntries(handlers)];
    });
    return Object.freeze({ ...definition, ...derived, ...Object.fromEntries(counted) });
  }
}

/**
 * The steps that a workflow declares, and its return. These are counted instead of its handlers,
 * which are Ovid's own and would tell its author nothing.
 */
function declaredSteps(
  { activities = {}, requests = {}, asks = {}, routes = [], derived }: AgentDefinition,
): string[] {
  const questions = Object.keys(asks).filter((type) =>
    asks[type] !== childTypes.answer && !isListing(type)
  );
  // If the workflow also asks questions, its routes do not say which of them lead to child
  // workflows.
  const children = questions.length === 0 && childTypes.start in asks ? routes : [];
  const isSignal = (type: string) => requests[type] === "run" && !ownRequests.includes(type);
  return [
    ...Object.keys(activities).map((name) => `run ${name}`),
    ...Object.keys(requests).filter(isSignal).map((name) => `signal ${name}`),
    ...new Set([...questions, ...derived?.callTypes?.() ?? []].map((name) => `ask ${name}`)),
    ...children.map((name) => `child ${name}`),
    "return",
  ];
}

/**
 * Returns a copy of a workflow's definition that calls `reach` for each step in the records that it
 * applies, also in a replay.
 */
function reportingSteps(
  definition: AgentDefinition,
  reach: (step: string) => void,
): AgentDefinition {
  return Object.freeze({
    ...definition,
    apply(runs: unknown, change: unknown, attrs?: unknown) {
      definition.apply?.(runs, change, attrs);
      const [key, record] = change as [string, RunRecord?];
      const run = (runs as Map<string, Run>).get(key);
      if (run !== undefined && record !== undefined) reachedBy(record, run).forEach(reach);
    },
  });
}

/**
 * The names of the steps that a record reaches. A signal counts only once it is received. A restart
 * is reported too, since a run that restarts need never return.
 */
function reachedBy(record: RunRecord, { steps, since }: Run): string[] {
  if (record[0] === "ended") return [record[2].status === "done" ? "return" : record[2].status];
  if (record[0] === "began") return record[1] === since ? [] : ["restart"];
  const wait = record[0] === "done" ? steps[record[2]] : undefined;
  if (wait?.kind === "signal") return [nameOfStep(wait)];
  if (record[0] !== "stepped") return [];
  const taken = record[3].flatMap(([step, how]) => how === "done" ? steps[step] ?? [] : []);
  return [
    ...record[2].filter(({ kind, name }) => kind !== "signal" && name !== childTypes.cancel),
    ...taken,
  ].map(nameOfStep);
}

/**
 * For each request that should change a state, by `AGENT.TYPE`, the mark that counts its effects;
 * undefined unless the workload is generated.
 */
export function effectMarks(parts: Simulated): Map<string, string> | undefined {
  const { workload } = parts.simulation;
  if (typeof workload === "string" || workload.type !== "generated") return undefined;
  const agents = ownAgentsOf(parts.grid, parts.definitions);
  // A change to a state that is not durable leaves no trace.
  const changing = offersIn(workload, [parts])
    .filter(({ agent, isRead }) => !isRead && agents.get(agent)?.durable !== undefined);
  return new Map(changing.map(({ agent, type }) => [`${agent}.${type}`, effectMark(agent, type)]));
}

/** The types of requests that have had no effect in any run. */
export function idleRequests(parts: Simulated, isReached: (mark: string) => boolean): string[] {
  return [...effectMarks(parts) ?? []].flatMap(([name, mark]) => isReached(mark) ? [] : [name]);
}

/** The requests and queries that no client has sent, as `AGENT.TYPE`. */
export function unsentRequests(parts: Simulated, isReached: (mark: string) => boolean): string[] {
  const { workload } = parts.simulation;
  if (typeof workload === "string" || workload.type !== "generated") return [];
  return offersIn(workload, [parts])
    .flatMap(({ agent, type }) => isReached(sentMark(agent, type)) ? [] : `${agent}.${type}`);
}

/**
 * The last lines of a summary for a generated workload: what was not tested, and what to add next.
 */
export function adviceFor(
  parts: Simulated,
  settings: GeneratedSettings,
  isReached: (mark: string) => boolean,
  unreached: readonly string[] = [],
): string[] {
  const { invariants, model, activities = {} } = parts.simulation;
  const types = [...new Set(offersIn(settings, [parts]).map(({ type }) => type))];
  if (types.length === 0) {
    return [
      "Nothing was asked: no agent declares requests or queries for clients. The grid only ran under faults.",
      'Next: declare "requests" in an agent, or write a "workload" in the "simulation" of the grid.',
    ];
  }
  const waiting = types.filter((type) => isReached(waitingMark(type)));
  const [unplayed] =
    [...ownAgentsOf(parts.grid, parts.definitions)].find(([name, definition]) =>
      Object.keys(definition.activities ?? {}).length > 0 && !Object.hasOwn(activities, name)
    ) ?? [];
  const idle = idleRequests(parts, isReached);
  const steps = [
    unreached.length + idle.length > 0 &&
    '"scriptedClients", or `examples` in the schemas, if more seeds do not reach those',
    invariants.length === 0 && model === undefined &&
    '"invariants": ["./invariant.ts"], with defineInvariant: what must be true of your data',
    unplayed !== undefined &&
    `"activities": { "${unplayed}": "./stand_in.ts" }, with defineStandIn: results were random`,
  ].flatMap((step) => step ? `  ${step}` : []);
  return [
    "The requests were generated from the schemas.",
    ...wrappedList("Requests that never changed anything:", idle),
    ...unreached,
    ...waiting.length > 0 ? [`Still waiting at the end of a run: ${waiting.join(", ")}`] : [],
    ...steps.length > 0 ? ['Next, add to the "simulation" of the grid:', ...steps] : [],
  ];
}
