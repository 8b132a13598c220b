// Writes the files of `ovid new`.

import { dirname, join } from "@std/path";
import { withDraft } from "../shell/files.ts";

export type NewFile = readonly [name: string, content: string | Uint8Array];

/** Writes all files, or none. */
export async function writeFiles(folder: string, files: readonly NewFile[]): Promise<void> {
  await Deno.mkdir(folder, { recursive: true });
  await withDraft({ dir: folder, prefix: ".new-" }, async (draft) => {
    for (const [name, text] of files) {
      for (const place of [draft, folder]) {
        await Deno.mkdir(dirname(join(place, name)), { recursive: true });
      }
      const bytes = typeof text === "string" ? new TextEncoder().encode(text) : text;
      await Deno.writeFile(join(draft, name), bytes);
    }
    for (const [name] of files) await Deno.rename(join(draft, name), join(folder, name));
  });
}
