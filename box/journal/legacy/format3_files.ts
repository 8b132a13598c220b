// Reads `agents.json` and `version` as formats 2 and 3 have them, without checksums. Only a text that those
// releases could have written is accepted, so that damage to a file with a checksum is still noticed.

import { fieldsOf } from "../../../core/data/record.ts";
import { isToken } from "../../../core/id.ts";
import { jsonIfAny } from "../checked_file.ts";

function isWriter(value: unknown): boolean {
  const { type, version, of = "", left = true, ...rest } = fieldsOf(value);
  return typeof type === "string" && typeof version === "number" && typeof of === "string" &&
    left === true && Object.keys(rest).length === 0;
}

/** Parses an `agents.json` without a checksum; undefined if no release could have written it. */
export function uncheckedWriters(text: string): object | undefined {
  const whole = fieldsOf(jsonIfAny(text));
  const entries = Object.entries(whole).filter(([key, value]) => key !== "$version" || value !== 1);
  const isReleased = text === `${JSON.stringify({ ...whole }, undefined, 2)}\n` &&
    entries.every(([id, writer]) => isToken(id) && isWriter(writer));
  return isReleased ? Object.fromEntries(entries) : undefined;
}

/** Whether format 3 could have these fields in the file `version`. */
export function isUncheckedVersion(
  { box, progress, founded, ...rest }: { readonly [key: string]: unknown },
): boolean {
  const { change, stage } = fieldsOf(progress);
  const { number, from, to } = fieldsOf(change);
  const isVersion = (version: unknown) => {
    const { text, fingerprint, boxes } = fieldsOf(version);
    return typeof text === "string" && typeof fingerprint === "string" && Array.isArray(boxes);
  };
  return typeof box === "string" && Array.isArray(founded) && Object.keys(rest).length === 0 &&
    typeof stage === "number" && typeof number === "number" && isVersion(from) && isVersion(to);
}
