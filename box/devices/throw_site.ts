// Finds where an activity's code has thrown, in its author's files. It runs in the process of that
// code, which has the source maps and knows the secrets.

import type { ThrowSite } from "../../core/contract/activity.ts";
import { decodeUrls, shortenMessage, unlessThrown } from "../../core/error.ts";
import { printable } from "../../core/text/escape.ts";
import { redact } from "../../transport/redaction.ts";
import type { PluginSource } from "../plugins/source.ts";
import type { ActivityCode } from "./attempt.ts";

/** The limits of a stack: the errors in a chain of causes, the frames of each, and a frame's characters. */
const most = { errors: 3, frames: 10, frameLength: 300 };

const sources = new WeakMap<ActivityCode, PluginSource>();

/** Makes the stacks of `code` name its author's files, under whatever URLs they run. */
export function withSource(code: ActivityCode, source: PluginSource): ActivityCode {
  sources.set(code, source);
  return code;
}

/** Where a value was thrown; undefined if it has no stack, or only frames of Ovid and the runtime. */
export function throwSiteOf(thrown: unknown, code: ActivityCode = {}): ThrowSite | undefined {
  // Any getter of a thrown value may throw.
  const stacks =
    unlessThrown(() => chainOf(thrown).map((error) => framesOf(error, sources.get(code)))) ?? [];
  const frames = stacks.flat();
  const first = frames.find((frame) => !/[/\\](node_modules|npm)[/\\]|\bhttps?:/.test(frame)) ??
    frames[0];
  if (first === undefined) return undefined;
  return {
    place: shorten(first.replace(/\?[^:]*(?=:\d+:\d+\)?$)/, "").replace(/^.*[/\\]|\)$/g, "")),
    stack: stacks.filter((each) => each.length > 0)
      .map((each) => each.map(shorten).join("\n")).join("\ncaused by an error\n"),
  };
}

function chainOf(thrown: unknown): Error[] {
  const errors: Error[] = [];
  for (let error = thrown; error instanceof Error && errors.length < most.errors;) {
    errors.push(error);
    error = error instanceof AggregateError ? error.errors[0] : error.cause;
  }
  return errors;
}

function framesOf(error: Error, source: PluginSource | undefined): string[] {
  shortenMessage(error);
  const stack = source?.stackOf(error) ?? String(error.stack);
  // A message may quote another program's stack, as from the body of a response.
  const quoted = new Set(String(error.message).split("\n"));
  return stack.split("\n")
    .filter((line) => /^ +at .*:\d+:\d+\)?$/.test(line) && !quoted.has(line) && !isInternal(line))
    .slice(0, most.frames)
    .map((line) => printable(redact(decodeUrls(line.trim()))));
}

/** Whether a frame is the runtime's or Ovid's. Ovid runs from a folder of bundles, or from its sources. */
function isInternal(frame: string): boolean {
  if (/[ (](node|ext):/.test(frame)) return true;
  const own = decodeUrls(import.meta.url);
  const root = /^(.*\/)box\/devices\/[^/]*$/.exec(own)?.[1];
  const folders = root === undefined
    ? [own.replace(/[^/]*$/, "")]
    : ["box/", "cli/", "core/"].map((folder) => root + folder);
  return folders.some((folder) => decodeUrls(frame).includes(folder));
}

/** Shortens a frame from the front, since its end has the file and line. */
const shorten = (frame: string): string =>
  frame.length > most.frameLength ? `...${frame.slice(-most.frameLength).toWellFormed()}` : frame;
