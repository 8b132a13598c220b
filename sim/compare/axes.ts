// The settings that a sweep varies, and how each changes the text of a grid file.

import { applyEdits, type JSONPath, modify } from "jsonc-parser";
import { gridLimits } from "../../core/config/form.ts";
import { simulationLimits } from "../../core/config/simulation.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf, ownValue } from "../../core/data/record.ts";
import { messageOf, unlessThrown } from "../../core/error.ts";
import { oneOf, quote } from "../../core/text/wording.ts";

/** A setting, and the values that it takes in turn. */
export interface Axis {
  readonly name: string;
  readonly values: readonly Json[];
}

/** One value of each axis, in their order. */
export type SweepPoint = readonly (readonly [name: string, value: Json])[];

/** The most points of a sweep. */
const pointsMax = 1000;

/** Undefined removes the key. */
type Edit = readonly [path: JSONPath, value: unknown];

/** The parts of a grid file that settings read. */
interface WrittenGrid {
  readonly agents: { readonly [name: string]: { readonly count?: number } };
  readonly simulation?: {
    readonly workload?: string | { readonly type: string };
    readonly network?: {
      readonly regions?: unknown;
      readonly links?: readonly { readonly between: readonly string[] }[];
    };
  };
}

interface Setting {
  readonly expected: string;
  accepts(value: number): boolean;
  /**
   * @param entry The name after a colon, which only the size may have.
   * @throws {RangeError} if the grid has no such setting.
   */
  edits(grid: WrittenGrid, value: number, entry: string | undefined): Edit[];
}

const networkPath = ["simulation", "network"];

const wholeUpTo = (most: number) => ({
  expected: `a whole number from 1 to ${most}`,
  accepts: (value: number) => Number.isInteger(value) && value >= 1 && value <= most,
});

/** Gives all links the same value, also those between regions. */
const ofAllLinks = (key: string) => ({ simulation }: WrittenGrid, value: number): Edit[] => [
  [[...networkPath, key], value],
  ...(simulation?.network?.links ?? []).map((_, at): Edit => [
    [...networkPath, "links", at, key],
    value,
  ]),
];

const settings: { readonly [name: string]: Setting } = {
  size: {
    ...wholeUpTo(gridLimits.countMax),
    edits({ agents }, value, entry) {
      const counted = Object.keys(agents).filter((name) => agents[name]?.count !== undefined);
      if (counted.length === 0) throw new RangeError('none of its entries has a "count"');
      const name = entry ?? (counted.length === 1 ? counted[0] : undefined);
      if (name !== undefined && counted.includes(name)) return [[["agents", name, "count"], value]];
      throw new RangeError(`expected ${oneOf(counted.map((each) => `size:${each}`))}`);
    },
  },
  loss: {
    expected: "a share from 0 to 1, such as 0.1 for 10 %",
    accepts: (value) => value >= 0 && value <= 1,
    edits: ofAllLinks("loss"),
  },
  delay: {
    expected: `a number of milliseconds from 0 to ${simulationLimits.delayMsMax}`,
    accepts: (value) => value >= 0 && value <= simulationLimits.delayMsMax,
    edits: ofAllLinks("delayMs"),
  },
  regions: {
    ...wholeUpTo(simulationLimits.regionsMax),
    edits({ simulation }, value) {
      const { regions, links } = simulation?.network ?? {};
      if (!Array.isArray(regions) || regions.length < value) {
        throw new RangeError(`expected a list of at least ${value} in simulation.network.regions`);
      }
      const kept = regions.slice(0, value);
      const own = links?.filter(({ between }) => between.every((name) => kept.includes(name)));
      return [[[...networkPath, "regions"], kept], [[...networkPath, "links"], own]];
    },
  },
  clients: {
    ...wholeUpTo(simulationLimits.clientsMax),
    edits({ simulation }, value) {
      const { workload = { type: "generated" } } = simulation ?? {};
      if (typeof workload === "string" || workload.type === "terminal") {
        throw new RangeError('expected a workload of the type "mail" or "generated"');
      }
      const path = ["simulation", "workload"];
      return [[[...path, "type"], workload.type], [[...path, "clients"], [value, value]]];
    },
  },
};

