// The certificates of a grid with "security": which files a program uses, and the connections that it makes with them.

import { dirname, join, resolve } from "@std/path";
import { decodeSavedText } from "../../core/config/saved_text.ts";
import type { Grid, GridSecurity } from "../../core/grid/grid.ts";
import type { OptionNamer } from "../../core/text/option_name.ts";
import { validateDates } from "../../transport/expiry.ts";
import {
  formatIdentity,
  type Identity,
  identityIn,
  revokedBefore,
} from "../../transport/identity.ts";
import { tcp } from "../../transport/tcp.ts";
import { NoteThrottle } from "../../transport/throttle.ts";
import type { TlsKeys, TlsOptions } from "../../transport/tls.ts";
import type { Transport } from "../../transport/transport.ts";
import { exists } from "../../box/if_there.ts";
import { gridError } from "../error.ts";
import { describeFileError } from "../files.ts";
import { fileNameOf } from "../folders.ts";
import { unlessThrown } from "../../core/error.ts";

/** The name of the client whose certificate commands use by default. */
export const clientDefault = "client";

const noteEveryMs = 1000;

export function securityFiles(file: string, security: GridSecurity, name: string): GridSecurity {
  const path = (written: string) =>
    resolve(join(dirname(resolve(file))), written.split("{name}").join(name));
  return { ca: path(security.ca), cert: path(security.cert), key: path(security.key) };
}

/**
 * Connections as a box or client of this grid: mutual TLS if it has "security", else TCP.
 *
 * @param name The box, or the name of the client.
 * @throws {OvidError} `keys.unreadable` or `keys.unusable` if the certificates cannot be used.
 */
export async function openTransport(
  grid: Pick<Grid, "file" | "security">,
  name: string,
  note?: (text: string) => void,
): Promise<Transport> {
  const options = await tlsOptions(grid, name, note);
  return options === undefined ? tcp : (await import("../../transport/tls.ts")).tls(options);
}

/**
 * How the boxes of this grid reach each other, if not by their addresses. Certificates are checked from end to end, not by
 * the server between them.
 *
 * @param portOffset A copy of the grid that runs with an offset gets subjects of its own, as it gets ports of its own.
 */
export async function openLinks(
  grid: Grid,
  name: string,
  note?: (text: string) => void,
  portOffset = 0,
): Promise<Transport | undefined> {
  if (grid.links === undefined) return undefined;
  const { NatsTransport } = await import("../../transport/nats.ts");
  const namespace = portOffset === 0 ? undefined : `offset-${portOffset}`;
  const nats = new NatsTransport({ url: grid.links.nats, namespace });
  const options = await tlsOptions(grid, name, note);
  if (options === undefined) return nats;
  const { tlsOver } = await import("../../transport/tls_over.ts");
  return { ...tlsOver(nats, options), beat: () => nats.beat(), close: () => nats.close() };
}

async function tlsOptions(
  { file, security }: Pick<Grid, "file" | "security">,
  name: string,
  note: (text: string) => void = () => {},
): Promise<TlsOptions | undefined> {
  if (security === undefined) return undefined;
  const files = securityFiles(file, security, fileNameOf(name));
  const keys = (): TlsKeys => ({
    ca: readPem(files.ca),
    cert: readPem(files.cert),
    key: readPem(files.key),
  });
  // The address of a box has a colon, the name of a client has none.
  await requireCertificate(files, name.includes(":") ? { role: "box", name } : undefined);
  const notes = new NoteThrottle(
    noteEveryMs,
    (event, detail) => note(`${event} ${JSON.stringify(detail)}`),
  );
  return { keys, refused: (reason) => notes.note("", "handshake.failed", { reason }) };
}

/**
 * Checks a certificate before it is used. A handshake would fail without saying why.
 *
 * @param owner Whose it must be; undefined if anyone's will do.
 * @throws {OvidError} `keys.unusable` if others would refuse it. The files may be replaced at any time, so this is not a mistake of the grid.
 */
