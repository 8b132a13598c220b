// Parses a grid file, in GoOvid's form or in the longer one, and makes all checks that need only the file. Checks that
// need the definitions of agents are in check.ts.

import type { Grid, GridSecurity } from "../grid/grid.ts";
import type { AgentId } from "../id.ts";
import { natsServers } from "../grid/nats_servers.ts";
import { addMembers, routeToMembers, withMembers } from "./counted.ts";
import type { Draft, DraftEntry } from "./draft.ts";
import { addComposites, gridOf, ownerOf } from "./expand.ts";
import { gridKeys, gridLimits, natsPattern, securityKeys } from "./form.ts";
import { readJson } from "./json.ts";
import {
  type PlaceOf,
  placesOf,
  type Problem,
  type ProblemReporter,
  Problems,
  type Source,
  sourceOf,
} from "./problem.ts";
import { countParts } from "./part_count.ts";
import { readAgent } from "./read_agent.ts";
import { builtInComposites, type Services } from "./composite.ts";
import { count, type Path, perhaps, quote, show } from "../text/wording.ts";
import { type Field, type ReportAt, withAdvice } from "./field.ts";
import { withoutByteOrderMark } from "../text/byte_order_mark.ts";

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
  /**
   * Whether the text is one that a box has stored, which may have keys of its time.
   *
   * @internal
   */
  readonly isStored?: boolean | undefined;
}

/**
 * Parses the text of a grid file. Never throws: `problems` lists every error. Give `draft` and `source` to {@linkcode
 * checkGrid} even if there are errors, so that the user sees all of them at once.
 *
 * @example
 * ```ts
 * import { describeProblem } from "./problem.ts";
 *
 * const text = `{ "1": { "type": "dummy", "box": "127.0.0.1:05000" } }`;
 * const { grid, problems } = parseGrid(text, "grid.json");
 * if (grid === undefined) throw new SyntaxError(problems.map(describeProblem).join("\n"));
 * console.log(grid.boxes); // [ "127.0.0.1:5000" ]
 * ```
 */
export function parseGrid(text: string, file: string, options: ParseOptions = {}): ParsedGrid {
  const shownAs = options.shownAs ?? file;
  const problems = new Problems(shownAs);
  const body = withoutByteOrderMark(text);
  const placeOf = placesOf(body, shownAs);
  const root = readRoot(
    body,
    (path, offset, finding) => problems.add(placeOf(path, offset), finding),
  );
  const form = root === undefined ? emptyForm : formOf(root);
  const inText = sourceOf(shownAs, form.agentsPath, root, placeOf);
  if (root !== undefined) {
    reportKeys(root, form.agentsPath, placeOf);
    reportNumber(root, form);
  }
  const others = readOthers(form);
  const { services = builtInComposites, isStored = false } = options;
  // The parts are counted before the entries are read, which already places their shards, and
  // again with those of composites. A grid that a box has stored must open whatever its size.
  const fits = (entries: Iterable<unknown>) => isStored || checkParts(root, form, entries);
  const written = fits(form.agents.map(({ value }) => value)) ? form : emptyForm;
  const reportIn = (source: Source): ProblemReporter => (path, finding, part) =>
    problems.add(source.locate([...form.agentsPath, ...path], part), finding);
  const own = addMembers(readAgents(written, isStored), reportIn(inText));
  reportReserved(written, own, services);
  const source = withMembers(inText, own);
  const report = reportIn(source);
  const withComposites = addComposites(
    own,
    services,
    ({ id, type }, why) =>
      report([id], withAdvice(`cannot become the agents of ${type}`, why), "key"),
  );
  const all = routeToMembers(withComposites, report);
  const agents = fits(all.values().filter(({ type = "" }) => !services.has(type)))
    ? all
    : new Map<AgentId, DraftEntry>();
  const draft = { agents, services, ...others };
  const grid = problems.failed ? undefined : gridOf(draft, file);
  return { grid, draft, problems: problems.list(), source };
}

/** The top-level object of the text. */
function readRoot(text: string, report: ReportAt): Field | undefined {
  const wanted = "an object of agents";
  if (text.length > gridLimits.charactersMax) {
    return void report([], 0, {
      found: `has ${count(text.length, "character")}`,
      wanted: `at most ${count(gridLimits.charactersMax, "character")}`,
    });
  }
  if (text.trim() === "") return void report([], 0, { found: "is empty", wanted });
  const root = readJson(text, gridLimits.depthMax, report);
  return root?.requireObject(wanted) ? root : undefined;
}

