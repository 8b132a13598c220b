// Reads `agents.json`, `heard` and `version` as formats 2 and 3 have them, without checksums. Only a text that those
// releases could have written is accepted, so that damage to a file with a checksum is still noticed.

import { join } from "@std/path";
import { fieldsOf } from "../../../core/data/record.ts";
import { isToken } from "../../../core/id.ts";
import { textIfThere } from "../../if_there.ts";
import { checkedBody, jsonIfAny } from "../checked_file.ts";
import { markerOf } from "../markers.ts";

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

/** Whether a release without checksums ran last in `folder`. Each start updates agents.json. */
function isLastRunByRelease(folder: string): boolean {
  const text = textIfThere(join(folder, "agents.json"));
  return text !== undefined && uncheckedWriters(text) !== undefined;
}

/**
 * The lines of a `heard` file without a valid checksum; undefined if no earlier release could have
 * written it.
 *
 * Those releases append without a sync, so a crash may leave an empty file or half a line. After a
 * downgrade they also append to a checksummed file. Unless such a release ran last, these are
 * damage.
 */
export function uncheckedHeard(text: string, folder: string): string | undefined {
  const isAfterRelease = isLastRunByRelease(folder);
  const marker = markerOf("heard");
  // Reject a checksummed text in which the space before the checksum has turned into a line feed.
  if (checkedBody("heard", text.replace(`${marker}\n`, `${marker} `)) !== undefined) {
    return undefined;
  }
  const lines = text.split("\n");
  if (lines.at(-1) === "" && text !== "") lines.pop();
  else if (!isAfterRelease) return undefined;
  const isCheckedUpTo = (last: number) =>
    checkedBody("heard", `${lines.slice(0, last + 1).join("\n")}\n`) !== undefined;
  const hasHeader = lines[0] === marker ||
    (isAfterRelease && lines.some((_, index) => isCheckedUpTo(index)));
  const replicas = lines.slice(hasHeader ? 1 : 0);
  return text === "" || replicas.every(isToken) ? replicas.join("\n") : undefined;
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
