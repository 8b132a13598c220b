// TCP addresses, `127.0.0.1:5000` or `[::1]:5000`, and readable errors for them.

import { fieldsOf } from "../core/data/record.ts";
import { messageOf } from "../core/error.ts";

export interface HostAndPort {
  readonly hostname: string;
  readonly port: number;
}

const form = /^(?:\[([0-9a-fA-F:.]+)\]|([^\s:[\]]+)):(\d{1,5})$/;

/** @throws {SyntaxError} if `address` is not valid. */
export function parseAddress(address: string): HostAndPort {
  const [, ipv6, other, digits] = form.exec(address) ?? [];
  const hostname = ipv6 ?? other;
  const port = Number(digits);
  if (hostname === undefined || port > 65535) {
    throw new SyntaxError(
      `Cannot use address "${address}", expected "127.0.0.1:5000" or "[::1]:5000"`,
    );
  }
  return { hostname, port };
}

export function formatAddress({ hostname, port }: HostAndPort): string {
  return hostname.includes(":") ? `[${hostname}]:${port}` : `${hostname}:${port}`;
}

/** Whether an {@linkcode addressError} says that the address is in use. */
export function isInUse(error: unknown): boolean {
  return error instanceof Error && codeOf(error.cause) === "EADDRINUSE";
}

/** Whether an {@linkcode addressError} says that no program listens there. */
export function isRefused(error: unknown): boolean {
  return error instanceof Error && codeOf(error.cause) === "ECONNREFUSED";
}

/** Whether a dial failed for lack of a local port or address, so it says nothing about the peer. */
export function isUntried(error: unknown): boolean {
  return error instanceof Error && codeOf(error.cause) === "EADDRNOTAVAIL";
}

/** Makes an error such as `Cannot dial 127.0.0.1:5000: connection refused` from an error of the system. */
export function addressError(act: string, address: string, error: unknown): Error {
  const code = codeOf(error);
  const why = act === "dial" && code === "EADDRNOTAVAIL"
    ? "this machine has no free port, or no address, to dial it from"
    : code === undefined
    ? messageOf(error)
    : reasons[code];
  return new Error(`Cannot ${act} ${address}: ${why}`, { cause: error });
}

/** A "connection refused" error, also used when the system has connected a socket to itself. */
export function refusedError(): Error {
  return Object.assign(new Error(reasons.ECONNREFUSED), { code: "ECONNREFUSED" });
}

const reasons = {
  EADDRINUSE: "the address is in use",
  EADDRNOTAVAIL: "this machine does not have this address",
  ECONNREFUSED: "connection refused",
} as const;

/** The code of a known socket error. Deno identifies these errors by name, Node by code. */
function codeOf(error: unknown): keyof typeof reasons | undefined {
  const { name, code } = fieldsOf(error);
  if (name === "AddrInUse" || code === "EADDRINUSE") return "EADDRINUSE";
  if (name === "AddrNotAvailable" || code === "EADDRNOTAVAIL") return "EADDRNOTAVAIL";
  if (name === "ConnectionRefused" || code === "ECONNREFUSED") return "ECONNREFUSED";
  return undefined;
}

/** Adds `offset` to the port of an address. Port 0, which stands for a free one, stays. */
export function shiftPort({ hostname, port }: HostAndPort, offset = 0): HostAndPort {
  return { hostname, port: port === 0 ? 0 : port + offset };
}
