// Redacts the secrets in this process's environment, for boxes, activity processes, commands and
// `checkActivities`.

import { type Redactor, redactorOf, withoutCredentials } from "../core/text/redact.ts";
import { secretsVariable, secretValues } from "../core/text/secret_values.ts";

let latest: { readonly environment: string; readonly redactor: Redactor } | undefined;

/** Checks the permission first, so that a program that embeds a box is never prompted. */
const mayUseEnvironment = () => Deno.permissions.querySync({ name: "env" }).state === "granted";

function readEnvironment(): Readonly<Record<string, string | undefined>> {
  if (typeof Deno === "undefined") return globalThis.process?.env ?? {};
  return mayUseEnvironment() ? Deno.env.toObject() : {};
}

/** Hides the environment's secrets. Rereads it each time, since activities may set variables. */
export function withoutSecrets(text: string): string {
  const variables = readEnvironment();
  const environment = JSON.stringify(Object.entries(variables).sort());
  if (latest?.environment !== environment) {
    latest = { environment, redactor: redactorOf(secretValues(variables)) };
  }
  return latest.redactor(text);
}

/** The text of an error, fit to be stored, logged or sent. */
export function redact(text: string): string {
  return withoutCredentials(withoutSecrets(text));
}

/** Tells this process and its later children that these variables may have secrets, whatever their names are. */
export function listAsSecrets(names: readonly string[]): void {
  if (names.length === 0 || !mayUseEnvironment()) return;
  const listed = Deno.env.get(secretsVariable)?.split(",") ?? [];
  Deno.env.set(secretsVariable, [...new Set([...listed, ...names])].join(","));
}
