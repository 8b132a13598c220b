// The tools that the model can call. Both are mocks: the log is generated, and no email is sent.

import type { Call } from "./conversation.ts";

export const needsApproval = ({ tool }: Call): boolean => tool === "send_email";

/** A real mail service should get the activity's `idempotencyKey`, since an attempt may repeat. */
export function callTool({ tool, argument }: Call): string {
  if (tool === "send_email") return "The email was sent.";
  return Array.from({ length: 8000 }, (_, index) => {
    const outcome = index % 250 === 7 ? "504 payment provider timed out" : "200 ok";
    return `request ${10_000 + index} POST /${argument}/orders ${outcome}`;
  }).join("\n");
}
