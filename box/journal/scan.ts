// Checks a large journal or snapshot without loading it, and notes where each agent's texts are, so
// that they can be read later. Torn or damaged data are left to the decoders of journal_format.ts.

import { pieceEnd } from "../../core/data/capture.ts";
import { crc32c } from "../../core/data/crc.ts";
import { firstLineBytesMax, snapshotLineOf } from "../../core/host/journal/first_line.ts";
import { discardRecord } from "../../core/host/records/discard.ts";
import {
  groupHeaderBytes,
  lengthOfGroup,
  readGroup,
} from "../../core/host/journal/journal_format.ts";
import { type AgentId, isToken } from "../../core/id.ts";
import { decodeUtf8 } from "../../core/contract/text.ts";
import type { ReadableFile } from "./files.ts";

/** How much of a file is read at once. */
const partBytes = 1024 * 1024;

/** Lines of an agent that are at most so far apart are read together. */
const gapBytesMax = 512;

const lineFeed = 0x0a;
const space = 0x20;

/** Where the records of an agent are in one journal. */
export interface RecordPlaces {
  /** The start and end offset of each range of lines. A range may include other agents' lines. */
  readonly stretches: number[];
  count: number;
  /** Whether the agent's data from before these records are discarded. */
  readonly discards: boolean;
}

/** The intact groups of records after a journal's header line. Each group was one write. */
export interface ScannedGroups {
  readonly agents: Map<AgentId, RecordPlaces>;
  /** The start and end offsets of the last intact group, and the next group's sequence number. */
  lastGroup: number;
  end: number;
  nextSequence: number;
}

/**
 * Scans a journal up to the first group that is incomplete or out of sequence. Yields after each
 * group.
 */
export function* scanGroups(
  file: ReadableFile,
  { from, to, sequence }: { readonly from: number; readonly to: number; readonly sequence: number },
): Generator<void, ScannedGroups> {
  const scanned: ScannedGroups = {
    agents: new Map(),
    lastGroup: from,
    end: from,
    nextSequence: sequence,
  };
  let part: Uint8Array = new Uint8Array();
  let partAt: number = from;
  const read = (at: number, length: number) => {
    if (at + length > partAt + part.length) {
      [part, partAt] = [file.read(at, Math.min(Math.max(length, partBytes), to - at)), at];
    }
    return part.subarray(at - partAt, at - partAt + length);
  };
  for (let at = from; at + groupHeaderBytes <= to; at = scanned.end) {
    const length = lengthOfGroup(read(at, groupHeaderBytes));
    if (length === undefined || at + length > to) break;
    const bytes = read(at, length);
    const group = readGroup(bytes, 0);
    if (typeof group === "string" || group.sequence !== scanned.nextSequence) break;
    const lines = linesIn(bytes);
    if (lines === undefined) break;
    for (const line of lines) addPlaces(scanned.agents, line, at);
    [scanned.lastGroup, scanned.end] = [at, at + length];
    scanned.nextSequence++;
    yield;
  }
  return scanned;
}

/** Lines of one agent that follow each other in a group. */
interface Lines {
  readonly agent: AgentId;
  readonly from: number;
  to: number;
  count: number;
  readonly isDiscard: boolean;
}

/** Splits a group into runs of one agent's lines. Undefined if a line is malformed. */
function linesIn(group: Uint8Array): Lines[] | undefined {
  const all: Lines[] = [];
  let name: Uint8Array = new Uint8Array();
  let agent: string = "";
  for (let from = groupHeaderBytes; from < group.length;) {
    const to = group.indexOf(lineFeed, from) + 1;
    if (!startsWith(group, from, name)) {
      name = group.subarray(from, group.indexOf(space, from) + 1);
      agent = decodeUtf8(name)?.slice(0, -1) ?? "";
      if (!isToken(agent)) return undefined;
    }
    if (to === 0) return undefined;
    const record = from + name.length;
    const isDiscard = to - 1 - record === discardRecord.length &&
      decodeUtf8(group.subarray(record, to - 1)) === discardRecord;
    const last = all.at(-1);
    if (last?.agent === agent && !isDiscard && !last.isDiscard) {
      [last.to, last.count] = [to, last.count + 1];
    } else all.push({ agent: agent as AgentId, from, to, count: 1, isDiscard });
    from = to;
  }
  return all;
}

