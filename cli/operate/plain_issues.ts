// The message of a ZodError is its issues as JSON, in which the words come last. A table has room only for the words.

import { z } from "zod";
import { unlessThrown } from "../../core/error.ts";
import { describeIssues } from "../../core/schema/schema.ts";

const issuesSchema = z.array(
  z.object({ message: z.string(), path: z.array(z.union([z.string(), z.number()])) }),
);

/** How many characters of JSON are searched for the end of an issue. */
const searchedLengthMax = 2000;

/** An error's text with `path: message` for each issue. Stored errors are cut, so the last issue may be incomplete. */
export function withPlainIssues(error: string): string {
  const start = error.search(/\[\s*\{/);
  if (start < 0) return error;
  const json = error.slice(start, start + searchedLengthMax);
  for (const { index } of [...json.matchAll(/\}/g)].reverse()) {
    const issues = unlessThrown(() => issuesSchema.parse(JSON.parse(`${json.slice(0, index)}}]`)));
    if (issues === undefined) continue;
    const [, rest = "; ..."] = /^\}\s*\](.*)/s.exec(error.slice(start + index)) ?? [];
    return error.slice(0, start) + describeIssues(issues) + rest;
  }
  return error;
}
