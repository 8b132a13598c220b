// Reads one agent of a grid file: its type, box, attrs and routes.

import type { Json } from "../data/data.ts";
import type { Target } from "../grid/grid.ts";
import {
  type AgentId,
  agentId,
  type BoxId,
  idLengthMax,
  isToken,
  type VirtualId,
  virtualId,
} from "../id.ts";
import { type Timing, timingRanges } from "../grid/timing.ts";
import { portMax } from "../contract/text.ts";
import { readBox } from "./address.ts";
import type { DraftEntry } from "./draft.ts";
import { agentKeys, consensusNames, gridLimits, severalKeys } from "./form.ts";
import {
  type JsonMember,
  type JsonNode,
  type JsonObject,
  type JsonScalar,
  toJson,
} from "./json.ts";
import type { Finding, Reading } from "./problem.ts";
import { readShard } from "./read_shard.ts";
import { oneOf, type Path, perhaps, quote, show } from "./wording.ts";
import { compatibilities } from "../contract/compatibility.ts";

/** Reads the agent that `member` holds; undefined if its id is not valid. */
export function readAgent(member: JsonMember, reading: Reading): DraftEntry | undefined {
  const path = [...reading.agentsPath, member.key];
  if (!reportToken(path, member, reading)) return undefined;
  const id = agentId(member.key);
  if (member.value.kind === "object") return { id, ...readFields(path, member.value, reading) };
  refuse(path, member.value, `an object with ${agentKeys.join(", ")}`, reading);
  return { id, type: undefined, box: undefined, attrs: undefined, routes: new Map() };
}

/** Reads the value of each key; undefined for a value with an error, which it reports. */
const readers: {
  readonly [K in typeof agentKeys[number]]: (
    path: Path,
    node: JsonNode,
    reading: Reading,
    agent: JsonObject,
  ) => DraftEntry[K] | undefined;
} = {
  type: (path, node, reading) => readText(path, node, "the name of an agent type", reading),
  box: readAddress,
  boxes: readBoxes,
  founders: readFounders,
  consensus: (path, node, reading) =>
    consensusNames.find((name) => node.kind === "scalar" && node.value === name) ??
      refuse(path, node, oneOf(consensusNames), reading),
  shard: readSharding,
  electionTimeoutMs: timeReader("electionTimeoutMs"),
  leaseMs: timeReader("leaseMs"),
  attrs: readAttrs,
  routes: readRoutes,
  activities: (path, node, reading) => readText(path, node, "the path of a module", reading),
  activitiesInBox: readSwitch,
  sandbox: readSwitch,
  compatibility: (path, node, reading) =>
    compatibilities.find((name) => node.kind === "scalar" && node.value === name) ??
      refuse(path, node, compatibilities.map(quote).join(" or "), reading),
  handlerMs: (path, node, reading) => {
    const { handlerMsMin: least, handlerMsMax: most } = gridLimits;
    return isInteger(node, least, most)
      ? node.value
      : refuse(path, node, `a whole number of milliseconds, ${least} to ${most}`, reading);
  },
  cacheMb: (path, node, reading) =>
    isInteger(node, 0, gridLimits.cacheMbMax)
      ? node.value
      : refuse(path, node, `a whole number of megabytes, 0 to ${gridLimits.cacheMbMax}`, reading),
};

