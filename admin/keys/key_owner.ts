// Finds the box or client that an operator means by a name or by a file. A revocation of a name that
// has no certificate would change nothing, so only the grid and the certificates can supply names.

import { basename, dirname, resolve } from "@std/path";
import { textIfThere } from "../../box/if_there.ts";
import { readBox } from "../../core/config/address.ts";
import { unlessThrown } from "../../core/error.ts";
import { type Identity, revokedBefore } from "../../transport/identity.ts";
import { gridError } from "../error.ts";
import { fileNameOf } from "../folders.ts";
import { readCertificate } from "./certificates.ts";
import { clientName, type KeyFiles, ownFiles } from "./key_files.ts";
import {
  authorityKeyOf,
  clientDefault,
  namesWithCertificates,
  readPem,
  requireCertificate,
  securityFiles,
} from "./security.ts";

/** A box or client that has a certificate, or is to have one. */
export interface Owner extends Identity {
  /** What `{name}` stands for in its files. */
  readonly file: string;
}

/**
 * The owner that `given` names, once for each pair of files that it has here.
 *
 * @param given Its name, the name or path of one of its files, or the path of a copy of its certificate.
 * @throws {OvidError} `option.invalid` unless that is exactly one owner.
 */
export async function findOwner(files: KeyFiles, given: string): Promise<[Owner, ...Owner[]]> {
  const known = knownOwners(files);
  const name = readBox(given).box ?? given;
  const byName = known.filter((owner) => owner.name === name);
  const matches = byName.length > 0 ? byName : known.filter((each) => hasFile(files, each, given));
  const names = [...new Set(matches.map((owner) => owner.name))];
  if (names.length > 1) throw refusal(given, `it could be ${names.join(" or ")}; name one of them`);
  const owner = matches[0] ?? await ownerOfCopy(files, given);
  if (owner === undefined) throw refusal(given, whyUnknown(files, name, known));
  return [owner, ...known.filter((each) => each !== owner && each.name === owner.name)];
}

const refusal = (given: string, why: string): Error =>
  gridError("option.invalid", `Cannot revoke ${JSON.stringify(given)}: ${why}`);

/** The boxes, the default client, and the owners of the certificates on this machine. */
function knownOwners({ path, grid, security }: KeyFiles): Owner[] {
  return [
    ...grid.boxes.map((name) => ({ role: "box" as const, name, file: fileNameOf(name) })),
    { role: "control", name: clientDefault, file: clientDefault },
    ...namesWithCertificates(path, security).flatMap((file) => {
      const identity = identityAt(securityFiles(path, security, file).cert);
      return identity === undefined ? [] : { ...identity, file };
    }),
  ];
}

function identityAt(path: string): Identity | undefined {
  return readCertificate(unlessThrown(() => textIfThere(path)) ?? "")?.identity;
}

/**
 * Whether `given` names one of an owner's files. A path may be relative to the current folder, or to the grid file's.
 */
function hasFile({ path, security }: KeyFiles, { file }: Owner, given: string): boolean {
  const { cert, key } = securityFiles(path, security, file);
  const paths = [resolve(given), resolve(dirname(path), given)];
  return given === file ||
    [cert, key].some((each) => basename(each) === given || paths.includes(each));
}

async function ownerOfCopy(files: KeyFiles, cert: string): Promise<Owner | undefined> {
  const identity = identityAt(cert);
  if (identity === undefined) return undefined;
  const file = fileNameOf(identity.name);
  await requireCertificate({ ca: ownFiles(files, file).ca, cert });
  return { ...identity, file };
}

function whyUnknown(files: KeyFiles, name: string, known: readonly Owner[]): string {
  const { ca, cert } = securityFiles(files.path, files.security, fileNameOf(name));
  if (cert === ca || [ca, authorityKeyOf(ca)].some((each) => basename(each) === basename(name))) {
    return `${ca} is that of the authority. Read "A leaked key" in docs/reference/recovery.md`;
  }
  const isBox = readBox(name).box !== undefined;
  const sinceMs = revokedBefore(readPem(ca), { role: isBox ? "box" : "control", name });
  const expected = [...new Set(known.map((owner) => owner.name))].join(", ");
  const found = sinceMs > 0
    ? `its certificates from before ${
      new Date(sinceMs).toISOString()
    } are revoked already, and no later one is here`
    : `the grid has no such box, and no such certificate is here, expected one of ${expected}`;
  const write = `${files.nameOption("client", name)} ${files.nameOption("renew")}`;
  const other = isBox
    ? ", or list the box in a copy of the grid file"
    : clientName.test(name)
    ? `, or first write a new one with ${write}`
    : "";
  return `${found}. If its certificate is elsewhere, give the path of a copy${other}`;
}
