// Checks the shape of a definition, for `defineAgent` and for the loaders of plugins.

import { validateActivityOptions } from "./activity_options.ts";
import { validateAgentOptions } from "./agent_options.ts";
import { fieldsOf } from "../data/record.ts";
import type { AgentDefinition } from "../contract/definition.ts";
import { deviceNames } from "../contract/devices.ts";
import { isToken } from "../id.ts";
import type { Schema } from "../schema/schema.ts";
import { portMax } from "../contract/text.ts";
import { validateDefaults } from "../schema/updates/state_schema.ts";
import { validateStrict } from "./strict.ts";
import { validateUpgrade } from "./upgrade_steps.ts";
import { calledAgentsOf, declaredQuestions, validateCalls } from "./calls.ts";
import { validateNullRequests } from "./returned_answers.ts";
import { oneOf } from "../text/wording.ts";
import { validateRows } from "./rows.ts";
import { clientNameOfRows } from "../contract/rows.ts";
import { validateIndexOption } from "./index_options.ts";
import { validateVolatile } from "./volatile_requests.ts";

/** Whether `value` is a definition, as a plugin's default export should be. */
export function isAgentDefinition(value: unknown): value is AgentDefinition {
  if (typeof value !== "object" || value === null) return false;
  return validateDefinition(value as AgentDefinition) === undefined;
}

/** Describes what is wrong with a definition; undefined if it is valid. Plugins in JavaScript are not type-checked. */
export function validateDefinition(definition: AgentDefinition): string | undefined {
  const { type, version, doc, attrs, protocol, on } = definition;
  if (typeof type !== "string" || !isToken(type)) return "type is not a name without white space";
  const unknown = validateAgentOptions(definition);
  if (unknown !== undefined) return unknown;
  if (!Number.isInteger(version) || version < 1) return "version is not a whole number from 1";
  if (typeof doc !== "string") return "doc is not a string";
  if (!isSchema(attrs)) return "attrs is not a schema";
  if (typeof protocol !== "object" || protocol === null) {
    return "protocol is not an object of schemas";
  }
  for (const [name, schema] of Object.entries(protocol)) {
    if (!isToken(name)) {
      return `protocol names a message ${
        JSON.stringify(name)
      }, expected a name without white space`;
    }
    if (!isSchema(schema)) return `protocol.${name} is not a schema`;
  }
  if (![undefined, "drop", "keep"].includes(definition.unknownFields)) {
    return `unknownFields is ${
      JSON.stringify(definition.unknownFields)
    }, expected "drop" or "keep"`;
  }
  if (typeof definition.init !== "function") return "init is not a function";
  if (typeof (definition.prepare ?? definition.init) !== "function") {
    return "prepare is not a function";
  }
  if (typeof on !== "object" || on === null) return "on is not an object of handlers";
  for (const part of ["on", "onAnswer", "onResult"] as const) {
    for (const [name, handler] of Object.entries(definition[part] ?? {})) {
      if (typeof handler !== "function") return `${part}.${name} is not a function`;
    }
  }
  return validateTimers(definition) ?? validateDevices(definition) ??
    validateDurable(definition) ?? validateUpgrade(definition) ??
    validateCalls(definition, isSchema) ??
    validateNullRequests(definition) ?? validateQuestions(definition) ??
    validateVolatile(definition) ??
    validateActivities(definition) ?? validateEntities(definition) ??
    validateRows(definition, isSchema) ??
    validateIndexOption(definition, "sortable") ?? validateIndexOption(definition, "unique") ??
    findStray(definition) ?? validateStrict(definition);
}

function validateQuestions(definition: AgentDefinition): string | undefined {
  const { requests = {}, queries = {}, asks = {}, protocol, on } = definition;
  for (const [part, declared] of Object.entries({ asks, requests, queries })) {
    for (const [type, answer] of Object.entries(declared)) {
      const named = part === "requests" && answer === null ? [type] : [type, answer];
      const unknown = named.find((each) => !Object.hasOwn(protocol, each));
      if (unknown !== undefined) {
        return `${part} names ${unknown}, which is not a message in protocol`;
      }
      if (part === "asks") continue;
      if (!Object.hasOwn(on, type)) return `${part} names ${type}, which has no handler in on`;
      if (Object.values(asks).includes(type)) {
        return `${part} names ${type}, which is an answer in asks`;
      }
    }
  }
  const both = Object.keys(requests).find((type) => Object.hasOwn(queries, type));
  if (both !== undefined) return `${both} is in both requests and queries. Remove it from one`;
}

function validateActivities(
  { activities = {}, recover = true }: AgentDefinition,
): string | undefined {
  if (recover !== true) {
    return `recover is ${
      JSON.stringify(recover)
    }, but work always outlasts an outage. Remove it, and write attempts: 10 in each activity that should give up`;
  }
  for (const [name, declared] of Object.entries(activities)) {
    const { input, output } = fieldsOf(declared);
    if (!isToken(name)) return `activities names ${JSON.stringify(name)}, expected no white space`;
    if (!isSchema(input) || !isSchema(output)) {
      return `activities.${name} needs the schemas input and output`;
    }
    const problem = validateActivityOptions(declared, `activities.${name}`);
    if (problem !== undefined) return problem;
  }
}

