// Checks the "simulation" of a grid file against its schema, and against the agents of the grid.
// The modules that it names are checked when they are loaded.

import { withAdvice } from "../../core/config/field.ts";
import { failureType } from "../../core/messages/failure.ts";
import { fieldsOf, ownValue } from "../../core/data/record.ts";
import { agentId, type BoxId } from "../../core/id.ts";
import { type Members, membersIn } from "../../core/config/counted.ts";
import type { Draft } from "../../core/config/draft.ts";
import { readBy } from "../../core/config/issues.ts";
import {
  type Problem,
  type ProblemReporter,
  Problems,
  type Source,
} from "../../core/config/problem.ts";
import { type AgentShape, fieldNamesOf, type LookUp } from "../../core/config/shape.ts";
import {
  drawnHoles,
  type GeneratedSettings,
  holesIn,
  idFieldOf,
  type MailSettings,
  modelNames,
  type Simulation,
  simulationSchema,
  type TerminalSettings,
} from "../../core/config/simulation.ts";
import { oneOf, type Path, perhaps, quote } from "../../core/text/wording.ts";
import { namesOf, offeredBy } from "../workload/generated/offers.ts";
import { requestsOf } from "../workload/operations.ts";
import { answersOf } from "../workload/template.ts";
import { isList } from "../world/plain_grid.ts";
import { agentsNamed, withMembersNamed } from "./members.ts";
import { withPlacedBoxes } from "./network.ts";

const root = "simulation";

/** The result of {@linkcode checkSimulation}. */
export interface CheckedSimulation {
  /**
   * The grid's "simulation"; undefined if it is missing, or does not match the schema. It names
   * only agents, and no entry with a "count". The regions of its network list their boxes.
   */
  readonly simulation: Simulation | undefined;
  /** All mistakes, in the order of the file. */
  readonly problems: Problem[];
}

/** Checks the "simulation" of a draft that has one. */
export function checkSimulation(draft: Draft, source: Source, lookUp: LookUp): CheckedSimulation {
  const problems = new Problems(source.file);
  if (draft.simulation === undefined) return { simulation: undefined, problems: [] };
  const report: ProblemReporter = (path, finding, part) =>
    problems.add(source.locate([root, ...path], part), finding);
  const members = membersIn(draft.agents);
  const checking = { draft, lookUp, report, members };
  const read = readBy(simulationSchema, draft.simulation, "a simulation", [], report);
  if (read === undefined) return { simulation: undefined, problems: problems.list() };
  const written = withDeclaredAnswers(read, checking);
  checkScripted(written, checking);
  checkWorkload(written, checking);
  checkFaults(written.faults, checking);
  checkActivities(written, checking);
  const simulation = withPlacedBoxes(withMembersNamed(written, members), draft, report);
  return { simulation, problems: problems.list() };
}

interface Checking {
  readonly draft: Draft;
  readonly lookUp: LookUp;
  readonly members: Members;
  /** Reports a problem. Its path is relative to the key "simulation". */
  readonly report: ProblemReporter;
}

function checkWorkload(simulation: Simulation, checking: Checking): void {
  const { workload } = simulation;
  if (typeof workload === "string") return;
  if (workload.type === "generated") return checkGenerated(simulation, workload, checking);
  if (workload.type === "terminal") checkTerminals(workload, checking);
  else {
    checkMail(workload, checking);
    checkAnswers(workload, checking);
    const sent = workload.messages.map(({ message }) => message.type);
    checkTypes("mayWait", workload.mayWait, sent, checking);
  }
  checkTemplates(simulation, workload, checking);
}

/**
 * The shape of an agent's type; undefined if the agent does not exist, or its type already has an
 * error.
 */
export function shapeOf(id: string, { draft, lookUp }: Pick<Checking, "draft" | "lookUp">) {
  const { type } = draft.agents.get(agentId(id)) ?? {};
  const shape = type === undefined ? undefined : lookUp(type);
  return shape === undefined || "error" in shape ? undefined : shape;
}

/**
 * Returns the shape of the agents that `id` names. Reports a problem at `path` if it names none.
 */
