// `ovid entities`: lists the entities of a running agent, a page at a time, counts them, or adds up a field.

import { countAll, fillPage } from "../../client/pages.ts";
import { inColumns } from "../../core/text/wording.ts";
import type { EntitySummary, FailedEntity, Page } from "../../core/messages/inspection.ts";
import { queryLimits } from "../../core/messages/list_query.ts";
import {
  describeIncomplete,
  largestCounts,
  type ListQuery,
} from "../../core/messages/list_steps.ts";
import { pastable, repeatFlags } from "../grid/next_command.ts";
import { startOfError } from "../operate/pending.ts";
import { type Command, exitCodes, givenFlags, type ParsedArguments } from "../shell/command.ts";
import { print, printError } from "../shell/output.ts";
import { ProgressLine } from "../shell/progress.ts";
import { describeStrayCharacters, readEntityQuery } from "./entity_query.ts";
import {
  exampleShop,
  inspectorFlags,
  openInspector,
  type OperatorClient,
  pagingFlags,
} from "./inspector.ts";
import { withDates } from "../../core/text/index_time.ts";
import { errorCell } from "./work_text.ts";
import { printable } from "../../core/text/escape.ts";

/** The flags that ask for a count or a sum instead of a list. */
const totalFlags = ["count", "count-by", "sum"];

export const command: Command = {
  name: "entities",
  synopsis: "GRID AGENT",
  doc:
    `Lists the entities of an agent with keyedBy, with the fields of its index and the errors of their work, or counts them.
A list needs the right to control.

A condition is FIELD=VALUE; an array matches by any of its elements. Give a field several values to find any of them.
FIELD!=VALUE finds all other entities, also those without the field. Repeat 'FIELD&=VALUE' for an array with all the values.
A sortable field can also be compared with >, >=, <, <= and ^= (begins with). Quote those for the shell, as in
--where 'at>=100'. For the newest runs of a workflow, use --order-by startedAt:desc.
A sortable field with times in milliseconds also takes a day in UTC, or a time with a zone, as in
--where startedAt=2027-01-05, --where 'startedAt!=2027-01-05' or --where 'startedAt>=2027-01-05T14:30Z'.`,
  operands: [2, 2],
  hasDefaultGrid: true,
  repeatable: ["where", "order-by", "fields"],
  alternatives: [
    ...["failing", "order-by", "fields", "ask", "partial"].map((flag) => [...totalFlags, flag]),
    [...totalFlags, "offset", "after"],
    ...["failing", "fields", "ask"].map((flag) => ["rows", flag]),
    ["count", "sum", "limit"],
  ],
  flags: {
    "--rows NAME": "Take the rows of this collection; --where key=KEY takes those of one entity",
    "--where CONDITION": "Take only those whose index meets this condition; repeat it for more",
    "--search TEXT": "Take only those whose text has all these words; the last one is a prefix",
    "--failing":
      "List only those whose state does not fit the code, or whose work fails; a handled failure counts only in a failed run",
    "--order-by FIELD":
      "Sort by a sortable field, or in reverse with FIELD:desc; repeat it to break ties; default: by key",
    "--fields FIELD,...": "Show only these fields of the index; default: all",
    "--ask QUERY":
      "Show each one's answer to a query, given as its type, or as JSON without the key",
    "--count": "Print only how many there are",
    "--count-by FIELD": "Count them for every value of a field, or for the --limit most common",
    "--sum FIELD": "Print only the sum of a field's numbers",
    "--offset N": `Skip the first N, up to ${queryLimits.offset}`,
    ...pagingFlags,
    "--partial": "Succeed even if the page lacks entities, such as one whose query has failed",
    ...inspectorFlags,
  },
  examples: {
    "ovid entities examples/shop/grid.json orders": { doc: "The first orders", ...exampleShop },
    "ovid entities examples/shop/grid.json orders --where item=tea --where item=jam --ask get": {
      doc: "The orders of either item, each with its answer to the query get",
      ...exampleShop,
    },
    "ovid entities examples/shop/grid.json orders --count-by status": {
      doc: "How many orders have each status",
      ...exampleShop,
    },
  },
  async run(call) {
    const query = readEntityQuery(call);
    const isCount = givenFlags(call, totalFlags).length > 0;
    const verb = isCount ? "count" : "list";
    await using inspector = await openInspector(call, `${verb} the entities of`);
    const progress = new ProgressLine();
    const report = (count: number) =>
      progress.show(() =>
        `${count} ${isCount ? "counted" : "found"} after ${progress.seconds.toFixed(0)} s`
      );
    if (isCount) {
      const counting = countLines(inspector, call, query, report);
      print((await counting.finally(() => progress.end())).join("\n"));
      return exitCodes.fine;
    }
    const page = await fillPage(
      { ...query, failing: call.has("failing") },
      (step) => inspector.ask("ovid.entities", step),
      report,
    ).finally(() => progress.end());
    print(listLines(inspector, call, page).join("\n"));
    const lack = call.has("partial") ? undefined : describeIncomplete(page, "--partial");
    if (lack === undefined) return exitCodes.fine;
    printError(`ovid: ${printable(lack)}`);
    return exitCodes.failure;
  },
};

