// Loads a drawn plugin before and after each edit. The model is the plugin itself: a field whose
// values differ must wait, and a field that the edit cannot reach must not.

import { join } from "@std/path";
import { loadPlugin } from "../../../box/plugins/load.ts";
import { readSources, type Sources } from "../../../box/plugins/sources.ts";
import { withSurroundings } from "../../../box/plugins/surroundings.ts";
import { indexChangeOf } from "../../../core/definitions/index_code.ts";
import { seededRandom } from "../../../core/random.ts";
import { Folder } from "../../rigs/boxes.ts";
import { drawPlugin, wayNames } from "./plugins.ts";

/** Changes what the analysis is told, so that it goes wrong. */
export type Canary = (sources: Sources) => Sources;

async function load(files: Record<string, string>, bundled: boolean, canary?: Canary) {
  using folder = new Folder();
  for (const [name, text] of Object.entries(files)) folder.write(name, text);
  const file = join(folder.path, "agent.ts");
  let { definition } = await loadPlugin(file, { bundled });
  if (canary) {
    definition = await withSurroundings(definition, async () => canary(await readSources(file)));
  }
  const states = [1, 7].map((n) => ({ n }));
  const rows = states.map((state) => ({
    ...definition.index(state),
    "(search)": definition.search(state),
  }));
  return { definition, valuesOf: (field: string) => rows.map((row) => row[field]).join() };
}

/** Returns what is wrong for one seed, and the ways in which an edit has changed a value. */
export async function tryReach(seed: number, canary?: Canary) {
  const random = seededRandom(BigInt(seed));
  const plugin = drawPlugin(random, wayNames[seed % wayNames.length]);
  // The two loaders spell a function in different ways.
  const loadWith = (edit?: number) => load(plugin.files(edit, `s${seed}`), random() < 0.15, canary);
  const before = await loadWith();
  const { code } = indexChangeOf(undefined, before.definition, false);
  const problems: string[] = [];
  const effective = new Set<string>();
  for (const [at, { way, fields }] of [...plugin.edits].entries()) {
    const after = await loadWith(at);
    const waiting = indexChangeOf(code, after.definition, false).fields;
    const edit = `seed ${seed}, form ${plugin.form}, edit ${at} of ${way}`;
    for (const field of ["a", "b", "x", "(search)"]) {
      const waits = waiting.includes(field) || waiting.includes("*");
      const differs = before.valuesOf(field) !== after.valuesOf(field);
      if (differs) effective.add(way);
      if (differs && !waits) problems.push(`stale: ${field}, ${edit}`);
      if (waits && fields?.includes(field) === false) problems.push(`needless: ${field}, ${edit}`);
    }
  }
  return { problems, effective };
}