function checkAgent(id: string, path: Path, checking: Checking): AgentShape | undefined {
  const { draft, members } = checking;
  const [first = id] = agentsNamed(id, members);
  if (draft.agents.has(agentId(first))) return shapeOf(first, checking);
  const ids = [...members.keys(), ...draft.agents.keys()];
  checking.report(path, { found: `is ${quote(id)}`, wanted: oneOf(ids), hint: perhaps(id, ids) });
}

/**
 * Fills in the missing `answers` of a workload's messages, from the requests and queries that the
 * agent declares.
 */
function withDeclaredAnswers(simulation: Simulation, checking: Checking): Simulation {
  const { workload } = simulation;
  if (typeof workload === "string" || workload.type !== "mail") return simulation;
  const written = fieldsOf(fieldsOf(fieldsOf(checking.draft.simulation).workload).messages);
  const shape = shapeOf(agentsNamed(workload.to, checking.members)[0] ?? "", checking);
  const declared = new Map(Object.entries({ ...shape?.requests, ...shape?.queries }));
  const messages = workload.messages.map((each, index) => {
    if (fieldsOf(written[index]).answers !== undefined) return each;
    const answer = declared.get(each.message.type);
    if (answer !== undefined) return { ...each, answers: [answer] };
    checking.report(["workload", "messages", index], {
      found: 'has no "answers"',
      wanted: `the types that answer it, since its agent declares no request ${each.message.type}`,
    });
    return each;
  });
  return { ...simulation, workload: { ...workload, messages } };
}

function checkScripted({ workload, scriptedClients = [] }: Simulation, { report }: Checking): void {
  const isGenerated = typeof workload !== "string" && workload.type === "generated";
  if (scriptedClients.length > 0 && !isGenerated) {
    const own = typeof workload === "string" ? quote(workload) : workload.type;
    report(["scriptedClients"], {
      found: `cannot run beside the workload ${own}`,
      wanted: "",
      hint: 'Remove "workload", or give it the type generated',
    });
  } else if (scriptedClients.length === 0 && isGenerated && workload.clients[0] === 0) {
    const wanted = 'at least 1, since there are no "scriptedClients"';
    report(["workload", "clients", 0], { found: "is 0", wanted });
  }
}

function checkGenerated(
  { model, scriptedClients = [], activities }: Simulation,
  { to, except, mayThrow, mayWait }: GeneratedSettings,
  checking: Checking,
): void {
  if (modelNames.some((name) => name === model)) {
    const found = `is ${quote(model ?? "")}, which knows no generated requests`;
    checking.report(["model"], { found, wanted: 'a module, or a "workload" with operations' });
  }
  const everyone = [...checking.draft.agents.keys()];
  const asked = [to ?? everyone].flat();
  const offered = asked.map((id) => {
    const shape = checkAgent(id, ["workload", "to"], checking);
    // A plugin that was not loaded may offer anything.
    const types = shape?.on && offeredBy(shape);
    if (to !== undefined && types?.length === 0) {
      const wanted = "an agent that declares requests or queries for clients";
      checking.report(["workload", "to"], { found: `has ${quote(id)}`, wanted });
    }
    return types;
  });
  if (except !== undefined && !offered.includes(undefined)) {
    const { draft, members } = checking;
    const names = asked.flatMap((name, at) =>
      agentsNamed(name, members).flatMap((id) => {
        const { memberOf = id } = draft.agents.get(agentId(id)) ?? {};
        return offered[at]?.map((type) => [...namesOf(id, type), ...namesOf(memberOf, type)]) ?? [];
      })
    );
    checkTypes("except", except, [...new Set(names.flat())], checking);
    const isLeftOut = (own: string[]) => own.some((name) => except.includes(name));
    if (names.length > 0 && names.every(isLeftOut) && scriptedClients.length === 0) {
      const finding = withAdvice(
        "has every request and query",
        "Leave at least one for clients to send",
      );
      checking.report(["workload", "except"], finding);
    }
  }
  // Scripted clients and stand-ins may ask any agent.
  for (const id of to !== undefined && (scriptedClients.length > 0 || activities) ? everyone : []) {
    const shape = shapeOf(id, checking);
    offered.push(shape?.on && offeredBy(shape));
  }
  if (offered.includes(undefined)) return;
  const types = offered.flatMap((each) => each ?? []);
  checkTypes("mayThrow", mayThrow, types, checking);
  checkTypes("mayWait", mayWait, types, checking);
}

