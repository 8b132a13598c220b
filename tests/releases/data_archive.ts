// The files in data/: what a release stored, and what it said of that, as compressed JSON.

import { basename, dirname, fromFileUrl, join, relative } from "@std/path";
import { Buffer, isUtf8 } from "node:buffer";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";

const folder = fromFileUrl(new URL("data", import.meta.url));

export function writeArchive(name: string, content: unknown): void {
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 };
  const bytes = brotliCompressSync(JSON.stringify(content), { params });
  Deno.writeFileSync(join(folder, `${name}.json.br`), bytes);
}

// deno-lint-ignore no-explicit-any
export function readArchive(name: string): any {
  const bytes = brotliDecompressSync(Deno.readFileSync(join(folder, `${name}.json.br`)));
  return JSON.parse(new TextDecoder().decode(bytes));
}

/** The names of the archives that end like this. */
export function archiveNames(end: string): string[] {
  return Array.from(Deno.readDirSync(folder), ({ name }) => name.replace(".json.br", ""))
    .filter((name) => name.endsWith(end)).sort();
}

/**
 * Files by their paths. `bytes` counts the zeros at the end of a journal, and `text` does not. The text of a link to a
 * folder is its target. A file that is not UTF-8, such as a store, has one character for each byte.
 */
export type Files = Record<
  string,
  {
    readonly text: string;
    readonly bytes: number;
    readonly isLink?: true;
    readonly isBinary?: true;
  }
>;

export function readFiles(root: string, path = root): Files {
  const { isDirectory, isSymlink, size } = Deno.lstatSync(path);
  if (isSymlink) {
    return { [relative(root, path)]: { text: Deno.readLinkSync(path), bytes: 0, isLink: true } };
  }
  if (isDirectory) {
    const below = Array.from(
      Deno.readDirSync(path),
      ({ name }) => readFiles(root, join(path, name)),
    );
    return Object.assign({}, ...below);
  }
  // A box never reads its reserve of disk space, whose random bytes do not compress.
  if (basename(path) === "reserve") return { [relative(root, path)]: { text: "", bytes: size } };
  const all = Deno.readFileSync(path);
  const used = all.subarray(0, all.findLastIndex((byte) => byte !== 0) + 1);
  const isBinary = !isUtf8(used);
  const text = Buffer.from(used).toString(isBinary ? "latin1" : "utf8");
  return { [relative(root, path)]: { text, bytes: all.length, ...isBinary && { isBinary } } };
}

export function writeFiles(root: string, files: Files): void {
  for (const [name, { text, bytes, isLink, isBinary }] of Object.entries(files)) {
    const path = join(root, Deno.build.os === "windows" ? name.replaceAll(":", "_") : name);
    Deno.mkdirSync(dirname(path), { recursive: true });
    if (isLink) {
      // A junction needs no privilege, but the whole path.
      if (Deno.build.os !== "windows") Deno.symlinkSync(text, path);
      else Deno.symlinkSync(join(dirname(path), text), path, { type: "junction" });
      continue;
    }
    Deno.writeFileSync(path, Buffer.from(text, isBinary ? "latin1" : "utf8"));
    Deno.truncateSync(path, bytes);
  }
}
