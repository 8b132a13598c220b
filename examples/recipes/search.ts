// The activity of note.ts, for the document API of Elasticsearch or OpenSearch.

import process from "node:process";
import type { Activities } from "ovid";
import type note from "./note.ts";

export default {
  async reindex({ contents, revision }, { key, signal }) {
    const server = process.env.SEARCH_URL;
    if (server === undefined) throw new Error("set SEARCH_URL, such as http://127.0.0.1:9200");
    const url = `${server}/notes/_doc/${key}?version=${revision}&version_type=external`;
    const response = await fetch(url, {
      method: contents === null ? "DELETE" : "PUT",
      headers: { "Content-Type": "application/json" },
      body: contents && JSON.stringify(contents),
      signal,
    });
    await response.body?.cancel();
    const { ok, status } = response;
    // With 409, the index has this revision already, or a later one.
    if (ok || status === 409 || (status === 404 && contents === null)) return null;
    throw new Error(`the search index answered ${status}`);
  },
} satisfies Activities<typeof note>;
