// A box that is full of an application's clients keeps room for Ovid's own commands. This room
// grants no rights, and needs none, since a probe may have no secret.

import { fieldsOf } from "../../core/data/record.ts";

/** The fields of a hello that ask for a service of the box itself. */
const forBox = ["status", "steward", "starts", "backsUp", "backup", "compact", "trace"];

/** The fields of a hello that mark any other command. */
const forAgents = ["command", "repairs"];

const reserve = 64;

/**
 * By how many links a client with this hello may exceed the limit. Scripts may run many commands
 * that talk to agents, so these leave room for probes and backups in turn.
 */
export function reserveFor(hello: unknown): number {
  const fields = fieldsOf(hello);
  if (forBox.some((name) => fields[name])) return 2 * reserve;
  return forAgents.some((name) => fields[name]) ? reserve : 0;
}
