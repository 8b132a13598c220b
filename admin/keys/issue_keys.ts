// Decides which boxes and clients get a certificate, and writes those.

import { messageOf } from "../../core/error.ts";
import { isAnyGatewayEntry } from "../../core/grid/gateway.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { revokedBefore, type Right, rights } from "../../transport/identity.ts";
import { exists, textIfThere } from "../../box/if_there.ts";
import { ifPermitted } from "../../box/owner_only.ts";
import { type Certified, certify, makeAuthority, readCertificate } from "./certificates.ts";
import { gridError, optionError } from "../error.ts";
import { fileNameOf } from "../folders.ts";
import { clientName, type KeyFiles, ownFiles, writePem } from "./key_files.ts";
import type { Owner } from "./key_owner.ts";
import {
  authorityKeyOf,
  clientDefault,
  namesWithCertificates,
  requireCertificate,
  securityFiles,
} from "./security.ts";

const dayMs = 86_400_000;
/** How far a certificate is backdated, since the clocks of other machines may be behind. */
const earlierMs = 3_600_000;

/** Where the master port and the HTTP ports of a box listen by default, whatever the address of the box is. */
const loopback = ["127.0.0.1", "::1", "localhost"];

interface IssueOptions {
  readonly client: string | undefined;
  readonly may: Right | undefined;
  readonly renew: boolean;
  readonly days: number;
  /** How long a new authority is valid. */
  readonly authorityDays: number;
}

export async function issueKeys(
  files: KeyFiles,
  { client, may, renew, days, authorityDays }: IssueOptions,
): Promise<{ written: string[]; kept: string[]; problems: string[] }> {
  const { path, grid, security, nameOption } = files;
  const owners = client === undefined ? ownersOf(files) : [clientOf(files, client, may)];
  const { ca } = securityFiles(path, security, "{name}");
  const authority = await openAuthority(ca, authorityDays, files.warn);
  const { owners: named, problems } = client === undefined && renew
    ? namedClients(files, authority, owners)
    : { owners: [], problems: new Array<string>() };
  const written: string[] = [];
  const kept: string[] = [];
  for (const { file, ...identity } of [...owners, ...named]) {
    const { cert, key } = ownFiles(files, file);
    const hosts = gatewayHosts(grid, identity.name);
    if (!renew && exists(cert) && exists(key)) {
      await requireCertificate(isHandedOver(key) ? { ca, cert } : { ca, cert, key }, identity).then(
        () => warnOfHosts(files, cert, hosts),
        (error) => problems.push(`${messageOf(error)}; ${nameOption("renew")} writes another`),
      );
      kept.push(identity.name);
      continue;
    }
    const validity = validFor(days, revokedBefore(authority.cert, identity));
    const certified = await certify(authority, identity, validity, [...loopback, ...hosts]);
    await writePem(key, certified.key, 0o600);
    await writePem(cert, certified.cert, 0o644);
    written.push(identity.name);
  }
  return { written, kept, problems };
}

/** Whether only another user, such as that of a container, can read a private key. */
function isHandedOver(key: string): boolean {
  return Deno.statSync(key).uid !== Deno.uid() && !ifPermitted(() => Deno.readFileSync(key));
}

/** The certificate that a client has here; undefined if its file is missing, damaged or another's. */
function heldBy({ path, security }: KeyFiles, name: string) {
  const pem = textIfThere(securityFiles(path, security, name).cert);
  const { identity, notBefore = new Date(0) } = readCertificate(pem ?? "") ?? {};
  return identity?.name === name && identity.role !== "box"
    ? { ...identity, notBefore }
    : undefined;
}

/** The boxes, and the default client with the right that it has. */
function ownersOf(files: KeyFiles): Owner[] {
  const role = heldBy(files, clientDefault)?.role ?? "control";
  return [
    ...files.grid.boxes.map((name) => ({ role: "box" as const, name, file: fileNameOf(name) })),
    { role, name: clientDefault, file: clientDefault },
  ];
}

