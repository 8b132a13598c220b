// The services that a release has stored open whole, and go on. write.ts has made the archives, and tasks.ts says what is
// in them. If a test here fails, do not write them again: users have such data.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { crc32c } from "../../../core/data/crc.ts";
import { slow, verySlow } from "../../rigs/slow.ts";
import { readArchive } from "../data_archive.ts";
import { startsInGate, tierOfArchive } from "../tiers.ts";
import { type ServiceArchive, serviceArchiveNames } from "./archive.ts";
import { checkOpensWhole } from "./check.ts";
import { Site } from "./site.ts";

for (const name of serviceArchiveNames().filter(startsInGate)) {
  const tier = tierOfArchive(name, { slow, verySlow });
  tier.test(
    `${name} has its entities and its answers, and its pending work ends once`,
    async () => {
      using site = new Site(readArchive(name));
      await site.restoreIfBackup();
      // Several boxes take seconds for each start. ../e2e/service_test.ts gives them both.
      await checkOpensWhole(site, name.includes("_one_") ? {} : { starts: [1] });
    },
  );
}

slow.test("new code of an agent upgrades an entity in a snapshot of 8cd9f530 once", async () => {
  using site = new Site(readArchive("8cd9f530_service_one_snapshot"));
  const path = join(site.folder, "diary.ts");
  const code = Deno.readTextFileSync(path);
  const raised = code.replace("version: number = 2", "version: number = 3")
    .replace(/^( +)upgrade\(stored\) \{$([^]*?^\1\}),$/m, "$1upgrade: { 3(stored) {$2 },");
  Deno.writeTextFileSync(path, raised);
  for (const start of ["first", "second"]) {
    await using running = await site.start(-1);
    for (const agent of ["keyed", "plain"]) {
      const { lines } = await running.clientOf(agent).ask({ type: "read", key: "written 1" });
      assertEquals(lines, ["one", "two", "upgraded to 3"], `${agent}, at the ${start} start`);
    }
  }
});

/** An archive without some records of its journal. The checksums are right, so no box can tell. */
function without(lost: RegExp): ServiceArchive {
  const archive: ServiceArchive = readArchive("8cd9f530_service_one_journal");
  const [path = "", { text } = { text: "" }] =
    Object.entries(archive.files).find(([path]) => path.endsWith("/journal-1")) ?? [];
  assert(lost.test(text), `no record matches ${lost}`);
  const encode = (text: string) => new TextEncoder().encode(text);
  const groups = /^group \w+ (\d+) \d+\n((?:(?:keyed|plain) [^\n]*\n)+)/gm;
  const edited = text.replaceAll(groups, (_, sequence: string, lines: string) => {
    // A record that changes nothing takes its place, since no group may be empty.
    const body = lines.split("\n").map((line) => lost.test(line) ? 'plain {"key":""}' : line)
      .join("\n");
    const rest = `${sequence} ${`${encode(body).length}`.padStart(10, "0")}\n${body}`;
    return `group ${crc32c(encode(rest)).toString(16).padStart(8, "0")} ${rest}`;
  });
  const journal = { text: edited, bytes: encode(edited).length };
  return { ...archive, files: { ...archive.files, [path]: journal } };
}

const canaries = [
  ["a record of an entity", /^keyed \["written 1".*"two"/m, 'stored lines of "written 1" of keyed'],
  [
    "an idempotency key",
    /^keyed .*"served".*written 2, request 1/m,
    'idempotency key "written 2, request 1" of keyed',
  ],
  ["an alarm", /^keyed .*"begun".*alarm 1/m, '"alarm 1" of keyed'],
  ["an activity", /^plain .*"begun".*activity 2/m, '"activity 2" of plain'],
  ["a question", /^keyed .*"begun".*with a timeout 1/m, '"question with a timeout 1" of keyed'],
] as const;

for (const [what, lost, message] of canaries) {
  Deno.test(`canary: the check fails for an archive that has lost ${what}`, async () => {
    using site = new Site(without(lost));
    // The error names all work that is open, so it has the lost piece however slow the machine is.
    await assertRejects(() => checkOpensWhole(site, { withinMs: 0 }), Error, message);
  });
}

Deno.test("a backup of a release is refused if it lacks a file", async () => {
  const archive: ServiceArchive = readArchive("8cd9f530_service_one_backup");
  const files = Object.entries(archive.files).filter(([path]) => !/snapshot-\d+$/.test(path));
  using site = new Site({ ...archive, files: Object.fromEntries(files) });
  await assertRejects(() => site.restoreIfBackup(), Error, "snapshot-");
});
