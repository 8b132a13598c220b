// Which volume belongs to which box. Kubernetes names a volume by the number of its pod, and
// Compose by its service, so a box must keep that name when others come and go. The grid file does
// not say which box came first, so a file beside it records the names.

import { fromFileUrl, toFileUrl } from "@std/path";
import { parse } from "@std/yaml";
import { readBox } from "../../core/config/address.ts";
import { quote } from "../../core/text/wording.ts";
import { fieldsOf, valueAt } from "../../core/data/record.ts";
import { unlessThrown } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import { UsageError } from "../shell/command.ts";
import { backupProgram, portOf } from "./deployment.ts";

/** A system that keeps the data of boxes in volumes. */
export type System = "compose" | "kubernetes";

/**
 * The box of each volume, by the name of its service or the number of its pod. A box may have left
 * the grid.
 */
export type Volumes = ReadonlyMap<string, BoxId>;

export type Supervisor = System | "systemd";

const keptByBoth = [
  ["image", true],
  ["publish-gobby", false],
  ["backup-every", true],
  ["backup-keep", true],
] as const;

/** The flags that the record keeps, and whether each has a value. */
export const keptFlags: { readonly [system in System]: ReadonlyMap<string, boolean> } = {
  compose: new Map(keptByBoth),
  kubernetes: new Map([
    ...keptByBoth,
    ["backup-size", true],
    ["volume-size", true],
    ["packages-in-image", false],
    ["small-cluster", false],
  ]),
};

/** A flag of the deployment `name`. The value is empty if the flag takes none. */
export interface RecordedFlag {
  readonly name: string;
  readonly flag: string;
  readonly value: string;
}

/** What the exports to one supervisor have settled. */
export interface Recorded {
  /** The name of the Compose project, the StatefulSet or the unit. */
  readonly name?: string | undefined;
  readonly volumes: Volumes;
  /**
   * The volumes that have data. After an export with --change there are several lists, oldest
   * first, since the change may or may not have been applied. The next export must keep one whole.
   */
  readonly data: readonly (readonly string[])[];
  /** For systemd, the path of the grid file, beside which the data are. */
  readonly gridFile?: string | undefined;
  readonly flags?: readonly RecordedFlag[] | undefined;
}

export type VolumeRecord = { readonly [system in Supervisor]: Recorded };

const hostName = {
  pattern: /^[a-z]([a-z0-9-]{0,43}[a-z0-9])?$/,
  words: "at most 45 small letters, digits and inner dashes, beginning with a letter",
} as const;

/** The names that a deployment may have. */
export const nameForms = {
  compose: {
    pattern: /^[a-z0-9][a-z0-9_-]*$/,
    words: "small letters, digits, dashes and underscores, beginning with a letter or a digit",
  },
  kubernetes: hostName,
  systemd: hostName,
} as const;

const names = { compose: /^box-\d{1,5}$/, kubernetes: /^(0|[1-9]\d{0,4})$/ };

/**
 * Assigns a volume to each box that lacks one. A volume is never reused, since it may still hold
 * data.
 */
export function assignVolumes(system: System, boxes: readonly BoxId[], before: Volumes): Volumes {
  const volumes = new Map(before);
  const known = new Set(before.values());
  const added = boxes.filter((box) => !known.has(box));
  // Files that were exported without a record have these names, for boxes in ascending order.
  const byPort = system === "compose" && new Set(boxes.map(portOf)).size === boxes.length;
  let next = system === "compose" ? 1 : Math.max(-1, ...before.keys().map(Number)) + 1;
  for (const box of added) {
    let name = byPort ? `box-${portOf(box)}` : undefined;
    while (name === undefined || volumes.has(name)) {
      name = `${system === "compose" ? "box-" : ""}${next++}`;
    }
    volumes.set(name, box);
  }
  return volumes;
}

/**
 * All entries of `first`, and those of `second` whose volume and box are both missing from `first`.
 */
export function mergeVolumes(first: Volumes, second: Volumes): Volumes {
  const known = new Set(first.values());
  return new Map([
    ...first,
    ...[...second].filter(([name, box]) => !first.has(name) && !known.has(box)),
  ]);
}

/** The name of the volume of each box. */
export function namesByBox(volumes: Volumes): ReadonlyMap<BoxId, string> {
  return new Map(Array.from(volumes, ([name, box]) => [box, name]));
}

/** The file that records a grid's volumes. */
export function recordFile(gridFile: string): string {
  return `${gridFile.replace(/\.json$/, "")}.volumes`;
}

