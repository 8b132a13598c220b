// When the certificates of a box expire, for its metrics.

import type { CertificateExpiry } from "../../box/telemetry/telemetry.ts";
import { unlessThrown } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { fileNameOf } from "../folders.ts";
import { pemBlocksOf, securityFiles } from "./security.ts";

/**
 * A function that reads the files anew each time, as each connection does; undefined for a grid
 * without certificates. If a file is damaged, it keeps the previous times, as the box's port keeps
 * the previous certificate.
 */
export async function followExpiry(
  { file, security }: Pick<Grid, "file" | "security">,
  box: BoxId,
): Promise<(() => CertificateExpiry) | undefined> {
  if (security === undefined) return undefined;
  const { X509Certificate } = await import("node:crypto");
  const { ca, cert } = securityFiles(file, security, fileNameOf(box));
  const endsIn = (path: string) =>
    pemBlocksOf(path).map((text) => Date.parse(new X509Certificate(text).validTo));
  // A chain needs each of its certificates. Of several authorities, the newest replaces the others.
  const read = () => ({ box: Math.min(...endsIn(cert)), authority: Math.max(...endsIn(ca)) });
  let last = read();
  return () => {
    const now = unlessThrown(read);
    if (now !== undefined && Object.values(now).every(Number.isFinite)) last = now;
    return last;
  };
}