/** The other clients that have a certificate here, and why some of them cannot get a new one. */
function namedClients(
  files: KeyFiles,
  authority: Certified,
  known: readonly Owner[],
): { readonly owners: Owner[]; readonly problems: string[] } {
  const { path, security } = files;
  const owners: Owner[] = [];
  const problems: string[] = [];
  for (const name of namesWithCertificates(path, security)) {
    if (!clientName.test(name) || known.some(({ file }) => file === name)) continue;
    const { cert, key } = securityFiles(path, security, name);
    const held = heldBy(files, name);
    if (held === undefined) {
      // The certificate of a former box, or of another program, is not renewed.
      const isDamaged = exists(key) && readCertificate(Deno.readTextFileSync(cert)) === undefined;
      if (isDamaged) problems.push(unknownRight(files, name, cert));
    } else if (held.notBefore.getTime() >= revokedBefore(authority.cert, held)) {
      owners.push({ role: held.role, name, file: name });
    } else files.warn(`${cert} is revoked, and is not renewed`);
  }
  return { owners, problems };
}

/** One named client. Without `may`, it keeps the right that it has. */
function clientOf(files: KeyFiles, name: string, may: Right | undefined): Owner {
  const { grid: { boxes }, nameOption, warn } = files;
  if (!clientName.test(name) || boxes.some((box) => fileNameOf(box) === name)) {
    const expected = 'up to 40 letters, digits, "-", "_" and "."';
    throw optionError(JSON.stringify(name), nameOption("client"), expected);
  }
  const { cert } = ownFiles(files, name);
  const wanted = may ?? heldBy(files, name)?.role;
  if (wanted === undefined) {
    if (exists(cert)) throw gridError("option.invalid", unknownRight(files, name, cert));
    const advice = `${nameOption("may")} gives another`;
    warn(`${name} has no certificate here, and gets the right to write; ${advice}`);
  }
  const role = rights.find((right): right is Right => right === (wanted ?? "write"));
  if (role === undefined) {
    throw gridError("option.invalid", `Unknown right ${may}, expected one of ${rights.join(", ")}`);
  }
  return { role, name, file: name };
}

function unknownRight({ nameOption }: KeyFiles, name: string, cert: string): string {
  const options = [nameOption("client", name), nameOption("renew"), nameOption("may", "RIGHT")]
    .join(" ");
  return `Cannot tell what ${name} may do: ${cert} is not its certificate; use ${options}`;
}

/** The names and addresses under which the gateways of a box serve. */
function gatewayHosts(grid: Grid, box: string): string[] {
  const hosts = [...grid.agents.values()]
    .filter((agent) => agent.box === box && isAnyGatewayEntry(agent))
    .flatMap(({ attrs: { hostname = "127.0.0.1", hosts = [] } }) => [hostname, hosts].flat());
  // These two stand for all addresses of a machine.
  return hosts.map(String).filter((host) => host !== "0.0.0.0" && host !== "::");
}

/** Warns if a certificate that is kept lacks a name of a gateway. Boxes still accept it. */
function warnOfHosts({ nameOption, warn }: KeyFiles, cert: string, hosts: readonly string[]): void {
  const named = readCertificate(Deno.readTextFileSync(cert))?.hosts ?? [];
  const lacking = hosts.filter((host) => !named.includes(host)).join(", ");
  if (lacking === "") return;
  const renew = nameOption("renew");
  warn(`${cert} does not name ${lacking}, where its gateway serves; ${renew} writes another`);
}

/** @param since The earliest moment from which a certificate may be valid. */
function validFor(days: number, since = 0) {
  const now = Date.now();
  const notBefore = new Date(Math.max(since, now - earlierMs));
  return { notBefore, notAfter: new Date(now + days * dayMs) };
}

/** The authority of the grid: a new one, unless there is one already. */
async function openAuthority(ca: string, days: number, warn: KeyFiles["warn"]): Promise<Certified> {
  const path = authorityKeyOf(ca);
  const hasCert = exists(ca);
  const hasKey = exists(path);
  if (hasCert && hasKey) {
    await requireCertificate({ ca, cert: ca, key: path });
    return { cert: await Deno.readTextFile(ca), key: await Deno.readTextFile(path) };
  }
  if (hasCert || hasKey) {
    const [here, gone] = hasCert ? [ca, path] : [path, ca];
    throw gridError("keys.failed", `Cannot sign certificates: there is ${here}, but no ${gone}`);
  }
  const authority = await makeAuthority(validFor(days));
  await writePem(path, authority.key, 0o600);
  await writePem(ca, authority.cert, 0o644);
  warn(`made an authority; keep ${path} away from the machines of the boxes`);
  return authority;
}
