// A box of 0.6.0 would ignore `search`, `fields` and `sum` in a list or a count, and give a wrong result. So a question
// with one of them has a mark that such a box refuses. The mark stays on it through the proxy, up to each shard.

type NewOptions = { readonly [Option in "search" | "fields" | "sum"]?: unknown };

/** Adds the mark, if the question needs it. 0.6.0 accepts only an array as `unknownOptions`. */
export function markNewOptions<Question extends object>(question: Question): Question {
  const { search = "", fields, sum }: NewOptions = question;
  const hasNew = search !== "" || fields !== undefined || sum !== undefined;
  return hasNew ? { ...question, unknownOptions: null } : question;
}

/** Replaces the reason for which a box of 0.6.0 refuses the mark. Any other reason is returned as it is. */
export const explainNewOptions = (why: string): string =>
  why === "unknownOptions: expected an array of names"
    ? "a box of the agent runs Ovid 0.6.0, which has no search, fields or sum; upgrade all of its boxes"
    : why;
