// `deno task docs`: brings the references in docs/ up to date with the code. A page keeps its own text; only what stands
// between `<!-- deno task docs: NAME -->` and `<!-- end -->` is replaced.

import { join } from "@std/path";
import { alertsFile, realDurations } from "../../cli/export/alerts.ts";
import { readArguments } from "../arguments.ts";
import { ROOT, runDeno } from "../files.ts";
import { agentBlocks, gatewayBlocks } from "./agents.ts";
import { apiPages } from "./api.ts";
import { commandBlocks, protocolCommandBlocks } from "./commands.ts";
import { contractBlocks, deviceBlocks, protocolBlocks, serviceBlocks } from "./contract.ts";
import { faultBlocks } from "./faults.ts";
import { formatBlocks } from "./formats.ts";
import { gridBlocks, gridSchemaText, protocolGridBlocks } from "./grid.ts";

/** The generated parts of a page, by their names. */
type Blocks = Readonly<Record<string, string>>;

const pages: Readonly<Record<string, () => Blocks | Promise<Blocks>>> = {
  ...apiPages,
  "docs/reference/commands.md": commandBlocks,
  "docs/reference/contract.md": contractBlocks,
  "docs/reference/formats.md": formatBlocks,
  "docs/reference/grid.md": gridBlocks,
  "docs/reference/http.md": gatewayBlocks,
  "docs/reference/services.md": serviceBlocks,
  "docs/reference/simulator.md": faultBlocks,
  "docs/reference/protocols/agents.md": agentBlocks,
  "docs/reference/protocols/commands.md": protocolCommandBlocks,
  "docs/reference/protocols/contract.md": protocolBlocks,
  "docs/reference/protocols/devices.md": deviceBlocks,
  "docs/reference/protocols/grid.md": protocolGridBlocks,
};

const blockPattern = /^(<!-- deno task docs: (\w+) -->)$.*?^(<!-- end -->)$/gms;

/**
 * The page with these blocks between its markers.
 *
 * @throws {Error} unless the page has one place for each block, and no other.
 */
export function fillBlocks(path: string, page: string, blocks: Blocks): string {
  const places = Array.from(page.matchAll(blockPattern), ([, , name]) => name).sort().join(", ");
  const names = Object.keys(blocks).sort().join(", ");
  if (places !== names) {
    throw new Error(`Cannot fill ${path}: it has markers for [${places}], expected [${names}]`);
  }
  return page.replaceAll(
    blockPattern,
    (_, start, name, end) => `${start}\n\n${blocks[name]}\n\n${end}`,
  );
}

/** The files that are out of date, each with its new text. */
export async function staleReferences(): Promise<Map<string, string>> {
  const read = (path: string) => Deno.readTextFileSync(join(ROOT, path));
  const fresh = new Map([["docs/grid.schema.json", gridSchemaText()]]);
  fresh.set("docs/alerts.yml", await runDeno(["fmt", "--ext=yml", "-"], alertsFile(realDurations)));
  for (const [path, blocks] of Object.entries(pages)) {
    const filled = fillBlocks(path, read(path), await blocks());
    fresh.set(path, await runDeno(["fmt", "--ext=md", "-"], filled));
  }
  return new Map([...fresh].filter(([path, text]) => read(path) !== text));
}

if (import.meta.main) {
  readArguments("");
  const stale = await staleReferences();
  for (const [path, text] of stale) {
    await Deno.writeTextFile(join(ROOT, path), text);
    console.log(`wrote ${path}`);
  }
  if (stale.size === 0) console.log("the references are up to date");
}
