// Checks the tables of tables.ts against the rows from which they are derived, in slices.
//
//   list_entity  Each `fields` row has its row there, and each of its values in `list_value`.
//   list_text    Each `words` row has an id.
//   list_tally   Each tally is the number of its rows in `list_value`, or of its ids in FTS5. So
//                neither has a row too many.
//
// These functions are sent to threads as source code, so they call each other only through `parts`.

import type { Database } from "../database.ts";
import type { ListParts } from "./update.ts";

/** The tables to check. Those of a collection are named with a space and the collection. */
export const scrubbedListTables = (collections: readonly string[]): string[] =>
  ["", ...collections.map((collection) => ` ${collection}`)]
    .flatMap((index) => ["list_entity", "list_text", "list_tally"].map((table) => table + index));

export const listScrubParts = { scrubListSlice, scrubEntities, scrubTallies };

export type ListScrubParts = ListParts & typeof listScrubParts;

/** Checks one slice of a table, and returns where the next begins; undefined after the last. */
function scrubListSlice(
  allParts: ListScrubParts,
  store: Database,
  name: string,
  from: string,
): string | undefined {
  const [table, collection] = name.split(" ");
  const [parts, database] = allParts.inIndex(allParts, store, collection);
  const query = (sql: string) => parts.queryOf(database, sql);
  if (!parts.hasListTables(database) || query("select 1 from list_build")().length > 0) return;
  const require = (isRight: boolean) => {
    if (!isRight) throw new Error(`the table ${name} disagrees with the rows of its index`);
  };
  if (table === "list_tally") return parts.scrubTallies(parts, database, from, require);
  const limit = 256;
  const isEntity = table === "list_entity";
  const prefix = isEntity ? parts.fieldsPrefix : parts.wordsPrefix;
  const rows = query(`select substr(key, length(?1) + 1), ${isEntity ? "value" : "''"} from indexed
    where key >= ?1 || ?2 and key < rtrim(?1) || '!' order by key limit ${limit}`)(prefix, from);
  // The second lookup of a text is by its id, as a search makes it.
  const key = isEntity ? "key" : "(select key from list_text where id = own.id + 0)";
  const keys = query(`select ${key} from ${table} own where key >= ? order by key limit ${limit}`)(
    from,
  );
  require(keys.length === rows.length && keys.every(([key], at) => key === rows[at]?.[0]));
  if (isEntity) parts.scrubEntities(parts, database, rows as [string, string][], require);
  return rows.length < limit ? undefined : `${rows.at(-1)?.[0]}\x01`;
}

function scrubEntities(
  parts: ListScrubParts,
  database: Database,
  rows: readonly (readonly [key: string, text: string])[],
  require: (isRight: boolean) => void,
): void {
  const entityOf = parts.entityReaderOf(parts);
  const findField = parts.queryOf(database, parts.selectField);
  const findEntity = database.prepare("select * from list_entity where key = ?");
  const countValues = parts.queryOf(
    database,
    `select count(*) from json_each(?2) wanted cross join list_value
      on field = wanted.value ->> 0 and list_value.value = wanted.value ->> 1 and list_value.key = ?1`,
  );
  const fields = new Map<string, unknown[]>();
  for (const [key, text] of rows) {
    const entity = entityOf(text);
    const { key: _, ...columns } = findEntity.get(key) as Record<string, unknown>;
    const values: unknown[] = [];
    for (const [name, sortKeys] of entity.sortKeys) {
      if (!fields.has(name)) fields.set(name, findField(JSON.stringify(name))[0] ?? []);
      const [id, hasColumn, hasArrays] = fields.get(name) ?? [];
      const isFilled = Number(id) <= parts.listLayout.columnsMax || entity.sortable.includes(name);
      require(
        id !== undefined && (sortKeys.length === 1 || !!hasArrays) && (!isFilled || !!hasColumn),
      );
      if (isFilled) {
        require(columns[`c${id}`] === sortKeys.join(""));
        require(columns[`n${id}`] === (parts.summandOf(entity.fields, name) ?? null));
      }
      columns[`c${id}`] = columns[`n${id}`] = null;
      for (const sortKey of sortKeys) values.push([id, sortKey]);
    }
    require(Object.values(columns).every((value) => value === null));
    require(countValues(key, JSON.stringify(values))[0]?.[0] === values.length);
  }
}

/** @param from The field and the value of the last tally that was checked, as JSON. */
function scrubTallies(
  parts: ListScrubParts,
  database: Database,
  from: string,
  require: (isRight: boolean) => void,
): string | undefined {
  const query = (sql: string) => parts.queryOf(database, sql);
  const { tokenField, totalField } = parts.listLayout;
  let last: [field: number, value: string] = from === "" ? [totalField - 1, ""] : JSON.parse(from);
  const limit = 512;
  const after = "where (field, value) > (?, ?) order by field, value limit";
  const tallies = query(`select field, value, count, checksum from list_tally ${after} ${limit}`)(
    ...last,
  );
  const nextValue = query(`select field, value from list_value ${after} 1`);
  const countRows = query(
    "select count(*), -count(*) from list_value where field = ? and value = ?",
  );
  let countIds: ReturnType<typeof query> | undefined;
  let rowsLeft = 200_000;
  for (const [field, value, count, checksum] of tallies as [number, string, number, number][]) {
    if (rowsLeft < 0) break;
    let found: unknown[][];
    if (field === totalField) found = query("select count(*), -count(*) from list_entity")();
    else if (field === tokenField) {
      found = (countIds ??= query("select count(*), sum(rowid) from list_token(?)"))(`"${value}"`);
    } else {
      require(JSON.stringify(nextValue(...last)) === JSON.stringify([[field, value]]));
      found = countRows(field, value);
    }
    require(found[0]?.[0] === count && found[0][1] === checksum);
    rowsLeft -= count;
    last = [field, value];
  }
  if (rowsLeft < 0 || tallies.length === limit) return JSON.stringify(last);
  require(nextValue(...last).length === 0);
}
