// The generated parts of docs/reference/formats.md: versions and samples, from the code that writes the formats.

import { builtInMachines } from "../../agents/machines.ts";
import { builtIns } from "../../agents/registry.ts";
import { formatVersions } from "../../box/journal/markers.ts";
import { type Data, encodeData } from "../../core/data/data.ts";
import { agentId } from "../../core/id.ts";
import {
  concat,
  encodeGroup,
  encodeJournalHeader,
  encodeSnapshot,
  encodeSynced,
} from "../../core/host/journal/journal_format.ts";
import {
  format9StoreVersion,
  indexedStoreVersion,
  ledgerStoreVersion,
  storeVersion,
} from "../../core/host/store/meta.ts";
import { keepShared } from "../../core/data/sharing.ts";
import { traceVersion } from "../../web/viewer/trace.ts";
import { wireVersion } from "../../transport/wire_version.ts";
import { table, verbatim } from "./markdown.ts";

export function formatBlocks(): Record<string, string> {
  const agent = agentId("counter");
  const decoder = new TextDecoder();
  const journal = decoder.decode(concat([
    encodeJournalHeader({ generation: 2, sequence: 120 }),
    encodeGroup(120, [{ agent, record: '{"amount":2}' }, { agent, record: '{"amount":3}' }]),
    encodeSynced(120),
  ]));
  const state = { version: 1, durable: [encodeData({ total: 5 })] };
  const snapshot = decoder.decode(encodeSnapshot(2, new Map([[agent, state]])));
  const versionIn = (file: string) => file.split(" ")[2] ?? "";
  const durable = [...builtIns.values()].filter((each) => each.durable !== undefined);
  return {
    versions: table(["format", "version", "stands in"], [
      ...rowsOf("the first line", [
        ["journal", Number(versionIn(journal))],
        ["snapshot", Number(versionIn(snapshot))],
        ...markedFiles.map((name): Versioned => [`\`${name}\``, formatVersions[name]]),
        ["`last-point`", formatVersions.point],
        ["`NAME.sum`", formatVersions.sum],
      ]),
      ["store", `${storeVersion}`, "the field `format` in its table `meta`"],
      ["store with only a ledger", `${ledgerStoreVersion}`, "the same field"],
      ["store with an index", `${indexedStoreVersion}`, "the same field"],
      ["store with a composite entry or owned rows", `${format9StoreVersion}`, "the same field"],
      ["`agents.json`", `${formatVersions.agents}`, "its key `$version`"],
      ["backup", `${formatVersions.backup}`, "its file `FORMAT`"],
      ["snapshot file of Gobby", `${formatVersions.gobby}`, "the field `gobby` of its first line"],
      ["lines between boxes", `${wireVersion}`, "the field `ovid` of each `hello`"],
      ["trace of a simulated run", `${traceVersion}`, "the field `version` of its first line"],
      ...rowsOf(
        "snapshots and `agents.json`",
        durable.map(({ type, version }) => [`\`${type}\``, version]),
        "data of ",
      ),
      ...rowsOf(
        "checkpoints, and the log's last `upgrade`; else 1",
        Array.from(builtInMachines.values(), ({ name, version = 1 }) => [`\`${name}\``, version]),
        "rules of machine ",
      ),
    ]),
    journal: verbatim(journal),
    snapshot: verbatim(snapshot),
    data: table(
      ["value", "is written as"],
      samples.map(([shown, value]) => [`\`${shown}\``, `\`${encodeData(value)}\``]),
    ),
  };
}

/** The small files that begin with `ovid NAME VERSION`. */
const markedFiles = [
  "progress",
  "birth",
  "restored",
  "version",
  "grid",
  "owner",
] as const;

type Versioned = readonly [name: string, version: number];

/** One row for each version, with all the formats that have it in this `place`. */
function rowsOf(place: string, formats: readonly Versioned[], prefix = ""): string[][] {
  return Array.from(
    Map.groupBy(formats, ([, version]) => version),
    ([version, alike]) => [prefix + alike.map(([name]) => name).join(", "), `${version}`, place],
  );
}

const samples: readonly (readonly [shown: string, value: Data])[] = [
  ['new Map([["a", 1]])', new Map([["a", 1]])],
  ["new Set([1, 2])", new Set([1, 2])],
  ["Uint8Array.of(1, 2)", Uint8Array.of(1, 2)],
  ["5n", 5n],
  ["undefined", undefined],
  ["new Date(5)", new Date(5)],
  ["new Date(NaN)", new Date(NaN)],
  ["-Infinity", -Infinity],
  ["[list, list]", keepShared(new Array(2).fill([]))],
  ["{ $price: 1 }", { $price: 1 }],
];
