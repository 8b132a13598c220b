// The files in api/: for each release its listing, which api.ts writes, and the texts of its examples by their paths.

import { gunzipSync } from "node:zlib";

const folder = new URL("api/", import.meta.url);

export function readApiFile(name: string): string {
  return new TextDecoder().decode(gunzipSync(Deno.readFileSync(new URL(`${name}.gz`, folder))));
}