export function formatRecord(record: VolumeRecord): string {
  return [
    "# Written by `ovid export`: the service or pod, and so the volume, of each box. Keep it with the grid.",
    "# If a box gets another address, change that here, too.",
    ...Object.entries(record).flatMap(([system, { name, volumes, data, gridFile, flags = [] }]) => [
      ...name === undefined ? [] : [`name ${system} ${name}`],
      ...gridFile === undefined ? [] : [`grid ${system} ${toFileUrl(gridFile)}`],
      ...Array.from(volumes, ([name, box]) => `${system} ${name} ${box}`),
      ...data.map((names) => ["data", system, ...names].join(" ")),
      ...flags.map(({ name, flag, value }) =>
        `flag ${system} ${name} --${flag} ${value.replaceAll(/[%#\s]/g, encodeURIComponent)}`.trim()
      ),
    ]),
    "",
  ].join("\n");
}

interface Parsed extends Recorded {
  name?: string;
  gridFile?: string;
  readonly volumes: Map<string, BoxId>;
  readonly data: string[][];
  readonly flags: RecordedFlag[];
}

const isSystem = (word: string): word is System => word === "compose" || word === "kubernetes";

/** @throws {UsageError} for a line that cannot be read, or repeats a volume or a box. */
export function parseRecord(text: string, file: string): VolumeRecord {
  const empty = (): Parsed => ({ volumes: new Map(), data: [], flags: [] });
  const record = { compose: empty(), kubernetes: empty(), systemd: empty() };
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    const wanted = readLine(record, line.replace(/#.*/, "").trim().split(/\s+/));
    if (wanted === undefined) continue;
    throw new UsageError(
      `Cannot read ${file}:${index + 1}: it is ${quote(line)}, expected ${wanted}`,
    );
  }
  return record;
}

/** Adds a line to the record. Returns what was expected, if the line is wrong. */
function readLine(
  record: { readonly [system in Supervisor]: Parsed },
  [kind = "", second = "", ...rest]: readonly string[],
): string | undefined {
  if (kind === "") return;
  const [value = ""] = rest.length === 1 ? rest : [];
  if (kind === "name" && (isSystem(second) || second === "systemd")) {
    if (!nameForms[second].pattern.test(value)) return nameForms[second].words;
    if (record[second].name !== undefined) return "one name";
    record[second].name = value;
  } else if (kind === "grid" && second === "systemd") {
    const path = unlessThrown(() => fromFileUrl(value));
    if (path === undefined) return 'a line such as "grid systemd file:///srv/shop/grid.json"';
    record.systemd.gridFile = path;
  } else if (kind === "data" && isSystem(second)) {
    if (!rest.every((name) => record[second].volumes.has(name))) return "volumes of earlier lines";
    record[second].data.push(rest);
  } else if (kind === "flag" && isSystem(second)) {
    const flag = readFlag(second, rest);
    if (flag === undefined) {
      const known = Array.from(keptFlags[second].keys(), (each) => `--${each}`).join(", ");
      return `a line such as "flag ${second} shop --backup-every 10s", with one of ${known}`;
    }
    const { flags } = record[second];
    const isRepeated = flags.some((each) => each.name === flag.name && each.flag === flag.flag);
    if (isRepeated) return "each flag once";
    flags.push(flag);
  } else {
    const { box } = readBox(value);
    if (!isSystem(kind) || !names[kind].test(second) || box === undefined) {
      return 'a line such as "kubernetes 0 10.0.0.1:5000" or "compose box-1 10.0.0.1:5000"';
    }
    const { volumes } = record[kind];
    if (volumes.has(second) || namesByBox(volumes).has(box)) return "each volume and each box once";
    volumes.set(second, box);
  }
}

function readFlag(
  system: System,
  [name = "", word = "", ...values]: readonly string[],
): RecordedFlag | undefined {
  const flag = /^--(.*)/.exec(word)?.[1] ?? "";
  const hasValue = keptFlags[system].get(flag);
  const value = unlessThrown(() => decodeURIComponent(values.join()));
  if (hasValue === undefined || value === undefined) return undefined;
  const fits = nameForms[system].pattern.test(name) && values.length === Number(hasValue);
  return fits ? { name, flag, value } : undefined;
}

/** The name that an exported file gives to its deployment, if it gives one. */
export function nameIn(system: Supervisor, text: string): string | undefined {
  const name = system === "systemd"
    ? /^Description=(?:Box %I|Backup) of (.*)$/m.exec(text)?.[1]
    : system === "compose"
    ? valueAt(documentsIn(text)[0], ["name"])
    : valueAt(setsIn(documentsIn(text))[0], ["metadata", "name"]);
  return typeof name === "string" && nameForms[system].pattern.test(name) ? name : undefined;
}

export function volumesIn(system: System, text: string): Volumes {
  const documents = documentsIn(text);
  const found = system === "compose" ? composeServicesIn(documents[0]) : podsIn(documents);
  return new Map(found.flatMap(([name, address]) => {
    const { box } = readBox(`${address}`);
    return box !== undefined && names[system].test(name) ? [[name, box]] : [];
  }));
}

/**
 * The boxes that an exported file runs as members of their grid, without those that have left or
 * are about to join.
 */
export function runningIn(system: System, text: string): BoxId[] {
  const documents = documentsIn(text);
  const [set] = setsIn(documents);
  const joins = (service: string) =>
    Object.values(fieldsOf(valueAt(documents[0], ["services", service, "command"])))
      .includes("--join");
  const pods = valueAt(set, ["spec", "updateStrategy", "rollingUpdate", "partition"]) ||
    valueAt(set, ["spec", "replicas"]);
  const idle = /^case \$1 in ([^)]*)\)/m.exec(scriptOf(set))?.[1]?.replaceAll("'", "").split("|");
  const runs = (name: string, box: BoxId) =>
    system === "compose" ? !joins(name) : Number(name) < Number(pods) && !idle?.includes(box);
  return [...volumesIn(system, text)].flatMap(([name, box]) => runs(name, box) ? box : []);
}

