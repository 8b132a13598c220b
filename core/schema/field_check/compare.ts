// What new code will do to each field of one stored state. It needs no old code: the state shows the old shape.

import { copyData, type Data, type Fields, isFields } from "../../data/data.ts";
import { digestOf } from "../../data/digest.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { assert } from "../../error.ts";
import {
  anyElement,
  formatPath,
  isCollection,
  isWithin,
  parsePath,
  type PathSegment,
  type SchemaPath,
  valuesAt,
  valuesBelow,
} from "../state/paths.ts";
import { isOmitted } from "../state/omissions.ts";
import { type FieldUse, type ProbedUpgrade, useOf } from "./probe.ts";

/** The state of an entity, or of an agent without `keyedBy`, as the code of `version` has recorded it. */
export interface StoredState {
  readonly state: Fields;
  readonly version: number;
}

export interface FieldFinding {
  /**
   * - `default`, `absent`: the field is missing, and has a default, or is optional.
   * - `lost`: no field of the schema gets its value.
   * - `converted`: `upgrade` makes something of its value.
   * - `overwritten`: `upgrade` sets the field, regardless of its value.
   * - `reset`: the schema still has the field, and `upgrade` omits it.
   * - `misfit`: it is missing or wrongly typed.
   */
  readonly kind: "default" | "absent" | "lost" | "converted" | "overwritten" | "reset" | "misfit";
  readonly path: string;
  readonly detail?: string | undefined;
  /** How `upgrade` treats a value that it loses. */
  readonly use?: FieldUse;
  /** Whether `upgrade` reads a lost value, and sets a new field beside it that no converted one accounts for. */
  readonly mayBeCompared?: boolean;
  /** Whether a lost value is an array, a Set or a Map. */
  readonly isCollection?: boolean;
  /** Whether a default is a string, a number or the like. */
  readonly isSimple?: boolean;
}

/** An object with more keys is taken for a record, whose keys are data. */
const fieldsMax = 64;

/** How many nested fields of one state are probed. Each costs up to five calls of `upgrade`. */
const nestedProbesMax = 64;

/**
 * Compares a stored state with the code of an agent whose `durable` is a schema, and changes nothing.
 *
 * @throws {Error} if `upgrade` does.
 */
export function compareState(agent: AgentDefinition, stored: StoredState): FieldFinding[] {
  const { state: old, version } = stored;
  const updates = agent.derived?.updates;
  assert(updates !== undefined, "only a schema can be compared with a state");
  const upgrade = (state: Fields): Fields => updates.ownUpgrade?.(state as Data, version) as Fields;
  const isConverted = version < agent.version && updates.ownUpgrade !== undefined &&
    Object.keys(old).length > 0;
  const next = isConverted ? upgrade(copyData(old)) : old;
  if (!isFields(next)) throw new TypeError(`upgrade() from version ${version} gave no object`);
  // Each element of a list may have the same difference.
  const distinct = new Map(
    updates.differencesOf(next).map((one) => [`${one.kind} ${one.path}`, one]),
  );
  const found = Array.from(distinct.values(), ({ kind, path, detail, gap }): FieldFinding => (
    kind === "unknown"
      ? { kind: "lost", path, isCollection: valuesAt(next, parsePath(path)).some(isCollection) }
      : { kind, path, detail, isSimple: gap !== undefined && typeof gap.value !== "object" }
  ));
  if (!isConverted) return found;

  const unknown = found.filter(({ kind }) => kind === "lost").map(({ path }) => parsePath(path));
  const known = removePaths(copyData(next), unknown);
  // Results are compared by digest, since `upgrade` may list the same fields in another order.
  const run = (state: Fields): number => digestOf(removePaths(copyData(upgrade(state)), unknown));
  // Records of the author's may have changed a value that equals its default here.
  const complete = updates.hasRecord ? undefined : (state: Fields) => updates.complete(state);
  const isReset = ({ kind, path }: FieldFinding): boolean =>
    (kind === "default" || kind === "absent") &&
    isOmitted(parsePath(path), { old, next, complete });
  const ofSchema = found.map((finding): FieldFinding =>
    isReset(finding) ? { ...finding, kind: "reset" } : finding
  );
  const probed = probeFields({ old, run, result: digestOf(known) }, known, ofSchema);
  const explained = new Set(probed.map(({ path }) => path));
  // An unknown field may also be one that `upgrade` has moved with its parent, or has misspelt.
  const convertedNames = probed.filter(({ kind }) => kind === "converted")
    .map(({ path }) => parsePath(path).at(-1));
  const isExplained = (path: string): boolean =>
    explained.has(path) || convertedNames.includes(parsePath(path).at(-1));
  return [...ofSchema.filter(({ kind, path }) => kind !== "lost" || !isExplained(path)), ...probed];
}

function removePaths(state: Fields, paths: readonly SchemaPath[]): Fields {
  for (const path of paths) {
    for (const holder of valuesAt(state, path.slice(0, -1))) {
      if (isFields(holder)) delete holder[String(path.at(-1))];
    }
  }
  return state;
}

/** Probes each field of the old state that differs in `known`, the upgraded state without its unknown fields. */
function probeFields(
  conversion: ProbedUpgrade,
  known: Fields,
  found: readonly FieldFinding[],
): FieldFinding[] {
  const findings: FieldFinding[] = [];
  const open = [{
    path: [] as SchemaPath,
    before: [conversion.old] as unknown[],
    after: [known] as unknown[],
  }];
  let nestedProbes = 0;
  for (const parent of open) {
    const lost: FieldFinding[] = [];
    let unexplained = namesIn(parent.after).difference(namesIn(parent.before)).size;
    for (const step of stepsBelow(parent.path, parent.before, found)) {
      const path: SchemaPath = [...parent.path, step];
      const before = valuesBelow(parent.before, step);
      const after = valuesBelow(parent.after, step);
      if (before.length === 0 || digestOf(before) === digestOf(after)) continue;
      if (step !== anyElement) {
        const text = formatPath(path);
        const isGone = after.length === 0;
        if (isGone && found.some(({ kind, path }) => path === text && kind !== "lost")) continue;
        if (path.length > 1 && nestedProbes++ >= nestedProbesMax) break;
        const use = useOf(conversion, parent.path, step);
        if (use !== "converted") {
          const kind = isGone ? "lost" : "overwritten";
          lost.push({ kind, path: text, use, isCollection: before.some(isCollection) });
          continue;
        }
        findings.push({ kind: "converted", path: text });
        if (isGone) unexplained--;
      }
      open.push({ path, before, after });
    }
    for (const finding of lost) {
      findings.push({ ...finding, mayBeCompared: finding.use === "read" && unexplained > 0 });
    }
  }
  return findings;
}

const namesIn = (values: readonly unknown[]): Set<string> =>
  new Set(values.filter(isFields).flatMap(Object.keys));

function stepsBelow(
  path: SchemaPath,
  values: readonly unknown[],
  found: readonly FieldFinding[],
): PathSegment[] {
  const names = namesIn(values);
  const elements = formatPath([...path, anyElement]);
  const hasElements = values.some(isCollection) || names.size > fieldsMax ||
    found.some((finding) => isWithin(finding.path, elements));
  return hasElements && path.length > 0 ? [anyElement] : [...names];
}
