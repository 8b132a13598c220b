// `ovid keys`: writes the certificates that the "security" of a grid names.

import { dirname } from "@std/path";
import { exists } from "../../box/if_there.ts";
import { draftOf, replaceFile } from "../../box/journal/replace_file.ts";
import { readBox } from "../../core/config/address.ts";
import { count } from "../../core/config/wording.ts";
import { messageOf } from "../../core/error.ts";
import type { GridSecurity } from "../../core/grid.ts";
import type { BoxId } from "../../core/id.ts";
import {
  formatRevocation,
  type Identity,
  revokedBefore,
  type Right,
  rights,
} from "../../transport/identity.ts";
import { type Certified, certify, makeAuthority } from "./certificates.ts";
import {
  BadGridError,
  type Command,
  exitCodes,
  unknownWord,
  UsageError,
} from "../shell/command.ts";
import { fileFault } from "../shell/file_fault.ts";
import { gridFlags, readGridFile, refused } from "../grid/file.ts";
import {
  authorityKeyOf,
  clientDefault,
  fileNameOf,
  requireCertificate,
  securityFiles,
} from "../grid/security.ts";

const dayMs = 86_400_000;
const authorityDays = 3650;
const daysDefault = 365;
/** Clocks of other machines may be behind. */
const earlierMs = 3_600_000;

const clientName = /^[\w-][\w.-]{0,39}$/;

const example =
  `"security": { "ca": "keys/ca.crt", "cert": "keys/{name}.crt", "key": "keys/{name}.key" }`;

export const command: Command = {
  name: "keys",
  synopsis: "GRID",
  doc: `The grid says where they are:

  ${example}

This writes an authority, a certificate for each box, and one for a client named ${clientDefault}, which may do everything.
Existing files are kept, so that you can add a box to the grid and run this again. The exit code is 1 if one of them
cannot be used. Copy to each machine ca.crt and the two files of its own boxes. Keep ca.key elsewhere: it can sign a
certificate for any box.
If somebody may have copied a key, --revoke adds a line to ca.crt, by which all machines refuse its certificate.`,
  operands: [1, 1],
  flags: {
    "--client NAME": "Write only the certificate of this client",
    "--may RIGHT": "What that client may do: read, write (default), or control",
    "--renew": "Replace existing certificates, except that of the authority",
    "--days N": `How long the certificates are valid; default: ${daysDefault}`,
    "--revoke NAME":
      "Refuse all certificates that this box or client has had so far, and delete its files",
    ...gridFlags,
  },
  examples: {
    "ovid keys examples/machines/grid.json": "What three boxes and a client need",
    "ovid keys examples/machines/grid.json --client viewer --may read":
      "A client that may watch, but send nothing",
    "ovid keys examples/machines/grid.json --revoke viewer": {
      doc: "Refuses it from now on",
      after: ["ovid keys examples/machines/grid.json --client viewer --may read"],
    },
  },
  async run(call) {
    const [path = ""] = call.operands;
    const { grid, problems } = await readGridFile(path, call, false);
    if (grid === undefined) throw refused("write keys for", path, problems);
    const { security } = grid;
    if (security === undefined) {
      throw new BadGridError(
        `Cannot write keys for grid ${JSON.stringify(path)}: it does not say where; add ${example}`,
      );
    }
    const places = securityFiles(path, security, "{name}");
    if (new Set([...Object.values(places), authorityKeyOf(places.ca)]).size < 4) {
      throw new BadGridError(
        `Cannot write keys: "security" has one file for two purposes, expected ${example}`,
      );
    }
    for (const key of ["ca", "cert", "key"] as const) {
      const isOwn = key !== "ca";
      if (security[key].includes("{name}") !== isOwn) {
        const found = `security.${key} is ${JSON.stringify(security[key])}`;
        throw new BadGridError(
          `Cannot write keys: ${found}, expected a path ${isOwn ? "with" : "without"} {name}`,
        );
      }
    }
    const revoked = call.value("revoke");
    if (revoked !== undefined) {
      if (call.has("renew") || ["client", "may", "days"].some((flag) => call.value(flag))) {
        throw new UsageError("Cannot use --revoke with other flags, expected GRID --revoke NAME");
      }
      return await revoke(path, security, revoked);
    }
    const days = call.integer("days", 1, authorityDays) ?? daysDefault;
    const identities = identitiesOf(grid.boxes, call.value("client"), call.value("may"));
    const { ca } = places;
    const authority = await openAuthority(ca);
    let written = 0;
    const faults: string[] = [];
    for (const { file, ...identity } of identities) {
      const { cert, key } = ownFiles(path, security, file);
      if (!call.has("renew") && exists(cert) && exists(key)) {
        await requireCertificate({ ca, cert, key }, identity)
          .catch((error) => faults.push(messageOf(error)));
        continue;
      }
      const since = revokedBefore(authority.cert, identity);
      const certified = await certify(authority, identity, validFor(days, since));
      await write(key, certified.key, 0o600);
      await write(cert, certified.cert, 0o644);
      written++;
    }
    console.log(`${count(written, "certificate")} written, ${identities.length - written} kept`);
    for (const fault of faults) console.error(`ovid: ${fault}; --renew writes another`);
    return faults.length === 0 ? exitCodes.fine : exitCodes.failure;
  },
};

