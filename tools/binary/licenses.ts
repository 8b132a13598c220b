// Collects the licences of Ovid and of all that the executable and the npm package contain, as one text.

import { join } from "@std/path";
import { ROOT } from "../files.ts";

/** The part of a package's manifest that we use. */
interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly repository?: string | { readonly url: string };
}

const licenseFile = /^(licen[cs]e|copying|notice|copyrightnotice)(\.|$)/i;

/**
 * The licences of Ovid, of Deno, and of the packages in `folders`. Each says where its source is, which the Eclipse Public
 * License requires.
 *
 * @throws {Error} if a package has no licence file.
 */
export async function licensesText(folders: Iterable<string>): Promise<string> {
  const deno = await Deno.readTextFile(join(ROOT, "tools/binary/deno_license.txt"));
  const packages: string[] = [];
  for (const folder of folders) {
    const { name, version, license, repository }: Manifest = JSON.parse(
      await Deno.readTextFile(join(folder, "package.json")),
    );
    // This build of Deno's standard library has no such file. Each module names the Deno authors and the MIT licence.
    const text = name === "deno-std" ? deno : await readLicense(folder);
    if (text === "") {
      throw new Error(`Cannot bundle ${name}: there is no licence file in ${folder}`);
    }
    const url = typeof repository === "object" ? repository.url : repository;
    const title = `${name} ${version}${license === undefined ? "" : ` (${license})`}`;
    packages.push(section(title, url ?? `the npm package ${name}`, text));
  }
  return [
    `== Ovid\n\n${await Deno.readTextFile(join(ROOT, "LICENSE"))}`,
    section(`Deno ${Deno.version.deno} (MIT)`, "https://github.com/denoland/deno", deno),
    ...packages.sort(),
  ].join("\n");
}

function section(title: string, source: string, text: string): string {
  return `== ${title}\nSource: ${source}\n\n${text.trimEnd()}\n`;
}

async function readLicense(folder: string): Promise<string> {
  const entries = await Array.fromAsync(Deno.readDir(folder));
  const names = entries.map(({ name }) => name).filter((name) => licenseFile.test(name)).sort();
  return (await Promise.all(names.map((name) => Deno.readTextFile(join(folder, name))))).join("\n");
}
