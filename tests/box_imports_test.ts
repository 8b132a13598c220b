// Every box pays at its start for all that the command imports. What only some grids need is loaded on demand.

import { assert, assertEquals } from "@std/assert";
import { fromFileUrl, relative } from "@std/path";
import { ROOT, runDeno } from "../tools/files.ts";
import { slow } from "./rigs/slow.ts";

const onDemand = /^(agents\/(group|vr|paxos|gobby|replicated|gateway)|client|sim|web|master)\//;

/** The project's modules that are loaded before `entry` runs. */
async function loadedWith(entry) {
  const { roots, modules } = JSON.parse(await runDeno(["info", "--json", entry]));
  const imports = new Map(modules.map((each) => [each.specifier, each.dependencies ?? []]));
  const loaded = new Set(roots);
  for (const module of loaded) {
    for (const { code, isDynamic } of imports.get(module)) {
      if (code?.specifier?.startsWith("file:") && !isDynamic) loaded.add(code.specifier);
    }
  }
  return [...loaded].map((url) => relative(ROOT, fromFileUrl(url)));
}

slow.test("a box loads no consensus, client or simulator before its grid asks for them", async () => {
  const loaded = await loadedWith("cli/box/box.ts");
  assert(loaded.includes("core/host/host.ts"));
  assertEquals(loaded.filter((path) => onDemand.test(path)), []);
});

slow.test("canary: what a module imports through others is noticed", async () => {
  const loaded = await loadedWith("admin/restore/restore_groups.ts");
  assert(loaded.filter((path) => onDemand.test(path)).includes("agents/group/transfer.ts"));
});
