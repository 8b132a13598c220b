// The backup of each export, and the commands with which the manual ships and restores it.

import { assert, assertEquals } from "@std/assert";
import { chainsIn } from "../../../admin/backup/pieces.ts";
import { pointsOf } from "../../../admin/backup/points.ts";
import { fileNameOf } from "../../../admin/folders.ts";
import { ifThere } from "../../../box/if_there.ts";
import { eventually } from "../../eventually.ts";
import { findProgram } from "../../rigs/programs.ts";
import { assertOutcome, counterType, deadlineMs, Site, siteTest } from "../shared/apply_support.ts";
import { cluster, composeIn, Engine, security } from "../shared/export_support.ts";
import { Running } from "../shared/support.ts";

const manual = ["operations/production.md", "reference/deployment.md"]
  .map((page) => Deno.readTextFileSync(new URL(`../../../docs/${page}`, import.meta.url))).join("");
const times = ["--backup-every=200", "--backup-keep=1h"];
const lacksRclone = findProgram("rclone") === undefined;

/** The line of the manual that begins with `start`, with `volume` for /data. */
function documented(start: string, volume: string): string {
  const line = manual.split("\n").find((line) => line.startsWith(start));
  assert(line !== undefined, `the manual has ${start}`);
  return line.replace("/data", volume).replace("remote:shop", "shipped");
}

async function shell({ workspace }: Site, script: string): Promise<void> {
  await using running = new Running([], {
    command: "sh",
    line: ["-c", script],
    cwd: workspace.path,
  });
  assertEquals((await running.end()).code, 0, running.stderr);
}

/** Waits for a point that is later than the call, and returns its time. */
async function nextPoint(folder: string): Promise<string> {
  const now = Date.now();
  const last = () => ifThere(() => pointsOf(chainsIn(folder)).at(-1)?.time) ?? 0;
  await eventually("the backup has a new point", () => last() > now, deadlineMs);
  return new Date(last()).toISOString();
}

async function add(site: Site, total: number, ...flags: string[]): Promise<void> {
  const message = '{"type":"add","key":"a"}';
  const outcome = await site.ovid(
    "send",
    "shop.json",
    "counter",
    message,
    `--timeout=${deadlineMs}`,
    ...flags,
  );
  assertOutcome(outcome, 0, `"total":${total},`);
}

async function stop(backup: Running): Promise<void> {
  backup.kill("SIGTERM");
  assertEquals((await backup.end()).code, 0, backup.stderr);
}

async function goBack(
  system: string,
  isSecure: boolean,
  site: Site,
  engine: Engine,
): Promise<void> {
  const { workspace, boxes: [first = "", second = ""] } = site;
  const read = system === "compose" ? composeIn(workspace.path) : cluster();
  async function exportGrid(box: string, ...flags: string[]) {
    const grid = site.write(
      "shop",
      { counter: { type: counterType, box } },
      isSecure ? { security } : {},
    );
    if (isSecure) assertOutcome(await site.ovid("keys", grid), 0);
    else flags.push("--insecure");
    assertOutcome(await site.ovid("export", system, grid, "--out=out.yaml", ...times, ...flags), 0);
    return read(Deno.readTextFileSync(workspace.file("out.yaml")));
  }
  const exported = await exportGrid(first);
  // As under a supervisor, the backup starts before the grid has begun.
  const backup = engine.startBackup(exported);
  await engine.begin(exported);
  const [host = ""] = engine.hosts;
  const reach = [`--at=${first}=${engine.addressOf(host)}`, ...isSecure ? [] : ["--insecure"]];
  const volume = workspace.file("containers/backup/data");
  await add(site, 1, ...reach);
  const until = await nextPoint(volume);
  await add(site, 2, ...reach);
  await nextPoint(volume);

  await shell(site, documented("umask 077 && rclone copy /data", volume));
  await shell(site, `mkdir wiped && ${documented("umask 077 && rclone copy /data", "wiped")}`);
  await shell(site, documented("mkdir -m 700 saved", volume));
  for (const copy of ["shipped", "saved"]) {
    assertEquals(Number(Deno.statSync(workspace.file(copy)).mode) & 0o777, 0o700, copy);
  }
  assertOutcome(await site.ovid("restore", "shop.json", "saved", `--until=${until}`), 0);
  await engine.update({ ...exported, boxes: new Map() });
  const unpack = documented("unpack=", `containers/${host}/data`);
  await shell(
    site,
    `${unpack}; tar -C .ovid/shop/${fileNameOf(first)} -cf - journal | sh -c "$unpack"`,
  );
  await engine.update(exported);
  await add(site, 2, ...reach);
  await nextPoint(volume);
  await stop(backup);

  // The backup of an export for a change has a grid file without the box that still runs.
  const change = await exportGrid(second, "--change");
  await engine.update(change);
  engine.startBackup(change);
  await nextPoint(volume);
  await engine.apply(change);
  await nextPoint(volume);
}

for (const system of ["compose", "kubernetes"]) {
  for (const isSecure of [false, true]) {
    Deno.test({
      name: `ovid export ${system} ${
        isSecure ? "with" : "without"
      } certificates: what rclone ships of the backup restores`,
      ignore: lacksRclone,
      async fn() {
        await using site = new Site(2);
        await using engine = new Engine(site.workspace.file("containers"));
        await goBack(system, isSecure, site, engine).catch((error) => {
          console.error(engine.logs);
          throw error;
        });
      },
    });
  }
}

siteTest(
  "ovid export systemd: the backup waits for its box, and restores",
  1,
  async (site, box) => {
    const grid = site.write("shop", { counter: { type: counterType, box } }, { security });
    assertOutcome(await site.ovid("keys", grid), 0);
    const { stdout } = await site.ovid(
      "export",
      "systemd",
      grid,
      ...times,
      "--backup-folder=my backup",
    );
    const line = ["-c", `exec ${/^ExecStart=(.*)/m.exec(stdout)?.[1]}`];
    await using backup = new Running([], { command: "sh", line });
    await site.start(grid, [box]);
    await add(site, 1);
    await nextPoint(site.workspace.file("my backup"));
    await stop(backup);
    await site.kill(box);
    await shell(site, "mv .ovid/shop before");
    assertOutcome(await site.ovid("restore", grid, "my backup"), 0);
    await site.start(grid, [box]);
    await add(site, 2);
  },
);
