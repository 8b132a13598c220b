// Writes and revokes the certificates that the "security" of a grid names.

import { formatRevocation, revokedBefore, type Right } from "../../transport/identity.ts";
import { pause } from "../../transport/pause.ts";
import { ifThere } from "../../box/if_there.ts";
import { writeAll } from "../../box/streams.ts";
import { gridError, requireGridOptions } from "../error.ts";
import { ignoreKey, keysHere } from "./ignore_keys.ts";
import { isInRepository } from "../git/ignore_rules.ts";
import { describeFileError } from "../files.ts";
import { type KeyFiles, ownFiles, writePem } from "./key_files.ts";
import { type CheckedGrid, checkGridFile } from "../load.ts";
import { authorityKeyOf, securityFiles } from "./security.ts";
import type { OptionTable } from "../../core/text/option_table.ts";

export const daysDefault = 365;
export const authorityDays = 3650;

export const securityExample =
  `"security": { "ca": "keys/ca.crt", "cert": "keys/{name}.crt", "key": "keys/{name}.key" }`;

/** Which certificates to write. */
export interface WriteKeysOptions {
  /** Writes only the certificate of this client. Default: those of all boxes, and of a client named `client`. */
  readonly client?: string | undefined;
  /** What that client may do. Default: what it may now, or `write`. */
  readonly may?: Right | undefined;
  /** Replaces certificates that exist; each client keeps its right. Default: they are kept. */
  readonly renew?: boolean | undefined;
  /** How long the certificates are valid, from 1 to 3650; default 365. */
  readonly days?: number | undefined;
  /** Gets what the operator should know, such as that there is a new authority. Default: it is dropped. */
  readonly warn?: ((text: string) => void) | undefined;
}

const writeOptions: OptionTable<WriteKeysOptions> = {
  client: true,
  may: true,
  renew: true,
  days: true,
  warn: true,
};

/** What {@linkcode writeKeys} has done. */
export interface WrittenKeys {
  /** The boxes and clients that have got a new certificate. */
  readonly written: readonly string[];
  /** Those that have kept theirs. */
  readonly kept: readonly string[];
  /** Why some of the certificates that are there cannot be used. */
  readonly problems: readonly string[];
}

/**
 * Writes the files that the "security" of a grid names: an authority, unless there is one, and certificates that it signs.
 *
 * @example
 * ```ts ignore
 * import { writeKeys } from "ovid/grid";
 *
 * await writeKeys("grid.json");
 * await writeKeys("grid.json", { client: "viewer", may: "read" });
 * ```
 *
 * @param grid A loaded grid, or the path of a grid file, whose plugins are not run.
 * @throws {OvidError} with a {@linkcode GridErrorCode}, such as `grid.invalid` for a grid without "security".
 */
export async function writeKeys(
  grid: CheckedGrid | string,
  options: WriteKeysOptions = {},
): Promise<WrittenKeys> {
  requireGridOptions("write keys", options, writeOptions);
  const { client, may, renew = false, days = daysDefault, warn = () => {} } = options;
  const files = await keyFilesOf(grid, warn);
  if (!Number.isInteger(days) || days < 1 || days > authorityDays) {
    const expected = `a whole number from 1 to ${authorityDays}`;
    throw gridError("option.invalid", `Cannot write keys for ${days} days, expected ${expected}`);
  }
  if (client === undefined && may !== undefined) {
    const needed = files.nameOption("client", "NAME");
    throw gridError("option.invalid", `Cannot use ${files.nameOption("may")} without ${needed}`);
  }
  // The library that signs takes long to load.
  const { issueKeys } = await import("./issue_keys.ts");
  try {
    return await issueKeys(files, { client, may, renew, days, authorityDays });
  } finally {
    // A call that fails may have written some keys.
    for (const key of keysHere(files.path, files.security)) {
      if (ignoreKey(key) || !isInRepository(key)) continue;
      warn(`cannot write the .gitignore beside ${key}; keep that key out of git`);
    }
  }
}