/** The files of a box or client, which are not those of the authority. */
function ownFiles(path: string, security: GridSecurity, file: string): GridSecurity {
  const files = securityFiles(path, security, file);
  if (files.cert !== files.ca && files.key !== authorityKeyOf(files.ca)) return files;
  const name = JSON.stringify(file);
  throw new UsageError(`Cannot use the name ${name}: ${files.ca} is that of the authority`);
}

/** Revokes what a box or client has, which may be in the grid no longer. */
async function revoke(path: string, security: GridSecurity, name: string): Promise<number> {
  const { box } = readBox(name);
  if (box === undefined && !clientName.test(name)) {
    const found = JSON.stringify(name);
    throw new UsageError(
      `Cannot revoke ${found}, expected the address of a box or a client's name`,
    );
  }
  const owner = box === undefined
    ? { role: "control", name } as const
    : { role: "box", name: box } as const;
  const { ca, cert, key } = ownFiles(path, security, box === undefined ? name : fileNameOf(box));
  const authority = await Deno.readTextFile(ca).catch((error) => {
    throw new Error(`Cannot read ${ca}: ${fileFault(error)}`);
  });
  // Certificates count in seconds. What is written from now on is valid from this one on.
  const now = new Date(Math.floor(Date.now() / 1000) * 1000);
  await write(ca, `${authority.trimEnd()}\n${formatRevocation(owner, now)}\n`, 0o644);
  if (!exists(cert)) console.error(`ovid: there is no ${cert}; is ${name} the right name?`);
  for (const file of [cert, key]) await Deno.remove(file).catch(() => {});
  console.log(`revoked the certificates of ${name}; copy ca.crt to all machines`);
  return exitCodes.fine;
}

function identitiesOf(
  boxes: readonly BoxId[],
  client: string | undefined,
  may: string | undefined,
): (Identity & { readonly file: string })[] {
  if (client === undefined) {
    if (may !== undefined) throw new UsageError("Cannot use --may without --client NAME");
    return [
      ...boxes.map((name) => ({ role: "box" as const, name, file: fileNameOf(name) })),
      { role: "control", name: clientDefault, file: clientDefault },
    ];
  }
  if (!clientName.test(client) || boxes.some((box) => fileNameOf(box) === client)) {
    const expected = 'up to 40 letters, digits, "-", "_" and "."';
    throw new UsageError(`Cannot use ${JSON.stringify(client)} for --client, expected ${expected}`);
  }
  const role = rights.find((right): right is Right => right === (may ?? "write"));
  if (role === undefined) {
    throw new UsageError(unknownWord(`right ${may}`, may ?? "", rights));
  }
  return [{ role, name: client, file: client }];
}

/** @param since The earliest moment from which a certificate may be valid. */
function validFor(days: number, since = 0) {
  const now = Date.now();
  const notBefore = new Date(Math.max(since, now - earlierMs));
  return { notBefore, notAfter: new Date(now + days * dayMs) };
}

/** The authority of the grid: a new one, unless there is one already. */
async function openAuthority(ca: string): Promise<Certified> {
  const path = authorityKeyOf(ca);
  const [hasCert, hasKey] = [exists(ca), exists(path)];
  if (hasCert && hasKey) {
    await requireCertificate({ ca, cert: ca, key: path });
    return { cert: await Deno.readTextFile(ca), key: await Deno.readTextFile(path) };
  }
  if (hasCert || hasKey) {
    const [here, gone] = hasCert ? [ca, path] : [path, ca];
    throw new Error(`Cannot sign certificates: there is ${here}, but no ${gone}`);
  }
  const authority = await makeAuthority(validFor(authorityDays));
  await write(path, authority.key, 0o600);
  await write(ca, authority.cert, 0o644);
  console.error(`ovid: made an authority; keep ${path} away from the machines of the boxes`);
  return authority;
}

/** Replaces a file in one step, so that a box never reads half of it. */
async function write(path: string, text: string, mode: number): Promise<void> {
  try {
    await Deno.mkdir(dirname(path), { recursive: true });
    await Deno.remove(draftOf(path)).catch(() => {});
    replaceFile(path, text, { mode, createNew: true });
  } catch (error) {
    throw new Error(`Cannot write ${path}: ${fileFault(error, "folder")}`);
  }
}