/** The setting of an axis, and the entry that it names; undefined for an attr. */
function settingOf(name: string): readonly [Setting, entry: string | undefined] | undefined {
  const [, entry] = /^size:(.+)$/.exec(name) ?? [];
  const setting = ownValue(settings, entry === undefined ? name : "size");
  return setting && [setting, entry];
}

export const isAttr = (name: string): boolean => settingOf(name) === undefined;

/**
 * Reads `NAME=VALUE,...`. The value of an attr is JSON, or else text.
 *
 * @throws {RangeError} with what was expected.
 */
export function parseAxis(text: string): Axis {
  const [, name, list = ""] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
  if (name === undefined) throw new RangeError("expected NAME=VALUE,..., such as size=3,5,9");
  const [setting] = settingOf(name) ?? [];
  if (setting === undefined && !/.\../.test(name)) {
    throw new RangeError(
      `expected ${oneOf([...Object.keys(settings), "AGENT.ATTR"])} before the =`,
    );
  }
  const asJson = (json: string): Json | undefined => unlessThrown(() => JSON.parse(json));
  const values = asJson(`[${list}]`) as Json[] | undefined ??
    list.split(",").map((part) => asJson(part) ?? part.trim());
  const isWrong = (value: Json) =>
    setting === undefined ? value === "" : typeof value !== "number" || !setting.accepts(value);
  const wrong = values.length === 0 ? "" : values.find(isWrong);
  if (wrong !== undefined) {
    throw new RangeError(
      `it has ${JSON.stringify(wrong)}, expected ${setting?.expected ?? "a value"}`,
    );
  }
  const texts = values.map((value) => JSON.stringify(value));
  const twice = texts.find((each, at) => texts.indexOf(each) < at);
  if (twice !== undefined) throw new RangeError(`it has ${twice} twice`);
  return { name, values };
}

/**
 * Every combination of the axes' values. The last axis changes most often.
 *
 * @throws {RangeError} if a name is repeated, or there are too many.
 */
export function pointsOf(axes: readonly Axis[]): SweepPoint[] {
  const twice = axes.find(({ name }, at) => axes.findIndex((each) => each.name === name) < at);
  if (twice) throw new RangeError(`Cannot vary ${twice.name} twice. List all its values at once`);
  const count = axes.reduce((product, { values }) => product * values.length, 1);
  if (count > pointsMax) {
    throw new RangeError(`Cannot sweep ${count} combinations, expected at most ${pointsMax}`);
  }
  return axes.reduce<SweepPoint[]>(
    (points, { name, values }) =>
      points.flatMap((point) => values.map((value): SweepPoint => [...point, [name, value]])),
    [[]],
  );
}

export const formatValue = (value: Json): string =>
  typeof value === "string" ? value : JSON.stringify(value);

export const formatPoint = (point: SweepPoint): string[] =>
  point.map(([name, value]) => `${name}=${formatValue(value)}`);

/** The agent and the path within its attrs that `AGENT.ATTR` names; undefined if `agents` lacks that agent. */
export function attrIn(
  name: string,
  agents: readonly string[],
): readonly [agent: string, path: string[]] | undefined {
  const [agent] = agents.filter((each) => name.startsWith(`${each}.`))
    .sort((a, b) => b.length - a.length);
  return agent === undefined ? undefined : [agent, name.slice(agent.length + 1).split(".")];
}

/** JSON text with one value set. It adds no line, so that errors point at the lines of the file. */
export const withValue = (text: string, [path, value]: Edit): string =>
  applyEdits(text, modify(text, [...path], value, {}));

/**
 * The text of a grid with the values of a point. The attrs of agents that it lacks are left out.
 *
 * @param text A valid grid whose agents stand under `agents`.
 * @throws {RangeError} if the grid has no such setting.
 */
export function withPoint(text: string, point: SweepPoint): string {
  return point.reduce((before, [name, value]) => {
    const grid: WrittenGrid = JSON.parse(before);
    const [setting, entry] = settingOf(name) ?? [];
    const [agent, path = []] = attrIn(name, Object.keys(fieldsOf(grid.agents))) ?? [];
    try {
      const edits: Edit[] = setting?.edits(grid, Number(value), entry) ??
        (agent === undefined ? [] : [[["agents", agent, "attrs", ...path], value]]);
      return edits.reduce(withValue, before);
    } catch (error) {
      throw new RangeError(`Cannot vary ${quote(name)}: ${messageOf(error)}`);
    }
  }, text);
}
