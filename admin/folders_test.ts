import { assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { dirname, join } from "@std/path";
import { Workspace } from "../tests/e2e/shared/support.ts";
import { writeGridRecord } from "../box/journal/grid_record.ts";
import { dataFolder, gridFolder, settleFolder } from "./folders.ts";
import { shareFolder } from "./shared_folder.ts";

const box = "127.0.0.1:1";

/** Does to a folder what the start of a box does. Returns the folder of the grid. */
function start(file: string, id: string): string {
  settleFolder(file);
  const journal = join(dataFolder(file, box), "journal");
  Deno.mkdirSync(journal, { recursive: true });
  writeGridRecord(journal, { id, foundedAt: 1, aliases: [], met: [box], number: 0, version: {} });
  return gridFolder(file);
}

function deploy(workspace: Workspace, release: string): void {
  Deno.mkdirSync(workspace.file(`releases/${release}/etc`), { recursive: true });
  Deno.symlinkSync(`releases/${release}`, workspace.file("next"));
  Deno.renameSync(workspace.file("next"), workspace.file("current"));
}

const share = (from: string, to: string) => shareFolder({ from, to, boxes: [box], added: [] });

for (const file of ["grid.json", "etc/grid.json"]) {
  Deno.test(`the data of current/${file} outlive each release, by whichever path it is named`, () => {
    using workspace = new Workspace();
    deploy(workspace, "1");
    const home = start(workspace.file(`current/${file}`), "shop");
    assertEquals(dirname(home), join(Deno.realPathSync(workspace.path), ".ovid"));
    deploy(workspace, "2");
    for (const folder of ["current", "releases/2", "releases/1"]) {
      assertEquals(gridFolder(workspace.file(`${folder}/${file}`)), home, folder);
    }
    Deno.removeSync(workspace.file("releases/1"), { recursive: true });
    assertEquals(start(workspace.file(`releases/2/${file}`), "shop"), home);
    assertNotEquals(gridFolder(workspace.file("current/other.json")), home);
  });
}

Deno.test("data that lie in a release are found from the next one, and missed when it is deleted", () => {
  using workspace = new Workspace();
  const file = workspace.file("current/grid.json");
  deploy(workspace, "1");
  Deno.mkdirSync(workspace.file("releases/1/.ovid/grid"), { recursive: true });
  const home = start(file, "shop");
  deploy(workspace, "2");
  assertEquals([gridFolder(file), home.includes("releases/1")], [home, true]);
  Deno.removeSync(workspace.file("releases/1"), { recursive: true });
  assertThrows(() => settleFolder(file), Error, "which is gone");
});

Deno.test("a release that was tried before its turn does not hide the data of current", () => {
  using workspace = new Workspace();
  const file = workspace.file("current/grid.json");
  deploy(workspace, "1");
  const home = start(file, "shop");
  Deno.mkdirSync(workspace.file("releases/2"));
  const trial = start(workspace.file("releases/2/grid.json"), "trial");
  deploy(workspace, "2");
  assertThrows(
    () => settleFolder(file),
    Error,
    `both ${home}, from earlier releases, and ${trial}`,
  );
  Deno.removeSync(trial, { recursive: true });
  assertEquals(start(file, "shop"), home);
});

Deno.test("a link in place of .ovid is its user's own, also behind current", () => {
  using workspace = new Workspace();
  deploy(workspace, "1");
  Deno.mkdirSync(workspace.file("shared"));
  Deno.symlinkSync("../../shared", workspace.file("releases/1/.ovid"));
  const home = start(workspace.file("current/grid.json"), "shop");
  assertEquals(Deno.realPathSync(home), Deno.realPathSync(workspace.file("shared/grid")));
});

Deno.test("shareFolder() gives a name that is used again to the second grid, and moves no data", () => {
  using workspace = new Workspace();
  const [shop, wages, next] = ["shop", "wages", "next"].map((name) =>
    workspace.file(`${name}.json`)
  );
  const homes = [start(shop, "shop"), start(wages, "wages")];
  for (const [index, file] of [shop, wages].entries()) {
    assertEquals(share(file, next), []);
    assertEquals([shop, wages, next].map(gridFolder), [...homes, homes[index]]);
  }
});

Deno.test("shareFolder() refuses the file of another grid", () => {
  using workspace = new Workspace();
  const [shop, wages] = ["shop", "wages"].map((name) => workspace.file(`${name}.json`));
  const homes = [start(shop, "shop"), start(wages, "wages")];
  assertThrows(() => share(shop, wages), Error, `${homes[1]} has the data of another grid`);
  assertEquals([shop, wages].map(gridFolder), homes);
});
