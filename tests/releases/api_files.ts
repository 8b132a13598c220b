// The files in api/: for each release its listing, which api.ts writes, and the texts of its examples by their paths.

import { gunzipSync } from "node:zlib";

const folder = new URL("api/", import.meta.url);

export const releases: readonly string[] = Array.from(Deno.readDirSync(folder))
  .flatMap(({ name }) => /^(\w+)\.txt\.gz$/.exec(name)?.[1] ?? []).sort();

export function readApiFile(name: string): string {
  return new TextDecoder().decode(gunzipSync(Deno.readFileSync(new URL(`${name}.gz`, folder))));
}
