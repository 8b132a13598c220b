// Parses a grid file, in GoOvid's form or in the longer one, and makes all checks that need only the file. Checks that
// need the definitions of agents are in check.ts.

import type { Json } from "../data/data.ts";
import type { Grid, GridLinks, GridSecurity } from "../grid/grid.ts";
import type { AgentId } from "../id.ts";
import { natsServers } from "../grid/nats_servers.ts";
import type { Draft, DraftEntry } from "./draft.ts";
import { addComposites, gridOf, ownerOf } from "./expand.ts";
import { gridKeys, gridLimits, natsPattern, securityKeys } from "./form.ts";
import {
  type JsonMember,
  type JsonNode,
  type JsonObject,
  type JsonScalar,
  readJson,
  toJson,
} from "./json.ts";
import {
  type Collector,
  collectProblems,
  type PlaceOf,
  placesOf,
  type Problem,
  type Reading,
  type Source,
  sourceOf,
} from "./problem.ts";
import { readAgent, readText, refuse, reportToken, showNode, unknownKey } from "./read_agent.ts";
import { builtInComposites, type Services } from "./composite.ts";
import { count, type Path, perhaps, quote, show } from "./wording.ts";

/** How many targets an error shows. */
const shownTargetsMax = 10;

/** The result of {@linkcode parseGrid}. */
export interface ParsedGrid {
  /** Undefined if there is any error. */
  readonly grid: Grid | undefined;
  /** The grid as far as it could be read. */
  readonly draft: Draft;
  /** In the order of the file. */
  readonly problems: Problem[];
  /** The text of the file, to find the places of further problems. */
  readonly source: Source;
}

/** The options of {@linkcode parseGrid}. */
export interface ParseOptions {
  /** The file's name in problems, such as the user typed it; else the file itself. */
  readonly shownAs?: string;
  /** The types of entries that stand for several agents; default: those that come with Ovid. */
  readonly services?: Services | undefined;
}

/**
 * Parses the text of a grid file. Never throws: `problems` lists every error. Give `draft` and `source` to {@linkcode
 * checkGrid} even if there are errors, so that the user sees all of them at once.
 *
 * @example
 * ```ts
 * import { describeProblem, parseGrid } from "ovid/grid";
 *
 * const text = `{ "1": { "type": "dummy", "box": "127.0.0.1:05000" } }`;
 * const { grid, problems } = parseGrid(text, "grid.json");
 * if (grid === undefined) throw new SyntaxError(problems.map(describeProblem).join("\n"));
 * console.log(grid.boxes); // [ "127.0.0.1:5000" ]
 * ```
 */
export function parseGrid(text: string, file: string, options: ParseOptions = {}): ParsedGrid {
  const shownAs = options.shownAs ?? file;
  const problems = collectProblems(shownAs);
  // Skips a byte order mark.
  const body = text.startsWith("\uFEFF") ? text.slice(1) : text;
  const placeOf = placesOf(body, shownAs);
  const root = readRoot(body, placeOf, problems);
  const form = root === undefined ? emptyForm : formOf(root);
  const source = sourceOf(shownAs, form.agentsPath, root, placeOf);
  const reading: Reading = {
    agentsPath: form.agentsPath,
    error: (path, offset, problem) => problems.add(placeOf(path, offset), problem),
  };
  if (root !== undefined) {
    reportKeys(root, reading, placeOf);
    reportNumber(root, form, reading);
  }
  const others = readOthers(form, reading);
  const { services = builtInComposites } = options;
  const agents = addComposites(
    readAgents(form, services, reading),
    services,
    ({ id, type }, why) => {
      const found = `cannot become the agents of ${type}`;
      problems.add(source.locate([...form.agentsPath, id], "key"), {
        found,
        wanted: "",
        hint: why,
      });
    },
  );
  const draft = { agents, services, ...others };
  const grid = problems.failed ? undefined : gridOf(draft, file);
  return { grid, draft, problems: problems.list(), source };
}

/** The top-level object of the text. */
function readRoot(text: string, placeOf: PlaceOf, problems: Collector): JsonObject | undefined {
  const wanted = "an object of agents";
  if (text.length > gridLimits.charactersMax) {
    problems.add(placeOf([], 0), {
      found: `has ${count(text.length, "character")}`,
      wanted: `at most ${count(gridLimits.charactersMax, "character")}`,
    });
    return undefined;
  }
  if (text.trim() === "") {
    problems.add(placeOf([], 0), { found: "is empty", wanted });
    return undefined;
  }
  const root = readJson(text, gridLimits.depthMax, ({ path, offset, found, wanted }) => {
    problems.add(placeOf(path, offset), { found, wanted });
  });
  if (root === undefined || root.kind === "object") return root;
  problems.add(placeOf([], root.offset), { found: `is ${showNode(root)}`, wanted });
}

/** Where the agents are, and which other keys there are. */
interface Form {
  /** Whether the agents stand under "agents". */
  readonly extended: boolean;
  readonly agentsPath: Path;
  readonly agents: readonly JsonMember[];
  readonly others: readonly JsonMember[];
}