function readFields(path: Path, agent: JsonObject, reading: Reading): Omit<DraftEntry, "id"> {
  const read: Partial<DraftEntry> = {};
  for (const { key, offset, value } of agent.members) {
    const known = agentKeys.find((each) => each === key);
    if (known === undefined) reading.error([...path, key], offset, unknownKey(key, agentKeys));
    else Object.assign(read, { [known]: readers[known]([...path, key], value, reading, agent) });
  }
  const hasBoxes = agent.byKey.has("boxes");
  const required = { type: "the name of an agent type", box: "the address of a box" };
  for (const [key, what] of Object.entries(required)) {
    if (agent.byKey.has(key) || (key === "box" && hasBoxes)) continue;
    reading.error(path, agent.offset, { found: `has no "${key}"`, wanted: what });
  }
  for (const key of hasBoxes ? [] : severalKeys) {
    const member = agent.byKey.get(key);
    if (member === undefined) continue;
    const problem = { found: 'stands without "boxes"', wanted: 'both, or "box" alone' };
    reading.error([...path, key], member.offset, problem);
  }
  const { box, boxes } = read;
  return {
    type: undefined,
    box,
    attrs: {},
    routes: new Map(),
    ...read,
    ...boxes === undefined ? {} : { box: boxes[0] },
    // An agent that has moved to several boxes takes along its data from the one.
    ...boxes === undefined || box === undefined ? {} : { former: box },
  };
}

/** Reports a value that is not what was expected. */
export function refuse(path: Path, node: JsonNode, wanted: string, reading: Reading): undefined {
  reading.error(path, node.offset, { found: `is ${showNode(node)}`, wanted });
}

/** Reports invalid addresses, and returns the valid ones. */
function readBoxes(path: Path, node: JsonNode, reading: Reading): BoxId[] {
  const items = node.kind === "array" ? node.items : [];
  const { boxesMax } = gridLimits;
  if (items.length === 0 || items.length > boxesMax) {
    const found = items.length === 0 ? `is ${showNode(node)}` : `has ${items.length} boxes`;
    const wanted = `an array of the addresses of 1 to ${boxesMax} boxes`;
    reading.error(path, node.offset, { found, wanted });
    return [];
  }
  const boxes = new Set<BoxId>();
  for (const [index, item] of items.entries()) {
    const box = readAddress([...path, index], item, reading);
    if (box === undefined) continue;
    if (boxes.has(box)) {
      const problem = { found: `is ${quote(box)} again`, wanted: "each box once" };
      reading.error([...path, index], item.offset, problem);
    }
    boxes.add(box);
  }
  return [...boxes];
}

function readFounders(
  path: Path,
  node: JsonNode,
  reading: Reading,
  agent: JsonObject,
): number | undefined {
  const boxes = agent.byKey.get("boxes")?.value;
  const max = boxes?.kind === "array" ? boxes.items.length : gridLimits.boxesMax;
  return isInteger(node, 1, max)
    ? node.value
    : refuse(path, node, `the number of boxes that it began with, 1 to ${max}`, reading);
}

function timeReader(key: keyof Timing) {
  const { minimum, maximum } = timingRanges[key];
  return (path: Path, node: JsonNode, reading: Reading): number | undefined =>
    isInteger(node, minimum, maximum)
      ? node.value
      : refuse(path, node, `a whole number of milliseconds, ${minimum} to ${maximum}`, reading);
}

function readSharding(
  path: Path,
  node: JsonNode,
  reading: Reading,
  agent: JsonObject,
): DraftEntry["shard"] {
  const wanted =
    `{ "by": FIELD, "into": NUMBER } with a field of all messages and 1 to ${gridLimits.shardsMax}, and perhaps "copies"`;
  return readShard(path, node, reading, agent) ?? refuse(path, node, wanted, reading);
}

// An invalid value counts as true: the user meant to turn the sandbox on.
function readSwitch(path: Path, node: JsonNode, reading: Reading): boolean {
  if (node.kind === "scalar" && typeof node.value === "boolean") return node.value;
  refuse(path, node, "true or false", reading);
  return true;
}

function readAddress(path: Path, node: JsonNode, reading: Reading): BoxId | undefined {
  const text = readText(path, node, "the address of a box", reading);
  if (text === undefined) return undefined;
  const { box, wanted } = readBox(text);
  if (box === undefined) reading.error(path, node.offset, { found: `is ${quote(text)}`, wanted });
  return box;
}