/** Where the agents are, and which other keys there are. */
interface Form {
  /** Empty unless the agents stand under "agents". */
  readonly agentsPath: Path;
  readonly agents: readonly Field[];
  readonly others: readonly Field[];
}

const emptyForm: Form = { agentsPath: [], agents: [], others: [] };

/**
 * Tells the two forms apart. "agents" holds the agents, unless it looks like an agent itself: a grid in GoOvid's form
 * may have an agent with this id.
 */
function formOf(root: Field): Form {
  const holder = root.get("agents");
  if (holder !== undefined && !looksLikeAgent(holder)) {
    const agents = root.members.flatMap((field) => field.key === "agents" ? field.members : []);
    return { agentsPath: ["agents"], agents, others: root.members };
  }
  const keys: readonly string[] = gridKeys;
  const isOther = (field: Field) => keys.includes(field.key) && !looksLikeAgent(field);
  return {
    agentsPath: [],
    agents: root.members.filter((member) => !isOther(member)),
    others: root.members.filter(isOther),
  };
}

/** Whether an object has a `type` or a `box` or `boxes` that is not itself an object, as agents of those names would be. */
function looksLikeAgent(field: Field): boolean {
  return ["type", "box", "boxes"].some((key) => (field.get(key)?.kind ?? "object") !== "object");
}

function reportNumber(root: Field, form: Form): void {
  const holder = form.agentsPath.length > 0 ? root.get("agents") : root;
  // An "agents" that is not an object has its own error.
  if (holder?.kind !== "object") return;
  const number = form.agents.length;
  const { agentsMax } = gridLimits;
  if (number > 0 && number <= agentsMax) return;
  const problem = number === 0
    ? { found: "has no agents", wanted: "at least one" }
    : { found: `has ${count(number, "agent")}`, wanted: `at most ${count(agentsMax, "agent")}` };
  holder.report(problem);
}

/** Reports entries that expand to too many agents. Returns whether they are within the limit. */
function checkParts(root: Field | undefined, form: Form, entries: Iterable<unknown>): boolean {
  const parts = countParts(entries);
  if (parts <= gridLimits.partsMax) return true;
  (form.agentsPath.length > 0 ? root?.get("agents") : root)?.report({
    found: `expands to ${count(parts, "part")}`,
    wanted: `at most ${count(gridLimits.partsMax, "part")}`,
    hint:
      'An agent with "boxes" has three for each copy of each shard, and one on every box. Use fewer agents, shards or copies',
  });
  return false;
}

function readAgents(form: Form, isStored: boolean): Map<AgentId, DraftEntry> {
  const agents = new Map<AgentId, DraftEntry>();
  for (const member of form.agents) {
    const entry = readAgent(member, isStored);
    if (entry !== undefined && !agents.has(entry.id)) agents.set(entry.id, entry);
  }
  return agents;
}

function reportReserved(form: Form, agents: Draft["agents"], services: Services): void {
  for (const member of form.agents) {
    const owner = ownerOf(member.key as AgentId, agents, services);
    if (owner === undefined) continue;
    const found = `has a name reserved for the parts of ${quote(owner.id)}`;
    const advice = `Choose one that does not begin with ${quote(`${owner.id}/`)}`;
    member.reportKey(withAdvice(found, advice));
  }
}

/** Reads the keys next to "agents". */
function readOthers(form: Form): Omit<Draft, "agents" | "services"> {
  const plugins = new Map<string, string>();
  const others = { plugins };
  for (const field of form.others) {
    // The address of a schema cannot be mistaken for an agent, and editors need it in both forms.
    if (form.agentsPath.length === 0 && field.key !== "$schema") {
      const misspelt = form.agents.find(({ key }) => perhaps(key, ["agents"]) !== undefined);
      const advice = [
        `In a grid that has "${field.key}", put the agents inside "agents"`,
        ...misspelt === undefined ? [] : [`Is ${quote(misspelt.key)} a misspelling of that?`],
      ];
      field.reportKey(withAdvice("is at the same level as the agents", advice.join(". ")));
    } else Object.assign(others, readOther(field, plugins));
  }
  return others;
}