const emptyForm: Form = { extended: false, agentsPath: [], agents: [], others: [] };

/**
 * Tells the two forms apart. "agents" holds the agents, unless it looks like an agent itself: a grid in GoOvid's form
 * may have an agent with this id.
 */
function formOf(root: JsonObject): Form {
  const holder = root.byKey.get("agents")?.value;
  if (holder !== undefined && !looksLikeAgent(holder)) {
    const agents = root.members.flatMap(({ key, value }) =>
      key === "agents" && value.kind === "object" ? value.members : []
    );
    return { extended: true, agentsPath: ["agents"], agents, others: root.members };
  }
  const keys: readonly string[] = gridKeys;
  const isOther = ({ key, value }: JsonMember) => keys.includes(key) && !looksLikeAgent(value);
  return {
    extended: false,
    agentsPath: [],
    agents: root.members.filter((member) => !isOther(member)),
    others: root.members.filter(isOther),
  };
}

/** Whether an object has a `type` or a `box` or `boxes` that is not itself an object, as agents of those names would be. */
function looksLikeAgent(node: JsonNode): boolean {
  if (node.kind !== "object") return false;
  return ["type", "box", "boxes"].some((key) =>
    (node.byKey.get(key)?.value.kind ?? "object") !== "object"
  );
}

function reportNumber(root: JsonObject, form: Form, reading: Reading): void {
  const holder = form.extended ? root.byKey.get("agents")?.value : root;
  // An "agents" that is not an object has its own error.
  if (holder?.kind !== "object") return;
  const number = form.agents.length;
  const { agentsMax } = gridLimits;
  if (number > 0 && number <= agentsMax) return;
  const problem = number === 0
    ? { found: "has no agents", wanted: "at least one" }
    : { found: `has ${count(number, "agent")}`, wanted: `at most ${count(agentsMax, "agent")}` };
  reading.error(form.agentsPath, holder.offset, problem);
}

function readAgents(form: Form, services: Services, reading: Reading): Map<AgentId, DraftEntry> {
  const agents = new Map<AgentId, DraftEntry>();
  for (const member of form.agents) {
    const entry = readAgent(member, reading);
    if (entry !== undefined && !agents.has(entry.id)) agents.set(entry.id, entry);
  }
  for (const { key, offset } of form.agents) {
    const owner = ownerOf(key as AgentId, agents, services);
    if (owner === undefined) continue;
    const found = `has a name reserved for the parts of ${quote(owner.id)}`;
    const wanted = `one that does not begin with ${quote(`${owner.id}/`)}`;
    reading.error([...form.agentsPath, key], offset, { found, wanted });
  }
  return agents;
}

/** Reads the keys next to "agents". */
function readOthers(form: Form, reading: Reading): Omit<Draft, "agents" | "services"> {
  const plugins = new Map<string, string>();
  let simulation: Json | undefined;
  let security: GridSecurity | undefined;
  let links: GridLinks | undefined;
  for (const member of form.others) {
    // The address of a schema cannot be mistaken for an agent, and editors need it in both forms.
    if (!form.extended && member.key !== "$schema") {
      const hints = form.agents.map(({ key }) => perhaps(key, ["agents"]));
      reading.error([member.key], member.offset, {
        found: "stands beside the agents",
        wanted: `the agents inside "agents" in a grid that has "${member.key}"`,
        hint: hints.find((hint) => hint !== undefined),
      });
    } else if (member.key === "simulation") simulation = toJson(member.value);
    else if (member.key === "links") links = readLinks(member, reading);
    else if (member.key === "security") security = readSecurity(member, reading);
    else readOther(member, plugins, reading);
  }
  return {
    plugins,
    ...simulation === undefined ? {} : { simulation },
    ...security === undefined ? {} : { security },
    ...links === undefined ? {} : { links },
  };
}

function readLinks(member: JsonMember, reading: Reading): GridLinks | undefined {
  const wanted = "the address of a NATS server, such as nats://127.0.0.1:4222";
  const members = requireObject(member, `{"nats": ...} with ${wanted}`, reading);
  for (const { key, offset } of members) {
    if (key !== "nats") reading.error(["links", key], offset, unknownKey(key, ["nats"]));
  }
  const nats = members.find(({ key }) => key === "nats")?.value;
  const isServers = (node: JsonNode): node is JsonScalar =>
    node.kind === "scalar" && natsPattern.test(`${node.value}`) &&
    natsServers(`${node.value}`).every((url) => URL.canParse(url));
  const items = nats?.kind === "array" ? nats.items : nats === undefined ? [] : [nats];
  if (items.length > 0 && items.every(isServers)) {
    return { nats: items.map(({ value }) => value).join(",") };
  }
  for (const [index, item] of nats?.kind === "array" ? items.entries() : []) {
    if (!isServers(item)) return refuse(["links", "nats", index], item, wanted, reading);
  }
  if (nats !== undefined) return refuse(["links", "nats"], nats, wanted, reading);
  if (member.value.kind === "object") {
    reading.error(["links"], member.offset, { found: 'has no "nats"', wanted });
  }
}

