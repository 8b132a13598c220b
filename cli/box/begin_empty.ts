// Adds the way to begin empty to each refusal about stored data.

import { howToBeginEmpty } from "../../admin/start/first_start.ts";
import { OvidError } from "../../core/error.ts";
import { asFlag } from "../shell/flag_name.ts";

/** The errors that would not occur without the stored data. */
const aboutStoredData: ReadonlySet<string> = new Set([
  "agent.no_upgrade",
  "format.newer",
  "journal.corrupt",
  "journal.elsewhere",
  "journal.foreign",
  "state.unreadable",
  "store.corrupt",
  "store.refused",
]);

/** Returns an error as it is, or with more advice. */
export type Advise = (error: unknown) => unknown;

/**
 * @param home The folder with the data of a box, or of all boxes.
 * @param isWatched Whether the grid runs with --watch. A developer mostly wants to begin empty, so that comes first.
 */
export function adviseToBeginEmpty(home: string, isWatched: boolean): Advise {
  return (error) => {
    if (!(error instanceof OvidError) || !aboutStoredData.has(error.code)) return error;
    const message = isWatched
      ? `The stored data do not fit. To begin empty, stop the grid, delete ${home}, and start it again. ` +
        `To keep them, mend this: ${error.message}`
      : `${error.message}. ${howToBeginEmpty(home, asFlag)}`;
    return new OvidError(error.code, message, { cause: error });
  };
}
