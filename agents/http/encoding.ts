// Text outside ASCII in headers and queries. Clients encode it in different ways, and a key must be the same for all.

import type { HttpHeaders } from "../../core/contract/http_rules.ts";
import { quote } from "../../core/text/wording.ts";
import { errorAnswer, type GatewayAnswer } from "./answer.ts";

/** Undefined unless the text is percent-encoded UTF-8. */
export function percentDecoded(text: string): string | undefined {
  try {
    return text.includes("%") ? decodeURIComponent(text) : text;
  } catch {
    return undefined;
  }
}

/** The idempotency key of a request, as `AgentClient` would be given it. */
export function idempotencyKeyOf(headers: HttpHeaders): string | undefined {
  const bytes = headers["idempotency-key"];
  if (bytes === undefined) return undefined;
  // curl sends UTF-8; fetch and Python send Latin-1, in which hardly any real text is also valid UTF-8.
  const encoded = bytes.replace(/[%\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`);
  const key = percentDecoded(encoded) ?? bytes;
  // The IETF's draft of the header wants a string as in RFC 8941, section 3.3.3. Most clients send no quotes.
  const isQuoted = key.startsWith('"') && key.endsWith('"');
  return isQuoted ? key.slice(1, -1).replace(/\\(["\\])/g, "$1") : key;
}

/** Refuses a query that is not UTF-8. `URLSearchParams` would read `%FC` and `%F6` as the same character. */
export function refuseEncoding(query: string): GatewayAnswer | undefined {
  const runs: readonly string[] = query.match(/(?:%[0-9a-f]{2})+/gi) ?? [];
  if (runs.every((run) => percentDecoded(run) !== undefined)) return undefined;
  return errorAnswer(
    400,
    `The query is ${quote(query)}; it must be percent-encoded as UTF-8`,
    true,
  );
}
