// The ID by which a command names pending work: its stamp, a colon, and its id. An operator who
// copies it from a list thus names the state that the list has shown.

import { blankStamp } from "../../core/contract/stamp.ts";
import type { WorkView } from "../../core/messages/inspection.ts";

export const stampedIdOf = ({ id, stamp }: Pick<WorkView, "id" | "stamp">): string =>
  stamp === undefined ? id : `${stamp}:${id}`;

/** An alarm's id may have a colon in its key, but has a space before that. */
export function readStampedId(text: string): { readonly work: string; readonly stamp: string } {
  const [, stamp = blankStamp, work = text] = /^([0-9a-z-]+):(.*)$/s.exec(text) ?? [];
  return { work, stamp };
}
