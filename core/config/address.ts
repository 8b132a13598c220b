// The addresses of boxes. Boxes know each other by canonical address, so every spelling of an address must give the
// same text, and anything that is not an address must be refused.

import type { BoxId } from "../id.ts";
import { quote } from "../text/wording.ts";

const textLengthMax = 256;

/** A box, or what was expected instead of the text. */
export type ReadBox =
  | { readonly box: BoxId; readonly wanted?: undefined }
  | { readonly box?: undefined; readonly wanted: string };

const wantAddress = "an IP address and a port such as 127.0.0.1:5000 or [::1]:5000";

/** Parses a box like {@linkcode parseBox}, or returns what was expected instead. */
export function readBox(text: string): ReadBox {
  if (text.length > textLengthMax) return { wanted: wantAddress };
  const parts = /^(?:\[([^\]]*)\]|([^:[\]]*)):(\d+)$/.exec(text);
  if (parts === null) {
    const bare = readIpv6(text) !== undefined;
    return { wanted: bare ? `${wantAddress}, brackets around an IPv6 address` : wantAddress };
  }
  const [, six, four = "", portDigits = ""] = parts;
  if (six?.includes("%")) return { wanted: `${wantAddress}, without a zone` };
  const host = six === undefined ? readIpv4(four) : readIpv6(six);
  if (host === undefined) {
    const name = six === undefined && /[a-z]/i.test(four);
    return { wanted: name ? `${wantAddress}, not a host name` : wantAddress };
  }
  // Other boxes dial this address and use it as a name, so it cannot be the "any" address.
  if (host === "0.0.0.0" || host === "[::]") {
    return { wanted: "an address that other boxes can dial" };
  }
  const port = Number(portDigits);
  if (port < 1 || port > 65535) return { wanted: "a port from 1 to 65535" };
  return { box: `${host}:${port}` as BoxId };
}

/**
 * Parses the address of a box into its canonical form. Parts of an IPv4 address and ports are decimal, even with
 * leading zeroes. IPv6 stands in brackets; its canonical form is that of RFC 5952, except that an IPv4-mapped address
 * becomes the IPv4 address: both reach the same listener, so they are one box.
 *
 * @example
 * ```ts
 * parseBox("127.0.00.001:05000"); // 127.0.0.1:5000
 * parseBox("[0:0:0:0:0:0:0:1]:5000"); // [::1]:5000
 * ```
 *
 * @throws {SyntaxError} if it is anything else, such as a host name.
 */
export function parseBox(text: string): BoxId {
  const { box, wanted } = readBox(text);
  if (box === undefined) {
    throw new SyntaxError(`Cannot use ${quote(text)} as the address of a box, expected ${wanted}`);
  }
  return box;
}

/** Whether only programs on the same machine can reach the box. */
export function isLoopback(box: BoxId): boolean {
  return /^127\.\d+\.\d+\.\d+:/.test(box) || box.startsWith("[::1]:");
}

/** Whether only programs on the same machine can reach the server with this URL. */
export function isHere(url: string): boolean {
  const { hostname } = new URL(url);
  return hostname === "localhost" || isLoopback(`${hostname}:1` as BoxId);
}

/** An IPv4 address in its canonical form; undefined if `text` is not one. */
function readIpv4(text: string): string | undefined {
  if (!/^\d+(\.\d+){3}$/.test(text)) return undefined;
  // The URL parser would take parts with leading zeroes for octal numbers.
  const bytes = text.split(".").map(Number);
  return bytes.every((byte) => byte <= 255) ? bytes.join(".") : undefined;
}

/** An IPv6 address in brackets, or a mapped IPv4 address; undefined if `text` is neither. */
function readIpv6(text: string): string | undefined {
  if (!/^[0-9a-f:.]+$/i.test(text)) return undefined;
  const last = text.slice(text.lastIndexOf(":") + 1);
  const url = `http://[${text.slice(0, text.length - last.length)}${readIpv4(last) ?? last}]`;
  if (!URL.canParse(url)) return undefined;
  const { hostname } = new URL(url);
  const [, high, low] = /^\[::ffff:([0-9a-f]+):([0-9a-f]+)\]$/.exec(hostname) ?? [];
  if (high === undefined || low === undefined) return hostname;
  return [high, low].map((group) => parseInt(group, 16)).flatMap((pair) => [pair >> 8, pair & 255])
    .join(".");
}
