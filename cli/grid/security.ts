// The certificates of commands: which one they use, and which ones they warn of.

import { fileNameOf } from "../../admin/folders.ts";
import { namesWithCertificates, readPem, securityFiles } from "../../admin/keys/security.ts";
import { exists } from "../../box/if_there.ts";
import { type Problem, Problems, type Source } from "../../core/config/problem.ts";
import { shellWord } from "../../core/text/wording.ts";
import type { Grid } from "../../core/grid/grid.ts";

const dayMs = 86_400_000;
/** How long before its end a certificate is reported. */
const warnedDays = 30;

/** Warns of the certificates on this machine that expire soon or cannot be used. */
export async function warnOfExpiry(
  { file, boxes, security }: Grid,
  source: Source,
): Promise<Problem[]> {
  if (security === undefined) return [];
  const { X509Certificate } = await import("node:crypto");
  const now = Date.now();
  const validateEnd = (path: string) => {
    let end: number;
    try {
      end = Date.parse(new X509Certificate(readPem(path)).validTo);
    } catch {
      return "is not a certificate, or cannot be read";
    }
    if (end - now > warnedDays * dayMs) return undefined;
    return `${end < now ? "has expired" : "expires"} on ${new Date(end).toISOString()}`;
  };
  const problems = new Problems(source.file);
  const names = [...new Set([...boxes.map(fileNameOf), ...namesWithCertificates(file, security)])];
  const files = names.map((name) => securityFiles(file, security, name));
  const certificates = [
    ...files.slice(0, 1).map(({ ca }) => ["ca", ca] as const),
    ...files.map(({ cert }) => ["cert", cert] as const),
  ];
  for (const [key, path] of certificates) {
    // Each machine has the certificates of its own boxes only.
    const problem = exists(path) ? validateEnd(path) : undefined;
    if (problem === undefined) continue;
    problems.warn(source.locate(["security", key]), {
      found: `names ${path}, which ${problem}`,
      wanted: "",
      hint: `To write new certificates, run ovid keys ${shellWord(source.file)} --renew`,
    });
  }
  return problems.list();
}
