import { assertEquals } from "@std/assert";
import { gunzipSync } from "node:zlib";
import { unpackTar } from "modern-tar";
import { packageArchive } from "./tar.ts";

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

const longPath = `${"folder/".repeat(20)}é.ts`;
const files: [string, Uint8Array][] = [
  ["ovid", encode("#!/bin/sh\n")],
  [longPath, encode("export {};\n")],
  ["empty", encode("")],
];

Deno.test("packageArchive() keeps whole paths, marks scripts, and has no time or owner", async () => {
  const entries = await unpackTar(gunzipSync(await packageArchive(new Map(files))));
  assertEquals(
    entries.map(({ header: { name, size, mode, mtime, uid } }) => [name, size, mode, mtime, uid]),
    [
      ["package/empty", 0, 0o644, new Date(0), 0],
      [`package/${longPath}`, 11, 0o644, new Date(0), 0],
      ["package/ovid", 10, 0o755, new Date(0), 0],
    ],
  );
});

Deno.test("packageArchive() gives the same bytes for any order of the files", async () => {
  assertEquals(
    await packageArchive(new Map(files.toReversed())),
    await packageArchive(new Map(files)),
  );
});
