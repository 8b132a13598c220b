// Encodes and decodes agents.json. Every key but the version stands for an agent, so the checksum
// is stored in the form of an agent that has left.

import { join } from "@std/path";
import { fieldsOf } from "../../core/data/record.ts";
import { readMeaning } from "../../core/meaning/legacy/format8_meanings.ts";
import type { Meanings } from "../../core/meaning/meaning.ts";
import { textIfThere } from "../if_there.ts";
import { checksumOf, damaged, jsonIfAny } from "./checked_file.ts";
import { uncheckedWriters } from "./legacy/format3_files.ts";
import { formatVersions, requireVersion } from "./markers.ts";

/** The name of the manifest's file in the journal's folder. */
export const fileName = "agents.json";

/** The type and version that wrote the data of each agent. */
export type Manifest = { readonly [agent: string]: WriterVersion };

export interface WriterVersion {
  readonly type: string;
  readonly version: number;
  /** For a replica, the type of the agent that it replicates. An older file lacks it. */
  readonly of?: string;
  /** Whether the box has run without this agent since the data were written. */
  readonly left?: boolean;
  /** The stored format of the agent's data, if that is 5 or later. */
  readonly format?: number;
  /** The meanings (core/meaning/misreading.ts) under which the agent's data were written. Missing before format 8. */
  readonly meanings?: Meanings;
}

/**
 * Puts the format into the type's name, so that a box that does not know it refuses that agent.
 * Raising the file's version instead would also stop a box that only reads a neighbour's folder.
 */
export function encodeWriter({ format, ...writer }: WriterVersion): WriterVersion {
  if (format === undefined) return writer;
  return { ...writer, type: `${writer.type} (needs an Ovid that reads format ${format})` };
}

/** The reverse of {@linkcode encodeWriter}. */
export function decodeWriter({ meanings, ...rest }: WriterVersion): WriterVersion {
  const writer = { ...rest, ...meanings && { meanings: meanings.map(readMeaning) } };
  const [, type, format] = /^(.*) \(needs an Ovid that reads format (\d+)\)$/.exec(writer.type) ??
    [];
  return type === undefined ? writer : { ...writer, type, format: Number(format) };
}

/** The key of the file's version, a number. An agent of this name would have an object there. */
const versionKey = "$version";

const checksumKey = "$checksum";

const indented = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

const withVersion = (writers: object): object => ({
  [versionKey]: formatVersions.agents,
  ...writers,
});

const sumOf = (writers: object): string => checksumOf(indented(withVersion(writers)));

/** The text of the manifest file for these agents, which are keyed by their on-disk names. */
export function encodeManifest(writers: object): string {
  const checksum = { crc32c: sumOf(writers), left: true };
  return indented({ ...withVersion(writers), [checksumKey]: checksum });
}

/**
 * The manifest in the journal `folder`, keyed by on-disk names; empty if the file is missing.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readWriters(folder: string): Manifest {
  const path = join(folder, fileName);
  const text = textIfThere(path);
  if (text === undefined) return {};
  const { [checksumKey]: checksum, [versionKey]: version, ...rest } = fieldsOf(jsonIfAny(text));
  const writers = typeof version === "object" ? { [versionKey]: version, ...rest } : rest;
  if (text === encodeManifest(writers)) return writers as Manifest;
  const unchecked = uncheckedWriters(text);
  if (unchecked !== undefined) return unchecked as Manifest;
  // The checksum covers the version. If it matches when the current version is assumed, the version
  // digit is damaged, and the file is not of a newer format.
  if (typeof version === "number" && fieldsOf(checksum).crc32c !== sumOf(writers)) {
    requireVersion("agents", version, path);
  }
  throw damaged(
    path,
    "Delete it, and start its box with the grid file and the code that it ran last",
  );
}