function warnOfStrayCharacters(call: ParsedArguments): void {
  const hint = describeStrayCharacters(call.values("where"));
  if (hint !== undefined) printError(`warning: ${hint}`);
}

async function countLines(
  { agent, ask }: OperatorClient,
  call: ParsedArguments,
  { rows, where, search, asText, limit }: ListQuery,
  report: (count: number) => void,
): Promise<string[]> {
  const by = call.value("count-by");
  const sum = call.value("sum");
  const question = { rows, where, search, asText, by, sum };
  const all = await countAll(question, (step) => ask("ovid.count", step), report);
  if (all.count === 0) warnOfStrayCharacters(call);
  if (sum !== undefined) return [JSON.stringify(call.has("json") ? { sum: all.sum } : all.sum)];
  if (by === undefined) {
    return [JSON.stringify(call.has("json") ? { count: all.count } : all.count)];
  }
  const counts = largestCounts(all, limit);
  if (call.has("json")) return [JSON.stringify({ counts })];
  if (counts.length === 0) {
    return [`${agent} has no such ${nounOf(call)} with a value for ${pastable(by)}`];
  }
  return [
    ...inColumns([[by, "COUNT"], ...counts.map(({ value, count }) => [cellOf(value), `${count}`])]),
    ...all.counts.size > counts.length
      ? ["", `Showing ${counts.length} of ${all.counts.size} values; --limit sets how many`]
      : [],
  ];
}

function listLines(
  { agent, lineOf }: OperatorClient,
  call: ParsedArguments,
  page: Page<EntitySummary>,
): string[] {
  const { items, failed = [], next } = page;
  if (items.length + failed.length === 0) warnOfStrayCharacters(call);
  const noun = nounOf(call);
  if (call.has("json")) return [JSON.stringify({ [noun]: items, failed: page.failed, next })];
  const example = failed[0] ?? items.find(({ failing }) => failing) ?? items[0];
  if (example === undefined) {
    const filters = givenFlags(call, ["where", "search", "after", "offset", "failing"]);
    if (filters.length === 0) return [`${agent} has no ${noun}`];
    const all = lineOf("entities", [], repeatFlags(call, ["rows"]));
    return [`${agent} has no such ${noun}`, `To list all: ${all}`];
  }
  const kept = repeatFlags(call, [
    "rows",
    "where",
    "search",
    "order-by",
    "fields",
    "ask",
    "failing",
    "limit",
    "partial",
  ]);
  return [
    ...items.length > 0 ? [...(noun === "rows" ? tableOfRows : tableOf)(items), ""] : [],
    ...failed.length > 0 ? [...tableOfFailed(failed), ""] : [],
    `To see one: ${lineOf("entity", [example.key])}`,
    ...next ? [`To list more: ${lineOf("entities", [], [...kept, "--after", next])}`] : [],
  ];
}

const nounOf = (call: ParsedArguments): string =>
  call.value("rows") === undefined ? "entities" : "rows";

function tableOfRows(rows: readonly EntitySummary[]): string[] {
  const cells = rows.map(({ key, id, row }) => [pastable(key), cellOf(id), JSON.stringify(row)]);
  return inColumns([["KEY", "ID", "ROW"], ...cells]);
}

function tableOfFailed(failed: readonly FailedEntity[]): string[] {
  const rows = failed.map(({ key, code, why }) => [pastable(key), `${code}: ${startOfError(why)}`]);
  return inColumns([["KEY", "NO ANSWER"], ...rows]);
}

function cellOf(value: unknown): string {
  return Array.isArray(value) ? `[${value.map(cellOf).join(", ")}]` : pastable(`${value}`);
}

/** The table of entities. Field names keep their case in the header, since --where needs it. */
function tableOf(entities: readonly EntitySummary[]): string[] {
  const fields = [...new Set(entities.flatMap(({ index = {} }) => Object.keys(index)))];
  return inColumns([
    [
      "KEY",
      ...fields,
      entities.some(({ failing, problem }) => failing ?? problem) ? "FAILING" : "",
      entities.some(({ answer }) => answer !== undefined) ? "ANSWER" : "",
    ],
    ...entities.map(({ key, index = {}, failing, problem, answer }) => [
      pastable(key),
      ...fields.map((field) =>
        Object.hasOwn(index, field) ? cellOf(withDates(field, index[field])) : "-"
      ),
      problem === undefined && failing !== undefined
        ? `${failing.name}: ${errorCell(failing)}`
        : startOfError(problem ?? ""),
      JSON.stringify(answer) ?? "",
    ]),
  ]);
}