function checkTypes(
  key: string,
  named: readonly string[] | undefined,
  sent: readonly string[],
  { report }: Checking,
): void {
  for (const [index, type] of named?.entries() ?? []) {
    if (sent.includes(type)) continue;
    report(["workload", key, index], {
      found: `is ${quote(type)}, which no client sends`,
      wanted: sent.length === 0 ? "a declared request" : oneOf([...new Set(sent)]),
      hint: perhaps(type, sent),
    });
  }
}

function checkActivities({ activities = {} }: Simulation, checking: Checking): void {
  const has = (shape: AgentShape) => Object.keys(shape.activities ?? {}).length > 0;
  for (const id of Object.keys(activities)) {
    const shape = checkAgent(id, ["activities", id], checking);
    if (shape === undefined || has(shape)) continue;
    const found = `is for ${quote(id)}, whose type ${shape.type} has no activities`;
    checking.report(["activities", id], { found, wanted: "an agent that declares some" });
  }
}

function checkTerminals({ agents }: TerminalSettings, checking: Checking): void {
  for (const [index, id] of agents.entries()) {
    const path = ["workload", "agents", index];
    const shape = checkAgent(id, path, checking);
    if (shape === undefined || shape.devices?.includes("terminal")) continue;
    const found = `is ${quote(id)}, whose type ${shape.type} has no terminal`;
    checking.report(path, { found, wanted: 'an agent with devices: ["terminal"]' });
  }
}

function checkMail({ to, messages }: MailSettings, checking: Checking): void {
  for (const [at, id] of [to].flat().entries()) {
    const path = typeof to === "string" ? ["workload", "to"] : ["workload", "to", at];
    const shape = checkAgent(id, path, checking);
    if (shape?.on === undefined) continue;
    const taken = Object.keys(shape.on);
    for (const [index, { message: { type } }] of messages.entries()) {
      if (taken.includes(type)) continue;
      const found = `is ${quote(type)}, which ${shape.type} does not take`;
      const problem = { found, wanted: oneOf(taken), hint: perhaps(type, taken) };
      checking.report(["workload", "messages", index, "message", "type"], problem);
    }
  }
}

/**
 * Checks the expected answers against the messages of the grid's agents. Any agent may answer,
 * since a request may be forwarded. So if any type is unknown, nothing is checked.
 */
function checkAnswers({ messages }: MailSettings, { draft, lookUp, report }: Checking): void {
  const protocols = [...draft.agents.keys()].map((id) => shapeOf(id, { draft, lookUp })?.protocol);
  if (!protocols.every((each) => each !== undefined)) return;
  const types = [...new Set(protocols.flatMap(Object.keys))];
  for (const [index, { message, answers }] of messages.entries()) {
    const idField = idFieldOf(message);
    const part = isList(answers) ? "value" : "key";
    for (const [type, result] of answersOf(answers)) {
      if (type === failureType) continue;
      const step = isList(answers) ? answers.indexOf(type) : type;
      const path = ["workload", "messages", index, "answers", step];
      const schemas = protocols.flatMap((each) => ownValue(each, type) ?? []);
      if (schemas.length === 0) {
        const found = `is ${quote(type)}, which no agent sends`;
        report(path, { found, wanted: oneOf(types), hint: perhaps(type, types) }, part);
        continue;
      }
      const known = schemas.map(fieldNamesOf);
      const fields = [...new Set(known.flatMap((each) => each ?? []))]
        .filter((field) => field !== "type");
      if (known.includes(undefined)) continue;
      if (idField !== undefined && !fields.includes(idField)) {
        const found = `is ${quote(type)}, which has no ${idField}`;
        const wanted = `a message with the ${idField} of its request, {id}`;
        report(path, { found, wanted }, part);
      }
      for (const hole of holesIn(result)) {
        const field = /^reply\.(.+)$/.exec(hole)?.[1];
        if (field === undefined || field === "type" || fields.includes(field)) continue;
        report(path, {
          found: `has {${hole}}, and ${type} has no ${field}`,
          wanted: fields.length === 0
            ? "no {reply.FIELD}"
            : oneOf(fields.map((each) => `{reply.${each}}`)),
          hint: perhaps(field, fields),
        });
      }
    }
  }
}

