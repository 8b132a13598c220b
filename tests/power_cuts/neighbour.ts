// Another program that has a store open, as a backup tool or a `sqlite3` would. It closes the store
// when its input ends.

import { DatabaseSync } from "node:sqlite";

/** It `reads` in one long transaction, `idles` after one read, or idles with a `writable` store. */
export type Neighbour = "reads" | "idles" | "writable";

const [path = "", kind] = Deno.args;
const database = new DatabaseSync(path, { readOnly: kind !== "writable" });
database.exec("pragma busy_timeout = 60000");
if (kind === "reads") database.exec("begin");
database.exec("select 1 from sqlite_schema");
console.log("open");
await Deno.stdin.readable.pipeTo(new WritableStream());
database.close();
