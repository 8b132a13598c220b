// A loaded grid as one version of a running grid: its text and its fingerprint.

import { basename } from "@std/path";
import { fingerprintOf, type GridVersion } from "../core/grid/change.ts";
import type { WrittenGrid } from "../core/config/change/difference.ts";
import { unplacedFingerprintOf } from "../core/config/change/placed.ts";
import { gridError } from "./error.ts";
import type { LoadedGrid } from "./load.ts";

function sourceOf({ written, path }: LoadedGrid): NonNullable<LoadedGrid["written"]> {
  if (written !== undefined) return written;
  const cannot = `Cannot change grid ${JSON.stringify(path)}`;
  throw gridError("option.invalid", `${cannot}: it does not come from loadGrid()`);
}

export function versionOf(loaded: LoadedGrid): GridVersion {
  const { grid, path } = loaded;
  const { text } = sourceOf(loaded);
  const source = unplacedFingerprintOf(writtenOf(loaded));
  const fingerprint = fingerprintOf(grid);
  const version = { text, fingerprint, file: basename(path), boxes: grid.boxes };
  return source === undefined ? version : { ...version, source };
}

export function writtenOf(loaded: LoadedGrid): WrittenGrid {
  return { draft: sourceOf(loaded).draft, grid: loaded.grid };
}
