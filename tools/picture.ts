// `deno task picture`: writes the README's picture, a screenshot of the simulator's report on the
// README's own bug. It needs Chromium, and runs the sources unless OVID_PROGRAM names an executable.

import { join, SEPARATOR, toFileUrl } from "@std/path";
import type { Page } from "playwright-core";
import { hasBrowser, withPage } from "../tests/e2e/shared/browser.ts";
import { ovid } from "../tests/e2e/shared/support.ts";
import { readArguments, runTool } from "./arguments.ts";
import { ROOT } from "./files.ts";
import { inScratch } from "./scratch.ts";

const PICTURE = "docs/testing/report.png";
const PICTURE_BYTES_MAX = 150_000;

/** The least width at which the report has two columns. GitHub shrinks it only a little. */
const WIDTH = 1000;

/** The exit code of a simulation that has found a safety failure. */
const SAFETY_FAILURE = 10;

/** Simulates the README's service in `folder`, and returns the path of the report. */
async function writeReport(folder: string): Promise<string> {
  const readme = await Deno.readTextFile(join(ROOT, "README.md"));
  // A block of code is a file if its first line is a comment with the file's name.
  for (const [text, name = ""] of readme.matchAll(/^\/\/ (\w+\.\w+)\n.*?(?=^```)/gms)) {
    await Deno.writeTextFile(join(folder, name), text);
  }
  const args = /^\$ ovid (sim .*)$/m.exec(readme)?.[1]?.split(" ");
  if (args === undefined) throw new Error('Cannot find the command "ovid sim" in README.md');
  const report = join(folder, "report.html");
  const { code, stdout, stderr } = await ovid([...args, "--report", report], { cwd: folder });
  if (code === SAFETY_FAILURE) return report;
  throw new Error(
    `The README's simulation exited with ${code}, expected ${SAFETY_FAILURE}:\n${stdout}${stderr}`,
  );
}

/** Takes a screenshot of the report, from its title to the legend of its timeline. */
async function photograph(page: Page, folder: string): Promise<Uint8Array> {
  await page.setViewportSize({ width: WIDTH, height: WIDTH });
  // The title has the full path of the file that threw, which differs in every run.
  await page.locator("h1").evaluate((title, prefix) => {
    title.textContent = title.textContent.replaceAll(prefix, "");
  }, folder + SEPARATOR);
  if ((await page.locator("main").innerText()).includes(folder)) {
    throw new Error(`The report shows the path "${folder}" outside its title`);
  }
  const legend = await page.locator(".legend").boundingBox();
  if (legend === null) throw new Error("Cannot find the legend of the report's timeline");
  const height = Math.ceil(legend.y + legend.height);
  return await page.screenshot({ clip: { x: 0, y: 0, width: WIDTH, height } });
}

async function writePicture(folder: string): Promise<void> {
  await withPage(toFileUrl(await writeReport(folder)).href, async (page) => {
    const picture = await photograph(page, folder);
    if (picture.length > PICTURE_BYTES_MAX) {
      throw new Error(
        `The picture has ${picture.length} bytes, expected at most ${PICTURE_BYTES_MAX}`,
      );
    }
    await Deno.writeFile(join(ROOT, PICTURE), picture);
    console.log(`${PICTURE}: ${Math.round(picture.length / 1000)} kB`);
  });
}

if (import.meta.main) {
  await runTool(async () => {
    readArguments("");
    if (!hasBrowser) throw new Error("Cannot find Chromium: put chromium on your PATH");
    // The report has real paths, and on macOS the temporary folder is behind a link.
    await inScratch((folder) => writePicture(Deno.realPathSync(folder)));
  });
}