function readSecurity(member: JsonMember, reading: Reading): GridSecurity | undefined {
  const members = requireObject(member, "an object of files", reading);
  for (const { key, offset } of members) {
    if (securityKeys.some((known) => known === key)) continue;
    reading.error(["security", key], offset, unknownKey(key, securityKeys));
  }
  const read = (name: typeof securityKeys[number]) => {
    const found = members.find(({ key }) => key === name);
    if (found !== undefined) {
      return readText(["security", name], found.value, "the path of a file", reading) ?? "";
    }
    if (member.value.kind === "object") {
      const problem = { found: `has no "${name}"`, wanted: "the path of a file" };
      reading.error(["security"], member.offset, problem);
    }
    return "";
  };
  return { ca: read("ca"), cert: read("cert"), key: read("key") };
}

function readOther(member: JsonMember, plugins: Map<string, string>, reading: Reading): void {
  const { key, offset, value } = member;
  switch (key) {
    case "agents":
      requireObject(member, "an object of agents", reading);
      break;
    case "plugins":
      for (const plugin of requireObject(member, "an object of names and paths", reading)) {
        readPlugin(plugin, plugins, reading);
      }
      break;
    case "limits":
      // Users would rely on a limit that has no effect.
      for (const setting of requireObject(member, "an object", reading)) {
        const problem = { found: "is not supported", wanted: `nothing inside "${key}"` };
        reading.error([key, setting.key], setting.offset, problem);
      }
      break;
    case "$schema":
      readText([key], value, "the address of a JSON Schema", reading);
      break;
    default:
      reading.error(
        [key],
        offset,
        looksLikeAgent(value)
          ? { found: 'is an agent beside "agents"', wanted: 'it inside "agents"' }
          : unknownKey(key, gridKeys),
      );
  }
}

/** The members of an object. If it is not an object, reports an error and returns none. */
function requireObject(
  member: JsonMember,
  wanted: string,
  reading: Reading,
): readonly JsonMember[] {
  const { key, value } = member;
  if (value.kind === "object") return value.members;
  refuse([key], value, wanted, reading);
  return [];
}

function readPlugin(member: JsonMember, plugins: Map<string, string>, reading: Reading): void {
  const path = ["plugins", member.key];
  const isName = reportToken(path, member, reading);
  const file = readText(path, member.value, "the path of a file", reading);
  if (isName && file !== undefined && !plugins.has(member.key)) plugins.set(member.key, file);
}

/** Reports every duplicate key, and every key that is not allowed, anywhere below `node`. */
function reportKeys(node: JsonNode, reading: Reading, placeOf: PlaceOf, path: Path = []): void {
  if (node.kind === "scalar") return;
  if (node.kind === "array") {
    for (const [index, item] of node.items.entries()) {
      reportKeys(item, reading, placeOf, [...path, index]);
    }
    return;
  }
  for (const member of node.members) {
    const memberPath = [...path, member.key];
    const first = node.byKey.get(member.key);
    if (member.key === "__proto__") {
      const problem = { found: "is not allowed as a key", wanted: "" };
      reading.error(memberPath, member.offset, problem);
    } else if (first !== undefined && first !== member) {
      const { line, column } = placeOf(memberPath, first.offset);
      reading.error(memberPath, member.offset, {
        found: `is a duplicate key, first defined at ${line}:${column}`,
        wanted: wantedOnce(node, member, memberPath, reading.agentsPath),
      });
    }
    reportKeys(member.value, reading, placeOf, memberPath);
  }
}

/** What is expected in place of a duplicate key, if that is not obvious. */
function wantedOnce(parent: JsonObject, member: JsonMember, path: Path, agentsPath: Path): string {
  const depth = agentsPath.every((step, index) => path[index] === step)
    ? path.length - agentsPath.length
    : 0;
  if (depth === 1) return "one agent with this id";
  if (depth === 3 && path.at(-2) === "routes") {
    const targets = mergedTargets(parent, member.key);
    return targets === undefined
      ? "one entry with all its agents"
      : `one entry for all its agents: ${quote(member.key)}: ${targets}`;
  }
  return "";
}

/** All targets of a duplicate destination, merged into one; GoOvid's README defined one twice. */
function mergedTargets(routes: JsonObject, key: string): string | undefined {
  const targets = new Map<string, string>();
  for (const member of routes.members) {
    if (member.key !== key) continue;
    if (member.value.kind !== "object") return undefined;
    for (const target of member.value.members) targets.set(target.key, show(toJson(target.value)));
  }
  if (targets.size === 0) return undefined;
  const shown = [...targets].slice(0, shownTargetsMax).map(([agent, port]) =>
    `${quote(agent)}: ${port}`
  );
  if (targets.size > shownTargetsMax) shown.push("...");
  return `{ ${shown.join(", ")} }`;
}
