// Makes the certificates of a grid: an authority, and what it signs.

import { isIP } from "node:net";
// The certificate library below needs this polyfill.
import "reflect-metadata";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type JsonGeneralName,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";
import { parseAddress } from "../../transport/address.ts";
import { formatIdentity, type Identity, identityIn } from "../../transport/identity.ts";

/** A certificate and its private key, each as PEM text. */
export interface Certified {
  readonly cert: string;
  readonly key: string;
}

export interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

export async function makeAuthority(validity: Validity): Promise<Certified> {
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: [{ CN: ["Ovid authority"] }],
    keys,
    signingAlgorithm: algorithm,
    ...validity,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: `${certificate.toString("pem")}\n`, key: await exportKey(keys.privateKey) };
}

/**
 * Makes a certificate for a box or a client, signed by `authority`.
 *
 * @param hosts Further names and IP addresses under which a box serves.
 */
export async function certify(
  authority: Certified,
  identity: Identity,
  validity: Validity,
  hosts: readonly string[] = [],
): Promise<Certified> {
  const issuer = new X509Certificate(authority.cert);
  const key = PemConverter.decodeFirst(authority.key);
  const signingKey = await crypto.subtle.importKey("pkcs8", key, algorithm, false, ["sign"]);
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const { role, name } = identity;
  const isBox = role === "box";
  // Boxes look at the first name alone. Browsers and curl want the address.
  const names: JsonGeneralName[] = [{ type: "url", value: formatIdentity(identity) }];
  for (const value of new Set(isBox ? [parseAddress(name).hostname, ...hosts] : [])) {
    names.push({ type: isIP(value) === 0 ? "dns" : "ip", value });
  }
  const { clientAuth, serverAuth } = ExtendedKeyUsage;
  const certificate = await X509CertificateGenerator.create({
    subject: [{ CN: [`Ovid ${isBox ? "box" : "client"} ${name}`] }],
    issuer: issuer.subjectName,
    publicKey: keys.publicKey,
    signingKey,
    signingAlgorithm: algorithm,
    ...validity,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      new ExtendedKeyUsageExtension(isBox ? [clientAuth, serverAuth] : [clientAuth]),
      new SubjectAlternativeNameExtension(names),
      await AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return { cert: `${certificate.toString("pem")}\n`, key: await exportKey(keys.privateKey) };
}

/** Parses a certificate; undefined if `pem` is not one. */
export function readCertificate(
  pem: string,
): { identity: Identity | undefined; notBefore: Date; hosts: string[] } | undefined {
  try {
    const certificate = new X509Certificate(pem);
    const names = certificate.getExtension(SubjectAlternativeNameExtension)?.names.toJSON() ?? [];
    const uris = names.filter(({ type }) => type === "url").map(({ value }) => `URI:${value}`);
    const hosts = names.flatMap(({ type, value }) => type === "ip" || type === "dns" ? value : []);
    return { identity: identityIn(uris.join(", ")), notBefore: certificate.notBefore, hosts };
  } catch {
    return undefined;
  }
}

async function exportKey(key: CryptoKey): Promise<string> {
  return `${PemConverter.encode(await crypto.subtle.exportKey("pkcs8", key), "PRIVATE KEY")}\n`;
}
