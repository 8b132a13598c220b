// How a client says in its hello that it acts for an operator. Rights alone would not do: in a grid without a secret
// every client has an operator's rights, and `fromClients` must hold there too.

import type { Json } from "../data/data.ts";
import { fieldsOf } from "../data/record.ts";

/** A box takes the messages of such a client only if it has an operator's rights, and logs them. */
export type OperatorIdentity = {
  /** The user's name, which is logged unless a certificate proves one. */
  readonly name: string;
  /** Whether it may send every request and query, and not only the repairs of runs, whatever `fromClients` says. */
  readonly sendsAll: boolean;
};

/** The fields of an operator's hello. */
export function operatorHello(operator: OperatorIdentity): Record<string, Json> {
  return { repairs: true, operator };
}

export function operatorIn(hello: unknown): OperatorIdentity | undefined {
  const { name, sendsAll } = fieldsOf(fieldsOf(hello).operator);
  return typeof name === "string" ? { name, sendsAll: sendsAll === true } : undefined;
}

/** Why a box refuses a client's message that `fromClients` does not name. A command recognizes these words. */
export function describeClosed(type: string): string {
  return `it takes ${type} only from agents, since fromClients does not name it`;
}
