// The stand-in for an HTTP server in one trial. It also keeps the trial's story: the lines that a
// failure prints.

import { messageOf } from "../../core/error.ts";
import type { ActivityFunctions, CheckActivitiesOptions } from "./options.ts";
import { redact } from "../../transport/redaction.ts";

export type MockServerOptions = CheckActivitiesOptions<ActivityFunctions, unknown>;

/** A request that the server has handled. */
export interface Exchange {
  readonly method: string;
  /** The request's method and path, such as `POST /charges`. */
  readonly target: string;
  /** The request's URL, headers and body. */
  readonly text: string;
  /** The header or field that looks like an idempotency key, with its value. */
  readonly key: string | undefined;
  readonly hasActed: boolean;
  readonly response: Response;
  readonly body: Uint8Array<ArrayBuffer>;
}

const keyPattern =
  /\b[\w-]{0,30}(?:idempoten|dedup|client[-_]?token)[\w-]*"?[:=] ?(?:"[^"]*"|[^\n&,}]*)/i;

export const targetOf = ({ method, url }: Request): string => `${method} ${new URL(url).pathname}`;

/** Formats a value canonically, so that equal data give equal texts. */
export function textOf(
  value: unknown,
  arrays: "ordered" | "unordered",
  within: unknown[] = [],
): string {
  if (typeof value === "string" || value instanceof Date) return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (within.includes(value)) return "(cycle)";
  if (value instanceof ArrayBuffer || value instanceof Uint8Array) {
    return `<${new Uint8Array(value)}>`;
  }
  const inner = (each: unknown) => textOf(each, arrays, [...within, value]);
  if (Array.isArray(value) || value instanceof Set) {
    const items = Array.from(value, inner);
    return `[${(arrays === "ordered" ? items : items.sort()).join(", ")}]`;
  }
  const fields = value instanceof Map
    ? Array.from(value, ([key, each]) => `${inner(key)}: ${inner(each)}`)
    : Object.entries(value).map(([key, each]) => `${key}: ${inner(each)}`);
  return `{${fields.sort().join(", ")}}`;
}

export class MockServer {
  readonly state: unknown;
  readonly story: string[] = [];
  /** The server's effects so far, as canonical text: see `CheckActivitiesOptions.effects`. */
  effects: string;
  readonly #options: MockServerOptions;

  constructor(options: MockServerOptions) {
    this.#options = options;
    this.state = options.state();
    this.effects = this.#readEffects();
  }

  /**
   * Passes a request to the user's `serve`, and records whether it changed the effects.
   *
   * @throws {Error} if `serve` fails. That error must not reach the activity, which would take it
   *   for a fault.
   */
  async serve(request: Request): Promise<Exchange> {
    const before = this.effects;
    const target = targetOf(request);
    const lines = [request.url];
    request.headers.forEach((value, name) => lines.push(`${name}: ${value}`));
    const sent = request.body === null ? null : await request.arrayBuffer();
    const text = [...lines, new TextDecoder().decode(sent ?? undefined)].join("\n");
    try {
      const response = await this.#options.serve(this.state, new Request(request, { body: sent }));
      if (typeof response?.arrayBuffer !== "function") {
        throw new TypeError(`it returned ${textOf(response, "ordered")}, expected a Response`);
      }
      const body = new Uint8Array(await response.arrayBuffer());
      this.effects = this.#readEffects();
      const key = keyPattern.exec(text)?.[0];
      const hasActed = this.effects !== before;
      return { method: request.method, target, text, key, hasActed, response, body };
    } catch (cause) {
      const whole = `Cannot check activities: serve() has failed at ${target}: ${messageOf(cause)}`;
      const message = redact(whole);
      // Omit the cause if it holds a secret, since a test runner prints it too.
      throw new Error(message, message === whole ? { cause } : {});
    }
  }

  #readEffects(): string {
    const options = this.#options;
    return textOf(options.effects ? options.effects(this.state) : this.state, "unordered");
  }
}
