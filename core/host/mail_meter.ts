// The points at which a box measures its mail. A host reads no clock, so it only reports them.

import type { Envelope } from "../messages/envelope.ts";

/** @internal */
export interface MailMeter {
  /** Mail begins to wait for an agent of the box. */
  queued(envelope: Envelope): void;
  /** Its receiver gets it. */
  delivered(envelope: Envelope): void;
  /** Mail leaves the host, after the sync that it waited for. */
  released(envelope: Envelope): void;
}