function startsWith(bytes: Uint8Array, at: number, start: Uint8Array): boolean {
  for (let index = 0; index < start.length; index++) {
    if (bytes[at + index] !== start[index]) return false;
  }
  return start.length > 0;
}

function addPlaces(agents: ScannedGroups["agents"], lines: Lines, offset: number): void {
  const { agent, count, isDiscard } = lines;
  if (isDiscard) return void agents.set(agent, { stretches: [], count: 0, discards: true });
  const places = agents.getOrInsertComputed(
    agent,
    () => ({ stretches: [], count: 0, discards: false }),
  );
  const { stretches } = places;
  const from = offset + lines.from;
  const to = offset + lines.to;
  const [begin = -Infinity, end = -Infinity] = stretches.slice(-2);
  // A group's header line looks like a record of an agent named "group", so its ranges never merge.
  const isNear = from - end <= gapBytesMax && to - begin <= partBytes && agent !== "group";
  if (isNear) stretches[stretches.length - 1] = to;
  else stretches.push(from, to);
  places.count += count;
}

/** Reads an agent's records from the given byte ranges of a journal. */
export function* recordsAt(
  file: ReadableFile,
  agent: AgentId,
  { stretches }: RecordPlaces,
): Generator<string, void> {
  const start = `${agent} `;
  const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  for (let index = 0; index < stretches.length; index += 2) {
    const [from = 0, to = 0] = stretches.slice(index, index + 2);
    for (const line of decoder.decode(file.read(from, to - from)).split("\n")) {
      if (line.startsWith(start)) yield line.slice(start.length);
    }
  }
}

/** Where the state of an agent is in a snapshot. */
export interface StatePlace {
  readonly version: number;
  readonly from: number;
  readonly to: number;
}

/**
 * Finds each agent's state in a snapshot, and yields after each part of the file. Returns undefined
 * if the snapshot is damaged, or of another generation.
 */
export function* scanSnapshot(
  file: ReadableFile,
  generation: number,
): Generator<void, Map<AgentId, StatePlace> | undefined> {
  const first = snapshotLineOf(file.read(0, firstLineBytesMax));
  if (first?.generation !== generation) return undefined;
  const starts: number[] = [];
  let checksum = 0;
  for (let at = first.checkedFrom; at < file.size; at += partBytes) {
    const part = file.read(at, partBytes);
    checksum = crc32c(part, checksum);
    for (let end = part.indexOf(lineFeed); end >= 0; end = part.indexOf(lineFeed, end + 1)) {
      starts.push(at + end + 1);
    }
    yield;
  }
  if (checksum !== first.checksum || starts.at(-1) !== file.size) return undefined;
  const agents = new Map<AgentId, StatePlace>();
  for (const [index, end] of starts.slice(1).entries()) {
    const at = starts[index] ?? 0;
    const head = file.read(at, Math.min(end - at, 16 * 1024));
    const length = head.indexOf(space, head.indexOf(space) + 1) + 1;
    const [, agent, version] =
      /^(\S+) (\d{1,15}) $/.exec(decodeUtf8(head.subarray(0, length)) ?? "") ?? [];
    if (agent === undefined) return undefined;
    agents.set(agent as AgentId, { version: Number(version), from: at + length, to: end - 1 });
  }
  return agents.size === first.agents ? agents : undefined;
}

/** Reads an agent's state, piece by piece, from the given byte range of a snapshot. */
export function* piecesAt(file: ReadableFile, { from, to }: StatePlace): Generator<string, void> {
  const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  let rest = "";
  for (let at = from; at < to; at += partBytes) {
    const bytes = file.read(at, Math.min(partBytes, to - at));
    const pieces = decoder.decode(bytes, { stream: true }).split(pieceEnd);
    pieces[0] = rest + pieces[0];
    rest = pieces.pop() ?? "";
    yield* pieces;
  }
  yield rest;
}