/** What one of those keys adds to the draft, apart from `plugins`. */
function readOther(field: Field, plugins: Map<string, string>): Partial<Draft> | undefined {
  switch (field.key) {
    case "simulation":
      return { simulation: field.value };
    case "links":
      return readLinks(field);
    case "security":
      return { security: readSecurity(field) };
    case "agents":
      field.requireObject("an object of agents");
      break;
    case "plugins":
      field.requireObject("an object of names and paths");
      for (const plugin of field.members) {
        const file = plugin.text("the path of a file");
        if (plugin.requireName() && file !== undefined) plugins.getOrInsert(plugin.key, file);
      }
      break;
    case "limits":
      field.requireObject("an object");
      // Users would rely on a limit that has no effect.
      for (const setting of field.members) {
        setting.reportKey(withAdvice("is not supported", "Remove it"));
      }
      break;
    case "$schema":
      field.text("the address of a JSON Schema");
      break;
    default:
      if (!looksLikeAgent(field)) field.keyAmong(gridKeys);
      else field.reportKey(withAdvice('is an agent outside "agents"', 'Move it into "agents"'));
  }
}

function readLinks(field: Field): Pick<Draft, "links"> | undefined {
  const wanted = "the address of a NATS server, such as nats://127.0.0.1:4222";
  if (!field.requireObject(`{"nats": ...} with ${wanted}`)) return undefined;
  for (const member of field.members) member.keyAmong(["nats"]);
  const nats = field.get("nats");
  if (nats === undefined) return field.reportKey({ found: 'has no "nats"', wanted });
  const isServers = ({ value }: Field) =>
    typeof value === "string" && natsPattern.test(value) &&
    natsServers(value).every((url) => URL.canParse(url));
  const items = nats.items.length > 0 ? nats.items : [nats];
  const wrong = items.find((item) => !isServers(item));
  if (wrong !== undefined) return wrong.refuse(wanted);
  return { links: { nats: items.map(({ value }) => value).join(",") } };
}

function readSecurity(field: Field): GridSecurity {
  const wanted = "the path of a file";
  const isObject = field.requireObject("an object of files");
  for (const member of field.members) member.keyAmong(securityKeys);
  const read = (name: typeof securityKeys[number]) => {
    const file = field.get(name);
    if (file === undefined && isObject) field.reportKey({ found: `has no "${name}"`, wanted });
    return file?.text(wanted) ?? "";
  };
  return { ca: read("ca"), cert: read("cert"), key: read("key") };
}

/** Reports every duplicate key, and every key that is not allowed, anywhere below `field`. */
function reportKeys(field: Field, agentsPath: Path, placeOf: PlaceOf): void {
  for (const item of field.items) reportKeys(item, agentsPath, placeOf);
  for (const member of field.members) {
    const first = field.get(member.key) ?? member;
    if (member.key === "__proto__") {
      member.reportKey({ found: "is not allowed as a key", wanted: "" });
    } else if (first !== member) {
      const { line, column } = placeOf(first.path, first.keyOffset);
      member.reportKey({
        found: `is a duplicate key, first defined at ${line}:${column}`,
        wanted: "",
        hint: adviceOnDuplicate(field, member, agentsPath),
      });
    }
    reportKeys(member, agentsPath, placeOf);
  }
}

/** What to do about a duplicate key; undefined if that is obvious. */
function adviceOnDuplicate(
  parent: Field,
  { key, path }: Field,
  agentsPath: Path,
): string | undefined {
  const depth = agentsPath.every((step, index) => path[index] === step)
    ? path.length - agentsPath.length
    : 0;
  if (depth === 1) return "Give each agent an id of its own";
  if (depth === 3 && path.at(-2) === "routes") {
    const targets = mergedTargets(parent, key);
    return targets === undefined
      ? "List all its agents in one entry"
      : `List all its agents in one entry: ${quote(key)}: ${targets}`;
  }
  return undefined;
}

/** All targets of a duplicate destination, merged into one; GoOvid's README defined one twice. */
function mergedTargets(routes: Field, key: string): string | undefined {
  const targets = new Map<string, string>();
  for (const member of routes.members) {
    if (member.key !== key) continue;
    if (member.kind !== "object") return undefined;
    for (const target of member.members) targets.set(target.key, show(target.value));
  }
  if (targets.size === 0) return undefined;
  const shown = [...targets].slice(0, shownTargetsMax).map(([agent, port]) =>
    `${quote(agent)}: ${port}`
  );
  if (targets.size > shownTargetsMax) shown.push("...");
  return `{ ${shown.join(", ")} }`;
}
