// Runs a golden transcript again, and compares the result with the file.

import { assert, assertEquals } from "@std/assert";
import { kvsCast } from "../../sim/scenarios/kvs/cast.ts";
import { vrCast } from "../../sim/scenarios/vr/cast.ts";
import { retell } from "../../sim/stories/golden.ts";
import { storyOf } from "../../sim/stories/story.ts";

/** A golden transcript, and what to do if it is stale. */
export interface StoryFile {
  /** Its name, for error messages. */
  readonly file: string;
  readonly text: string;
  /** Saves the story as it happens now; undefined if it must match the file. */
  readonly write: ((text: string) => void) | undefined;
}

/**
 * Checks one story, or rewrites it.
 *
 * @throws {Error} if it is not a story, or differs from the file and may not be rewritten.
 */
export function checkStory({ file, text, write }: StoryFile): void {
  assert(text.startsWith("# "), `${file} opens without a comment on what must not happen`);
  const told = retell(text, { file, teller: storyOf([kvsCast, vrCast]) });
  if (told === text) return;
  if (write !== undefined) return write(told);
  const how = "if it should: deno test -A tests/golden -- --update, and read the diff";
  assertEquals(told, text, `${file} does not happen like this any more; ${how}`);
}