/** The options that need a state of the whole agent. An agent with `keyedBy` has only its entities. */
const wholeParts = ["start", "prepare", "onStop", "status", "devices", "replica"] as const;

function validateEntities(definition: AgentDefinition): string | undefined {
  const { keyedBy, durable } = definition;
  for (const part of ["index", "search", "timeline", "verify"] as const) {
    if (definition[part] === undefined) continue;
    if (typeof definition[part] !== "function") return `${part} is not a function`;
    if (keyedBy === undefined) return `${part} needs keyedBy`;
  }
  if (keyedBy === undefined) return undefined;
  if (typeof keyedBy !== "string" || !isToken(keyedBy)) return "keyedBy is not the name of a field";
  if (durable === undefined) {
    return "keyedBy needs durable, the schema of an entity's state. For entities without fields, write durable: z.object({})";
  }
  const whole = wholeParts.find((part) => definition[part] !== undefined);
  if (whole !== undefined) {
    return `${whole} cannot be used with keyedBy, since it belongs to no key`;
  }
}

function validateTimers(
  { timers = [], onTimer = {}, requiredAlarms = {} }: AgentDefinition,
): string | undefined {
  for (const timer of timers) {
    if (!isToken(timer)) {
      return `timers names ${JSON.stringify(timer)}, expected a name without white space`;
    }
    if (typeof onTimer[timer] !== "function") return `timer ${timer} has no handler in onTimer`;
  }
  for (const [name, reason] of Object.entries(requiredAlarms)) {
    if (!timers.includes(name)) {
      return `requiredAlarms names ${name}, which is not declared in timers`;
    }
    if (typeof reason !== "string") return `requiredAlarms.${name} is not a string`;
  }
}

function validateDevices({ devices = [], ports = {} }: AgentDefinition): string | undefined {
  for (const device of devices) {
    if (!deviceNames.includes(device)) {
      return `there is no device ${device}, expected one of ${deviceNames.join(", ")}`;
    }
  }
  for (const port of Object.keys(ports)) {
    const number = Number(port);
    if (!Number.isInteger(number) || number < 0 || number > portMax) {
      return `port ${port} is not a whole number from 0 to ${portMax}`;
    }
  }
}

/** Describes a handler for something that is not declared, or a name in `fromClients` without a handler. */
function findStray(definition: AgentDefinition): string | undefined {
  const { protocol, on, fromClients, asks = {}, calls, timers = [], devices = [] } = definition;
  const { onAnswer, onTimeout, onFailure, onTimer, onDevice, onResult, activities = {} } =
    definition;
  const questions = declaredQuestions({ asks, calls: calledAgentsOf(calls ?? {}) }).map((
    { name },
  ) => name);
  const question = calls === undefined
    ? "a question that is not declared in calls or asks"
    : `no question of calls or asks, expected ${oneOf(questions)}`;
  const parts: readonly [string, object | undefined, readonly string[], string][] = [
    ["on", on, Object.keys(protocol), "a message that is not in protocol"],
    ["onAnswer", onAnswer, questions, question],
    ["onTimeout", onTimeout, questions, question],
    ["onFailure", onFailure, questions, question],
    [
      "onResult",
      onResult,
      Object.keys(activities),
      "an activity that is not declared in activities",
    ],
    ["onTimer", onTimer, timers, "a timer that is not declared in timers"],
    ["onDevice", onDevice, devices, "a device that is not declared in devices"],
  ];
  for (const [part, handlers = {}, declared, what] of parts) {
    const stray = Object.keys(handlers).find((name) => !declared.includes(name));
    if (stray !== undefined) return `${part}.${stray} handles ${what}`;
  }
  const collections = Object.keys(definition.rows ?? {}).map(clientNameOfRows);
  const unheard = fromClients?.find((name) =>
    !Object.hasOwn(on, name) && !collections.includes(name)
  );
  if (unheard?.startsWith(clientNameOfRows(""))) {
    return `fromClients names ${unheard}, which is no collection in rows`;
  }
  if (unheard !== undefined && collections.includes(clientNameOfRows(unheard))) {
    return `fromClients names ${unheard}, which is a collection. Write ${
      clientNameOfRows(unheard)
    }`;
  }
  if (unheard !== undefined) return `fromClients names ${unheard}, which has no handler`;
}

function validateDurable({ durable, apply, record }: AgentDefinition): string | undefined {
  const given = [durable, apply, record].filter((part) => part !== undefined).length;
  if (isSchema(durable)) {
    if (given === 2) return "apply and record go together. Define both, or neither";
    const problem = validateDefaults(durable);
    if (problem !== undefined) return problem;
  } else if (durable !== undefined && typeof durable !== "function") {
    return "durable is neither a schema nor a function";
  } else if (given !== 0 && given !== 3) {
    return "durable, apply and record go together. Define all three, or none";
  }
  if (record !== undefined && !isSchema(record)) return "record is not a schema";
}

export function isSchema(value: unknown): value is Schema<unknown> {
  return typeof fieldsOf(fieldsOf(value)["~standard"]).validate === "function";
}