function checkTemplates(
  { model }: Simulation,
  workload: TerminalSettings | MailSettings,
  checking: Checking,
): void {
  const isTerminal = workload.type === "terminal";
  const drawn = [...Object.keys(drawnHoles), ...isTerminal ? [] : ["id"]];
  const found = isTerminal ? ["text", "number"] : ["reply."];
  for (const { path, template, operation, answers = [], judged = true } of requestsOf(workload)) {
    checkHoles(template, [...path, isTerminal ? "line" : "message"], drawn, checking);
    checkHoles(operation, [...path, "operation"], drawn, checking);
    const named: readonly string[] = isList(answers) ? answers : Object.keys(answers);
    const results: readonly unknown[] = isList(answers) ? [] : Object.values(answers);
    if (isTerminal) checkHoles(named, [...path, "answers"], [...drawn, ...found], checking);
    checkHoles(results, [...path, "answers"], [...drawn, ...found], checking);
    if (!judged && (operation !== undefined || !isList(answers))) {
      const advice = 'Remove "operation" and the results in "answers", which only a model reads';
      checking.report([...path, "judged"], withAdvice("is false", advice));
    }
    if (!judged || !modelNames.some((name) => name === model)) continue;
    if (operation !== undefined && !isList(answers)) continue;
    checking.report(path, {
      found: operation === undefined ? 'has no "operation"' : "has no results for its answers",
      wanted: `what the model ${model} takes and gives, such as ${modelExamples(model)}`,
      ...isTerminal ? {} : { hint: 'If the model does not know this request, add "judged": false' },
    });
  }
}

function modelExamples(model: string | undefined): string {
  return model === "kv"
    ? '"operation": { "kind": "get", "key": "{key}" } with a result { "kind": "value", "value": ... }'
    : '"operation": { "kind": "add", "amount": 1 } with a result { "kind": "total", "total": ... }';
}

function checkHoles(
  template: unknown,
  path: Path,
  known: readonly string[],
  { report }: Checking,
): void {
  for (const hole of holesIn(template)) {
    if (known.includes(hole) || (known.includes("reply.") && hole.startsWith("reply."))) continue;
    report(path, {
      found: `has {${hole}}`,
      wanted: oneOf(known.map((each) => each === "reply." ? "{reply.FIELD}" : `{${each}}`)),
      hint: perhaps(hole, known),
    });
  }
}

function checkFaults(
  { victims = [], disks, quorum }: Simulation["faults"],
  checking: Checking,
): void {
  for (const [index, id] of victims.entries()) {
    checkAgent(id, ["faults", "victims", index], checking);
  }
  for (const [key, group] of Object.entries({ disks, quorum })) {
    if (group === undefined) continue;
    for (const [index, id] of group.agents.entries()) {
      checkAgent(id, ["faults", key, "agents", index], checking);
    }
    const field = "size" in group ? "size" : "max";
    const most = "size" in group ? group.size : group.max;
    const boxes = boxesOf(agentsNamed(group.agents, checking.members), checking.draft);
    if (boxes.size === 0 || most <= boxes.size) continue;
    checking.report(["faults", key, field], {
      found: `is ${most}`,
      wanted: `at most ${boxes.size}, the number of boxes that its agents live in`,
    });
  }
}

function boxesOf(agents: readonly string[], draft: Draft): Set<BoxId | undefined> {
  const entries = agents.map((id) => draft.agents.get(agentId(id)));
  return new Set(entries.flatMap((entry) => entry?.boxes ?? entry?.box));
}