/**
 * Revokes all certificates that a box or client has had so far, and deletes its files. It need not be in the grid any
 * more. A machine refuses them once it has the changed certificate of the authority.
 *
 * @param grid A loaded grid, or the path of a grid file, whose plugins are not run.
 * @param name The address of a box, the name of a client, or the name or path of its key or certificate.
 * @returns The address of that box, or the name of that client.
 * @throws {OvidError} with a {@linkcode GridErrorCode}, such as `option.invalid` for a name that is neither a box of the
 * grid nor in a certificate on this machine.
 */
export async function revokeKeys(
  grid: CheckedGrid | string,
  name: string,
  options: Pick<WriteKeysOptions, "warn"> = {},
): Promise<string> {
  requireGridOptions("revoke keys", options, { warn: true } satisfies OptionTable<typeof options>);
  const { warn = () => {} } = options;
  const files = await keyFilesOf(grid, warn);
  const { ca } = securityFiles(files.path, files.security, "{name}");
  const authority = await Deno.readTextFile(ca).catch((error) => {
    throw gridError("keys.failed", `Cannot read ${ca}: ${describeFileError(error)}`);
  });
  // The library that reads certificates takes long to load.
  const { findOwner } = await import("./key_owner.ts");
  const [owner, ...sameOwner] = await findOwner(files, name);
  const own = [owner, ...sameOwner].map(({ file }) => ownFiles(files, file));
  const now = await secondAfter(revokedBefore(authority, owner));
  const line = `${authority.endsWith("\n") ? "" : "\n"}${formatRevocation(owner, now)}\n`;
  try {
    // A container that mounts this file would not see a replacement.
    using file = Deno.openSync(ca, { append: true });
    writeAll(file, line);
    file.syncSync();
  } catch {
    await writePem(ca, authority + line, 0o644);
    warn(`could not append to ${ca}, and replaced it; restart the containers that mount it`);
  }
  for (const file of new Set(own.flatMap(({ cert, key }) => [cert, key]))) {
    try {
      ifThere(() => Deno.removeSync(file));
    } catch (error) {
      warn(`cannot delete ${file}: ${describeFileError(error)}`);
    }
  }
  return owner.name;
}

/**
 * The time for a revocation, in whole seconds as in certificates. A certificate that was written after the previous
 * revocation is valid from the time of that one, so only a later second revokes it.
 */
async function secondAfter(previousMs: number): Promise<Date> {
  const nowMs = Date.now();
  const atMs = Math.max(nowMs - nowMs % 1000, (previousMs || 0) + 1000);
  // The next certificate is valid from that second on, and must work at once.
  if (atMs > nowMs) await pause(Math.min(atMs - nowMs, 1000));
  return new Date(atMs);
}

async function keyFilesOf(given: CheckedGrid | string, warn: KeyFiles["warn"]): Promise<KeyFiles> {
  const checked = typeof given === "string" ? await checkGridFile("write keys for", given) : given;
  const { path, grid: { security } } = checked;
  if (security === undefined) {
    const cannot = `Cannot write keys for grid ${JSON.stringify(path)}`;
    throw gridError("grid.invalid", `${cannot}: it does not say where; add ${securityExample}`);
  }
  const refuse = (why: string) => gridError("grid.invalid", `Cannot write keys: ${why}`);
  const places = securityFiles(path, security, "{name}");
  if (new Set([...Object.values(places), authorityKeyOf(places.ca)]).size < 4) {
    throw refuse(`"security" has one file for two purposes, expected ${securityExample}`);
  }
  for (const key of ["ca", "cert", "key"] as const) {
    const isOwn = key !== "ca";
    if (security[key].includes("{name}") === isOwn) continue;
    const found = `security.${key} is ${JSON.stringify(security[key])}`;
    throw refuse(`${found}, expected a path ${isOwn ? "with" : "without"} {name}`);
  }
  return { ...checked, security, warn };
}
