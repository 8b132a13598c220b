// Certificates for tests, made when they are needed.

import {
  type Certified,
  certify,
  makeAuthority,
  type Validity,
} from "../../admin/keys/certificates.ts";
import type { Identity } from "../../transport/identity.ts";
import type { TlsKeys } from "../../transport/tls.ts";

const dayMs = 86_400_000;

/** Valid from so many days from now to so many. */
export function days(from: number, to: number): Validity {
  return {
    notBefore: new Date(Date.now() + from * dayMs),
    notAfter: new Date(Date.now() + to * dayMs),
  };
}

/** An authority, and what it signs. */
export class Authority {
  #own: Promise<Certified> | undefined;

  /** The certificate and key of the authority itself. */
  get own(): Promise<Certified> {
    return this.#own ??= makeAuthority(days(-1, 1));
  }

  async keysFor(
    role: Identity["role"],
    name: string,
    validity: Validity = days(-1, 1),
  ): Promise<TlsKeys> {
    const own = await this.own;
    return { ca: own.cert, ...await certify(own, { role, name }, validity) };
  }
}
