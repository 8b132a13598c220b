// `ovid entities`: lists the entities of a running agent, a page at a time.

import { fillPage } from "../../client/pages.ts";
import { inColumns, quote } from "../../core/config/wording.ts";
import type { EntitySummary } from "../../core/messages/inspection.ts";
import { pastable } from "../grid/next_command.ts";
import { shortError } from "../operate/pending.ts";
import { type Call, type Command, exitCodes, UsageError } from "../shell/command.ts";
import { print } from "../shell/output.ts";
import {
  exampleShop,
  inspectorFlags,
  nextPageFlags,
  openInspector,
  pagingFlags,
  readPaging,
} from "./inspector.ts";

export const command: Command = {
  name: "entities",
  synopsis: "GRID AGENT",
  doc:
    `Lists the entities of an agent with keyedBy in the order of their keys, with the fields of its index and the errors of
their work. It needs the right to control.`,
  operands: [2, 2],
  repeatable: ["where"],
  flags: {
    "--where FIELD=VALUE": "List only those whose index has this value; repeat it for more fields",
    "--failing":
      "List only those whose state does not fit the code, or whose work fails or has given up lately",
    ...pagingFlags,
    ...inspectorFlags,
  },
  examples: {
    "ovid entities examples/shop/grid.json orders": { doc: "The first orders", ...exampleShop },
  },
  async run(call) {
    const [where, failing, paging] = [readWhere(call), call.has("failing"), readPaging(call)];
    await using inspector = await openInspector(call, "list the entities of");
    const { agent, ask, lineOf } = inspector;
    const { items, next } = await fillPage(
      paging,
      (page) => ask("ovid.entities", { where, failing, asText: true, ...page }),
    );
    const filters = [
      ...call.values("where").flatMap((each) => ["--where", each]),
      ...failing ? ["--failing"] : [],
    ];
    const example = items.find(({ failing }) => failing) ?? items[0];
    if (call.has("json")) print(JSON.stringify({ entities: items, next }));
    else if (example === undefined) {
      const isAll = filters.length === 0 && paging.after === undefined;
      print(
        isAll
          ? `${agent} has no entities`
          : `${agent} has no such entities\nTo list all: ${lineOf("entities")}`,
      );
    } else {
      print([...tableOf(items), "", `To see one: ${lineOf("entity", [example.key])}`].join("\n"));
      if (next !== undefined) {
        print(
          `To list more: ${lineOf("entities", [], [...filters, ...nextPageFlags(call, next)])}`,
        );
      }
    }
    return exitCodes.fine;
  },
};

function readWhere(call: Call): Record<string, string> {
  const where = new Map<string, string>();
  for (const text of call.values("where")) {
    const [, field, value = ""] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
    if (field === undefined) {
      throw new UsageError(`Cannot use ${quote(text)} for --where, expected FIELD=VALUE`);
    }
    if (where.has(field)) {
      throw new UsageError(
        `Cannot use --where twice for ${quote(field)}, expected one value for each field`,
      );
    }
    where.set(field, value);
  }
  return Object.fromEntries(where);
}

/** The fields keep their case, as --where needs them. */
function tableOf(entities: readonly EntitySummary[]): string[] {
  const fields = [...new Set(entities.flatMap(({ index = {} }) => Object.keys(index)))];
  return inColumns([
    [
      "KEY",
      ...fields,
      entities.some(({ failing, problem }) => failing ?? problem) ? "FAILING" : "",
    ],
    ...entities.map(({ key, index = {}, failing, problem }) => [
      pastable(key),
      ...fields.map((field) => Object.hasOwn(index, field) ? pastable(`${index[field]}`) : "-"),
      problem !== undefined
        ? shortError(problem)
        : failing === undefined
        ? ""
        : `${failing.name}: ${shortError(failing.error ?? "")}`,
    ]),
  ]);
}
