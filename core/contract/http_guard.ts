// The guard for Host and Origin, which every HTTP port has. Any web page in a browser can send requests to the ports that
// its machine reaches: with an Origin that the page cannot forge, or through a name that was made to point there (DNS
// rebinding). Both are refused, with or without a token.

import { quote } from "../text/wording.ts";

/** Whom a port serves. */
export interface AllowedCallers {
  /** The address on which it listens. */
  readonly hostname: string;
  /** Further names in the Host header. */
  readonly hosts?: readonly string[];
  /** The web pages of other origins that may send requests. */
  readonly origins?: readonly string[];
}

export interface HostGuardOptions {
  /**
   * Takes only the names and origins that are listed, as a gateway does. Otherwise a port also takes the names that no
   * foreign page can have, requests of its own pages, and links to them.
   */
  readonly onlyListed?: boolean;
}

type RequestHeaders = { readonly [name: string]: string };

const hostForm = /^(?:\[([0-9a-f:.]+)\]|([0-9a-z._-]+))(?::\d{1,5})?$/;
const addressForm = /^(?:\d{1,3}(?:\.\d{1,3}){3}|.*:.*)$/;

/** Names that the public DNS does not have, such as those of containers and pods. */
const privateNameForm = /^[^.]+$|\.(?:internal|local|svc)\.?$/;

/** Whether only this machine can reach `hostname`. */
export function isLoopbackName(hostname: string): boolean {
  return hostname === "localhost" || hostname === "::1" ||
    /^127\.\d{1,3}\.\d{1,3}\.\d{1,3}$/.test(hostname);
}

/** Why a port refuses a request with these headers, whose names are in lower case; undefined if it does not. */
export function validateCaller(
  headers: RequestHeaders,
  allowed: AllowedCallers,
  { onlyListed = false }: HostGuardOptions = {},
): string | undefined {
  const { host = "", origin, "sec-fetch-site": site } = headers;
  if (!isAllowedHost(host, allowed, onlyListed)) {
    return `The Host is ${quote(host)}, expected a name of loopback or of this port`;
  }
  if (origin !== undefined) {
    const isOwn = !onlyListed &&
      (site === "same-origin" || origin === `http://${host}` || origin === `https://${host}`);
    if (isOwn || allowed.origins?.includes(origin)) return undefined;
    return `The Origin is ${quote(origin)}, expected none, or one of this port's origins`;
  }
  // Images and links on foreign pages send no Origin.
  if (site === undefined || site === "same-origin" || site === "none") return undefined;
  if (!onlyListed && headers["sec-fetch-dest"] === "document") return undefined;
  return `Sec-Fetch-Site is ${quote(site)}, expected no page of another site`;
}

function isAllowedHost(
  host: string,
  { hostname, hosts }: AllowedCallers,
  onlyListed: boolean,
): boolean {
  const [, sixth, other] = hostForm.exec(host.toLowerCase()) ?? [];
  const name = sixth ?? other ?? "";
  if (isLoopbackName(name) || name === hostname.toLowerCase() || hosts?.includes(name)) return true;
  if (onlyListed) return false;
  // A browser always sends a Host.
  return host === "" || addressForm.test(name) ||
    (!isLoopbackName(hostname) && privateNameForm.test(name));
}
