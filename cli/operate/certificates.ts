// Makes the certificates of a grid: an authority, and what it signs.

// The library below needs it.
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
import { formatIdentity, type Identity } from "../../transport/identity.ts";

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
    ...{ name: [{ CN: ["Ovid authority"] }], keys, signingAlgorithm: algorithm, ...validity },
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: `${certificate.toString("pem")}\n`, key: await exportKey(keys.privateKey) };
}

/** Makes a certificate for a box or a client, signed by `authority`. */
export async function certify(
  authority: Certified,
  identity: Identity,
  validity: Validity,
): Promise<Certified> {
  const issuer = new X509Certificate(authority.cert);
  const key = PemConverter.decodeFirst(authority.key);
  const signingKey = await crypto.subtle.importKey("pkcs8", key, algorithm, false, ["sign"]);
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const { role, name } = identity;
  const isBox = role === "box";
  // Boxes look at the first name alone. Browsers and curl want the address.
  const names: JsonGeneralName[] = [{ type: "url", value: formatIdentity(identity) }];
  if (isBox) names.push({ type: "ip", value: parseAddress(name).hostname });
  const { clientAuth, serverAuth } = ExtendedKeyUsage;
  const certificate = await X509CertificateGenerator.create({
    subject: [{ CN: [`Ovid ${isBox ? "box" : "client"} ${name}`] }],
    issuer: issuer.subjectName,
    publicKey: keys.publicKey,
    ...{ signingKey, signingAlgorithm: algorithm, ...validity },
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

async function exportKey(key: CryptoKey): Promise<string> {
  return `${PemConverter.encode(await crypto.subtle.exportKey("pkcs8", key), "PRIVATE KEY")}\n`;
}