const sizePath = ["spec", "volumeClaimTemplates", 0, "spec", "resources", "requests", "storage"];
const containerPath = ["spec", "template", "spec", "containers", 0];

function sizeOf(set: unknown): string | undefined {
  const size = valueAt(set, sizePath);
  return size === undefined ? undefined : `${size}`;
}

/** The size of the volumes of each StatefulSet in an exported file, by its name. */
export function sizesIn(text: string): Map<string, string> {
  return new Map(
    objectsIn(documentsIn(text)).flatMap((set) => {
      const size = sizeOf(set);
      return size === undefined ? [] : [[`${valueAt(set, ["metadata", "name"])}`, size]];
    }),
  );
}

/** A container of an exported file. Only Kubernetes has sizes and resource requests. */
export interface ShownContainer {
  readonly image: string;
  readonly command: readonly string[];
  readonly volumeSize?: string | undefined;
  readonly hasRequests?: boolean;
}

/** The container of a box in an exported file, and that of the backup, as far as it has them. */
export function containersIn(
  system: System,
  text: string,
): { readonly [role in "box" | "backup"]: ShownContainer | undefined } {
  const documents = documentsIn(text);
  if (system === "compose") {
    const services = fieldsOf(valueAt(documents[0], ["services"]));
    return {
      box: readContainer(Object.values(services)[0]),
      backup: readContainer(services.backup),
    };
  }
  const [box, backup] = [setsIn(documents)[0], objectsIn(documents).find(isBackupSet)].map(
    (set) => {
      const container = valueAt(set, containerPath);
      const shown = readContainer(container);
      const hasRequests = valueAt(container, ["resources", "requests"]) !== undefined;
      return shown && { ...shown, volumeSize: sizeOf(set), hasRequests };
    },
  );
  return { box, backup };
}

function readContainer(container: unknown): ShownContainer | undefined {
  const { image, command = [] } = fieldsOf(container);
  return typeof image === "string" ? { image, command: [command].flat().map(String) } : undefined;
}

const isBackupSet = (object: unknown): boolean =>
  valueAt(object, ["metadata", "labels", "app.kubernetes.io/name"]) === backupProgram;

function documentsIn(text: string): unknown[] {
  return unlessThrown(() => text.split(/^---\r?$/m).map((document) => parse(document))) ?? [];
}

function composeServicesIn(document: unknown): [name: string, address: unknown][] {
  return Object.entries(fieldsOf(fieldsOf(document).services))
    .map(([name, service]) => [name, valueAt(service, ["command", 2])]);
}

const listOfBoxes = /^set -- ([^;]*);/;

const scriptOf = (set: unknown): string => `${valueAt(set, [...containerPath, "command", 2])}`;

/** `kubectl get` prints several objects as one list. */
function objectsIn(documents: readonly unknown[]): unknown[] {
  return documents.flatMap((document) => fieldsOf(document).items ?? [document]);
}

function setsIn(documents: readonly unknown[]): unknown[] {
  return objectsIn(documents).filter((set) => listOfBoxes.test(scriptOf(set)));
}

function podsIn(documents: readonly unknown[]): [name: string, address: unknown][] {
  const sets = setsIn(documents);
  // Several StatefulSets of boxes would belong to several grids, so none is used.
  const [, list = ""] = sets.length === 1 && listOfBoxes.exec(scriptOf(sets[0])) || [];
  return list.split(" ").map((word, index) => [`${index}`, word.replaceAll("'", "")]);
}