function readAttrs(path: Path, node: JsonNode, reading: Reading): DraftEntry["attrs"] {
  if (node.kind !== "object") return refuse(path, node, "an object", reading);
  const attrs: { [name: string]: Json } = {};
  // __proto__ has been reported already, and assigning it would not make a property.
  for (const { key, value } of node.members) if (key !== "__proto__") attrs[key] = toJson(value);
  return attrs;
}

function readRoutes(path: Path, node: JsonNode, reading: Reading): DraftEntry["routes"] {
  const routes = new Map<VirtualId, readonly Target[]>();
  if (node.kind !== "object") refuse(path, node, "an object", reading);
  for (const member of node.kind === "object" ? node.members : []) {
    const memberPath = [...path, member.key];
    const isId = reportToken(memberPath, member, reading);
    const targets = readTargets(memberPath, member.value, reading);
    if (!isId) continue;
    // A duplicate destination has been reported already; the agents of both are still checked.
    const virtual = virtualId(member.key);
    routes.set(virtual, [...routes.get(virtual) ?? [], ...targets]);
  }
  return routes;
}

/** Reads a list of agents, or an object of agents and the ports at which text reaches them. */
function readTargets(path: Path, node: JsonNode, reading: Reading): Target[] {
  const targets = new Map<AgentId, Target>();
  if (node.kind === "scalar") {
    refuse(
      path,
      node,
      'a list of agents such as ["ann"], or an object of agents and their ports',
      reading,
    );
  } else if (node.kind === "object") {
    for (const member of node.members) {
      const memberPath = [...path, member.key];
      const isId = reportToken(memberPath, member, reading);
      // Keeps a target with a wrong port, so that its agent is checked as well.
      const port = isInteger(member.value, 0, portMax)
        ? member.value.value
        : refuse(memberPath, member.value, `a port from 0 to ${portMax}, a whole number`, reading);
      if (isId) targets.set(agentId(member.key), { agent: agentId(member.key), port: port ?? 0 });
    }
  } else {
    for (const [index, item] of node.items.entries()) {
      const name = item.kind === "scalar" ? item.value : undefined;
      if (typeof name !== "string" || !isToken(name)) {
        refuse([...path, index], item, "the id of an agent in quotes", reading);
      } else if (targets.has(agentId(name))) {
        const problem = { found: `is ${quote(name)} again`, wanted: "each agent once" };
        reading.error([...path, index], item.offset, problem);
      } else targets.set(agentId(name), { agent: agentId(name), port: 0 });
    }
  }
  return [...targets.values()];
}

function isInteger(
  node: JsonNode,
  min: number,
  max: number,
): node is JsonScalar & { readonly value: number } {
  if (node.kind !== "scalar" || typeof node.value !== "number") return false;
  return Number.isInteger(node.value) && node.value >= min && node.value <= max;
}

/** Whether the key of `member` is a valid name of an agent or a destination. Reports an error if not. */
export function reportToken(path: Path, member: JsonMember, reading: Reading): boolean {
  if (isToken(member.key)) return true;
  const wanted = `1 to ${idLengthMax} characters without white space`;
  reading.error(path, member.offset, { found: "is not a name", wanted });
  return false;
}

/** A string that is not empty, not too long, and has no control characters. Reports an error otherwise. */
export function readText(
  path: Path,
  node: JsonNode,
  what: string,
  reading: Reading,
): string | undefined {
  const text = node.kind === "scalar" ? node.value : undefined;
  if (
    typeof text === "string" && /^\P{Cc}+$/u.test(text) && text.length <= gridLimits.nameLengthMax
  ) {
    return text;
  }
  return refuse(path, node, what, reading);
}

/** The problem of a key that is not in `known`. */
export function unknownKey(key: string, known: readonly string[]): Finding {
  return { found: "is not a known key", wanted: oneOf(known), hint: perhaps(key, known) };
}

/** A node as an error shows it. */
export function showNode(node: JsonNode): string {
  return node.kind === "scalar"
    ? show(node.value)
    : node.kind === "array"
    ? "an array"
    : "an object";
}
