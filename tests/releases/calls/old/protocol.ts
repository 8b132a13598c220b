// The messages that a receiver shares with its callers, as the previous release's manual advises.

import { z } from "zod";

export const keyed = z.object({ key: z.string() });

export const stockProtocol = {
  reserve: keyed,
  count: keyed,
  reserved: z.object({ number: z.int() }),
};

export const auditProtocol = { log: keyed.extend({ line: z.string() }), ok: z.object({}) };
