import { assertEquals, assertNotEquals } from "@std/assert";
import { join } from "@std/path";
import { changedFields, indexCodeOf } from "../../core/definitions/index_code.ts";
import { Folder } from "../../tests/rigs/boxes.ts";
import { readSources } from "./sources.ts";
import { readProgram, surroundingsOf } from "./surroundings.ts";

const index = "(s) => ({ big: isBig(s.n), day: new Date(s.at).getDay(), n: s.n })";
const helper = `import "tiers";
export const isBig = (n) => n > Number(process.env.LIMIT ?? process.env[\`MAX_\${"A"}\`]);`;
const project = {
  "agent.ts": 'import { isBig } from "./helper.ts";',
  "helper.ts": helper,
  "package.json": '{ "type": "module", "dependencies": { "tiers": "*" } }',
  "package-lock.json": "{}",
  "node_modules/tiers/package.json": '{ "name": "tiers", "version": "1.0.0" }',
  "node_modules/tiers/index.js": "",
};

async function codeOf(edits: Record<string, string>, env: Record<string, string>) {
  using folder = new Folder();
  for (const [name, text] of Object.entries({ ...project, ...edits })) folder.write(name, text);
  const sources = await readSources(join(folder.path, "agent.ts"));
  return { index, version: 1, derived: { surroundings: surroundingsOf(sources, env) } };
}

const reformatted = `// HOSTNAME\n${helper}`.replaceAll('"tiers";', "'tiers'").replace("(n)", "n");

const deploys = {
  "another folder": [{}, {}, []],
  "a variable that the code does not name": [{}, { HOSTNAME: "b" }, []],
  "a comment and another format": [{ "helper.ts": reformatted }, { HOSTNAME: "b" }, []],
  "an edited helper": [{ "helper.ts": helper.replace("n >", "n >=") }, {}, ["big"]],
  "a variable": [{}, { LIMIT: "5" }, ["big"]],
  "a variable with a computed name": [{}, { MAX_A: "5" }, ["big"]],
  "another package": [{ "node_modules/tiers/package.json": '{ "version": "2.0.0" }' }, {}, ["big"]],
  "another lock file": [{ "package-lock.json": '{ "packages": {} }' }, {}, ["big"]],
  "another time zone": [{}, { TZ: "Asia/Tokyo" }, ["big", "day"]],
} as const;

for (const [name, [edits, env, fields]] of Object.entries(deploys)) {
  Deno.test(`a deploy changes only the fields that may depend on it: ${name}`, async () => {
    const before = indexCodeOf(await codeOf({}, {}));
    assertEquals(changedFields(before, await codeOf(edits, env)), [...fields]);
  });
}

Deno.test("readProgram() has the files of the main module", async () => {
  assertNotEquals((await readProgram())?.files.size ?? 0, 0);
});
