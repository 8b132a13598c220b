// The headers of the device `http`, as agents see them. The real driver and the simulated one share these rules.

/** Headers by their names in lower case. */
export type HttpHeaders = { readonly [name: string]: string };

/** Headers that decide what a request may do. If one came twice, a proxy and an agent might go by different ones. */
const single: ReadonlySet<string> = new Set([
  "host",
  "origin",
  "sec-fetch-site",
  "authorization",
  "content-type",
  "idempotency-key",
  "if-match",
  "if-none-match",
  "last-event-id",
  "access-control-request-method",
]);

/**
 * Collects the headers of a request from names and values in turn. Repeated ones are joined, as RFC 9110, section 5.3,
 * allows. `twice` names one that must not be repeated, and was.
 */
export function joinHeaders(
  lines: readonly string[],
): { readonly headers: HttpHeaders; readonly twice: string | undefined } {
  const headers: Record<string, string> = {};
  let twice: string | undefined;
  for (let index = 0; index < lines.length; index += 2) {
    const name = lines[index]?.toLowerCase() ?? "";
    let value = lines[index + 1] ?? "";
    if (Object.hasOwn(headers, name)) {
      if (single.has(name)) twice ??= name;
      value = `${headers[name]}${name === "cookie" ? ";" : ","} ${value}`;
    }
    // Not enumerable: messages and records may not have this key, so it would end an agent that passes its headers on.
    if (name === "__proto__") Object.defineProperty(headers, name, { value, configurable: true });
    else headers[name] = value;
  }
  return { headers, twice };
}
