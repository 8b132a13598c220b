// A mock of a language model, which also serves the page. It offers to send an email if the question
// mentions one or follows a report, and otherwise reads a log and reports on it.

import type { Call, Message } from "./conversation.ts";

export function replyTo(messages: readonly Message[]): { text: string; call?: Call } {
  const { role, text = "" } = messages.at(-1) ?? {};
  if (role === "note") return { text: "All right, I have sent nothing." };
  if (role === "tool") {
    const isLog = messages.at(-2)?.call?.tool === "read_log";
    return { text: isLog ? reportOn(text) : "Done. The team has the summary." };
  }
  const followsReport = messages.at(-2)?.text.endsWith(offer) && !/\b(no|log)\b/i.test(text);
  if (!followsReport && !/mail/i.test(text)) {
    return { text: "Let me read the log.", call: { tool: "read_log", argument: "checkout" } };
  }
  const argument = "To team@example.com: Some checkouts fail because payments time out.";
  return { text: "I have drafted an email.", call: { tool: "send_email", argument } };
}

const offer = "Shall I email a summary to the team?";

function reportOn(log: string): string {
  const lines = log.split("\n");
  const failed = lines.filter((line) => !line.endsWith("ok"));
  return `I read ${lines.length} requests, and ${failed.length} of them failed. Each time, the ` +
    "payment provider timed out. The failures are evenly spaced, so a peak in traffic is an " +
    "unlikely cause.\n\nI would first look for a broken connection in the pool, and then retry " +
    `each failed payment with its idempotency key, so that no customer pays twice.\n\n${offer}`;
}

/** Streams a line of JSON for each token, and a last one with the tool call. */
export async function respond(
  request: Request,
  beforeToken?: (token: string) => Promise<unknown> | undefined,
): Promise<Response> {
  const { text, call } = replyTo(await request.json());
  const lineOf = (part: object) => new TextEncoder().encode(`${JSON.stringify(part)}\n`);
  async function* lines() {
    for (const token of text.split(/(?= )/)) {
      await beforeToken?.(token);
      yield lineOf({ token });
    }
    yield lineOf({ call });
  }
  return new Response(ReadableStream.from(lines()));
}

if (import.meta.main) {
  const page = await Deno.readFile(new URL("page.html", import.meta.url));
  const headers = { "Content-Type": "text/html; charset=utf-8" };
  const pause = () => new Promise((resolve) => setTimeout(resolve, 120));
  Deno.serve(
    { hostname: "127.0.0.1", port: 5194 },
    (request) =>
      request.method === "POST" ? respond(request, pause) : new Response(page, { headers }),
  );
}
