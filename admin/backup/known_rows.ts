// The rows that a chain has of a store, while a new scan is compared with them. They are in a temporary file, which the
// system deletes however the process ends.

import { createHash } from "node:crypto";
import { loadModules } from "../../box/store/database.ts";

/** The longest value that is kept as it is. A longer one is kept as its hash. */
const plainLengthMax = 64;

export class KnownRows implements Disposable {
  readonly #database = new (loadModules().DatabaseSync)("");
  readonly #decoder = new TextDecoder();
  readonly #encoder = new TextEncoder();

  constructor() {
    this.#database.exec(`pragma journal_mode = off; pragma cache_size = -16000;
      create table known (row text primary key, digest text) without rowid; begin`);
  }

  /** Takes the next lines of the chain. */
  add(lines: Uint8Array): void {
    const put = this.#database.prepare("insert or replace into known values (?, ?)");
    for (const line of this.#split(lines)) put.run(...rowOf(line));
  }

  /** Returns the lines that the chain lacks. Each row is compared only once: if it comes again, it has changed. */
  takeNew(lines: Uint8Array): Uint8Array {
    const takeEqual = this.#database.prepare("delete from known where row = ? and digest = ?");
    const take = this.#database.prepare("delete from known where row = ?");
    let text = "";
    for (const line of this.#split(lines)) {
      const [row, digest] = rowOf(line);
      if ((takeEqual.run(row, digest) as { changes: number }).changes > 0) continue;
      take.run(row);
      text += `${line}\n`;
    }
    return this.#encoder.encode(text);
  }

  /** The lines that delete the rows that the scan did not find. */
  *deletions(): Generator<Uint8Array, void> {
    const next = this.#database.prepare(
      "select row from known where row > ? and digest != '' order by row limit 4096",
    );
    for (let after: string | undefined = ""; after !== undefined;) {
      const rows = next.all(after) as { row: string }[];
      yield this.#encoder.encode(rows.map(({ row }) => `${row}\n`).join(""));
      after = rows.at(-1)?.row;
    }
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }

  #split(lines: Uint8Array): string[] {
    return this.#decoder.decode(lines).split("\n").slice(0, -1);
  }
}

/** The table and key of a line, and a digest of the rest, which is empty for a deleted row. */
function rowOf(line: string): [row: string, digest: string] {
  const end = line.indexOf("\t", line.indexOf("\t") + 1);
  if (end < 0) return [line, ""];
  const rest = line.slice(end);
  return [
    line.slice(0, end),
    rest.length <= plainLengthMax ? rest : createHash("sha256").update(rest).digest("base64"),
  ];
}