export async function requireCertificate(
  { ca, cert, key }: Omit<GridSecurity, "key"> & { readonly key?: string },
  owner?: Identity,
): Promise<void> {
  const { createPrivateKey, X509Certificate } = await import("node:crypto");
  const refuse = (problem: string) =>
    gridError("keys.unusable", `Cannot use certificates: ${problem}`);
  const certificatesIn = (path: string) => {
    const texts = pemBlocksOf(path);
    const parsed = unlessThrown(() => texts.map((text) => new X509Certificate(text)));
    const [first, ...rest] = parsed ?? [];
    if (first === undefined) throw refuse(`${path} is not a certificate`);
    return [first, ...rest] as const;
  };
  const authorities = certificatesIn(ca);
  const [own, ...between] = certificatesIn(cert);
  if (key !== undefined) {
    const privateKey = readPem(key);
    const isPair = unlessThrown(() => own.checkPrivateKey(createPrivateKey(privateKey)));
    if (!isPair) throw refuse(`${key} is not the private key of ${cert}`);
  }
  // Deno cannot check all kinds of signatures, but can check those of ovid keys.
  const mayHaveSigned = authorities.some(({ publicKey }) =>
    publicKey.asymmetricKeyType !== "ec" || own.verify(publicKey)
  );
  if (between.length === 0 && !mayHaveSigned) {
    throw refuse(`${ca} is not the authority that signed ${cert}`);
  }
  const outdated = validateDates(own.validFrom, own.validTo);
  if (outdated !== undefined) throw refuse(`${cert} ${outdated}`);
  const found = identityIn(own.subjectAltName);
  if (found !== undefined && Date.parse(own.validFrom) < revokedBefore(readPem(ca), found)) {
    throw refuse(`${cert} is revoked`);
  }
  if (owner === undefined || found?.name === owner.name && found.role === owner.role) return;
  const name = found === undefined ? "no box or client" : formatIdentity(found);
  throw refuse(`${cert} is that of ${name}, expected ${formatIdentity(owner)}`);
}

/** What `{name}` stands for in the certificate files on this machine, sorted. That of the authority is left out. */
export function namesWithCertificates(file: string, security: GridSecurity): string[] {
  // No path has this character.
  const mark = "\0";
  const steps = securityFiles(file, security, mark).cert.split(/[/\\]/);
  const index = steps.findIndex((step) => step.includes(mark));
  if (index < 0) return [];
  const [before = "", ...after] = (steps[index] ?? "").split(mark);
  const fixedLength = before.length + after.join("").length;
  const folder = `${steps.slice(0, index).join("/")}/`;
  // There may be no such folder yet, or this user may not list it.
  const entries = unlessThrown(() => [...Deno.readDirSync(folder)]) ?? [];
  return entries.flatMap(({ name: entry, isFile }) => {
    const name = entry.slice(before.length).slice(0, (entry.length - fixedLength) / after.length);
    if (name === "" || [before, ...after].join(name) !== entry) return [];
    if (isFile && index < steps.length - 1) return [];
    const { ca, cert } = securityFiles(file, security, name);
    return cert !== ca && exists(cert) ? [name] : [];
  }).sort();
}

/** Connections as the client `identity` of this grid, or as the default one. */
export function openAsClient(
  grid: Grid,
  identity: string | undefined,
  nameOption: OptionNamer,
): Promise<Transport> {
  if (identity !== undefined && grid.security === undefined) {
    const option = nameOption("identity", identity);
    throw gridError("grid.invalid", `Cannot use ${option}: the grid has no "security"`);
  }
  return openTransport(grid, identity ?? clientHere(grid));
}

/** The client whose certificate commands use by default. A machine of a box may have only that of the box. */
export function clientHere({ file, security, boxes }: Grid): string {
  const isHere = (name: string) =>
    security === undefined || exists(securityFiles(file, security, fileNameOf(name)).cert);
  return [clientDefault, ...boxes].find(isHere) ?? clientDefault;
}

/** The private key of the authority whose certificate is at `ca`. Only `ovid keys` needs it. */
export function authorityKeyOf(ca: string): string {
  return `${ca.replace(/\.\w+$/, "")}.key`;
}

/** The certificates or keys in a file, without the text around them. */
export function pemBlocksOf(path: string): string[] {
  return readPem(path).match(/-----BEGIN [^]*?-----END [^-]*-----/g) ?? [];
}

export function readPem(path: string): string {
  try {
    // Text around a certificate may be in any code page.
    return decodeSavedText(Deno.readFileSync(path), path, { onGuess() {} });
  } catch (error) {
    const why = `${describeFileError(error)}; ovid keys GRID writes it`;
    throw gridError("keys.unreadable", `Cannot read ${path}, which "security" names: ${why}`);
  }
}
