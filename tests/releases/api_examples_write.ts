// Stores the examples of a release that are grids with their code. For a new release:
//
//   deno run -A tests/releases/api_examples_write.ts SOURCE | gzip -9n > tests/releases/api/VERSION_examples.json.gz

import { join } from "@std/path";
import { readFiles } from "./data_archive.ts";

/** These are labs or whole programs, or need certificates or packages. */
const leftOut = /^(agent_lab|conduit|embedded|hono|lab|machines|raft_lab)\//;

const texts = Object.entries(readFiles(join(Deno.args[0] ?? ".", "examples")))
  .filter(([name]) => /\.(ts|json)$/.test(name) && !leftOut.test(name))
  .map(([name, { text }]) => [name, text])
  .sort();

console.log(JSON.stringify(Object.fromEntries(texts)));
