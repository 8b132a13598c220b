// The form of a grid file: the names and limits that the parser enforces and the JSON Schema states.

import type { Consensus } from "../grid/parts.ts";
import { shardsMax } from "../grid/shard.ts";

/** The keys that only an agent with `boxes` can have. */
export const severalKeys = [
  "founders",
  "consensus",
  "shard",
  "electionTimeoutMs",
  "leaseMs",
] as const;

/** Every {@linkcode Consensus}. */
export const consensusNames: readonly Consensus[] = ["vr", "paxos"];

/** The keys of a grid whose agents stand under `agents`. */
export const gridKeys = [
  "agents",
  "plugins",
  "simulation",
  "limits",
  "security",
  "links",
  "$schema",
] as const;

/** The address of a NATS server in `links`, or several with commas between them. */
export const natsPattern = /^(nats|tls):\/\/[^\s/]+(, *(nats|tls):\/\/[^\s/]+)*$/;

/** The keys of `security`; all are required. */
export const securityKeys = ["ca", "cert", "key"] as const;

export const gridLimits = {
  /** Characters (UTF-16 units) of the whole file. */
  charactersMax: 16 * 1024 * 1024,
  /** Nesting depth of objects and arrays. */
  depthMax: 128,
  agentsMax: 100_000,
  /** The agents that all entries expand to: see part_count.ts. */
  partsMax: 500_000,
  /** The boxes of one entry. */
  boxesMax: 99,
  /** The agents of one entry with `count`. */
  countMax: 500,
  /** The targets that the names of such entries stand for, in all routes as they are written. */
  memberTargetsMax: 1_000_000,
  shardsMax,
  cacheMbMax: 1_000_000,
  handlerMsMin: 100,
  handlerMsMax: 86_400_000,
  /** Characters of a type or of a plugin's path. */
  nameLengthMax: 1024,
  /** Problems reported one by one; further ones are only counted. */
  problemsMax: 1000,
} as const;
