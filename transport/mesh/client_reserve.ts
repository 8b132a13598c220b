// Reserves links for Ovid's own commands on a box that has reached its client limit. Such a link
// has no extra rights. It needs no credentials either, since a health probe may have no secret.

import { fieldsOf } from "../../core/data/record.ts";

/** The fields of a hello that ask for a service of the box itself. */
const forBox = ["status", "steward", "starts", "backsUp", "compact", "trace"];

/** The fields of a hello that mark any other command. */
const forAgents = ["command", "repairs"];

const reserve = 64;

/**
 * By how many links a client with this hello may exceed the limit. Scripts may run many commands
 * that talk to agents, so those get only half, which leaves room for probes and backups.
 */
export function reserveFor(hello: unknown): number {
  const fields = fieldsOf(hello);
  if (forBox.some((name) => fields[name])) return 2 * reserve;
  return forAgents.some((name) => fields[name]) ? reserve : 0;
}
