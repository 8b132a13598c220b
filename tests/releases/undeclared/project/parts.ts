// The schemas that the agents share. None declares a field `extra`.

import { z } from "zod";
import { hourMs } from "./times.ts";

export const act = {
  input: z.object({ name: z.string(), details: z.object({}), seen: z.string().optional() }),
  output: z.object({ id: z.string() }),
  timeoutMs: 24 * hourMs,
};

export const deskProtocol = {
  claim: z.object({ key: z.string(), isSlow: z.boolean() }),
  claimed: z.object({ ticket: z.int() }),
};

/** A value with an undeclared field. */
export const withExtra = <T extends object>(value: T, extra: string): T => ({ ...value, extra });
