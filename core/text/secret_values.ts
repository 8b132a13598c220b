// Tells the secrets in an environment from its settings, which an error needs in order to be of use.

import { unlessThrown } from "../error.ts";

/** Lists further variables that may have secrets, with commas. Child processes inherit it with their values. */
export const secretsVariable = "OVID_SECRETS";

const secretName =
  /SECRET|TOKEN|PASSW|PASSPHRASE|CREDENTIAL|WEBHOOK|_PWD|KEYS?(_|\d|$)|(^|_)(PASS|PW|PIN|PAT|AUTH|AUTHORIZATION|BEARER|JWT|DSN|SALT|COOKIE)(_|$)/i;

const settingName =
  /(^|_)(PORT|HOST|HOSTNAME|DOMAIN|ENV|MODE|LEVEL|REGION|MODEL|VERSION|FILE|DIR|SOCK|HEADER|PREFIX|TTL|TIMEOUT|MS|TZ)$/i;

/** Matches the values that never count as secrets, whatever their variable's name. */
const plainValue = /^(.{0,3}|\d{1,5}|true|false|null|none|test|production|development|staging)$/is;

/** A short value, a word, a host or a path. These are secrets only if their name says so. */
const settingValue =
  /^(.{0,7}|[A-Za-z][a-z_-]{0,11}|(localhost|\d+(\.\d+){3}|[a-z\d.-]+\.[a-z]{2,8})(:\d+)?|[a-z][a-z\d-]*:\d{2,5}|\.{0,2}\/[a-z_./-]*)$/;

/** A longer secret is matched in pieces, since the size of a pattern is limited. */
const piece = /.{1,500}/gsu;

/** The texts to hide, each with the name of its variable. */
export function secretValues(
  environment: Readonly<Record<string, string | undefined>>,
): Map<string, string> {
  const listed = new Set(environment[secretsVariable]?.split(/[\s,]+/));
  const secrets = new Map<string, string>();
  for (const [name, value = ""] of Object.entries(environment)) {
    if (name === secretsVariable) continue;
    const parts = secretParts(name, value.trim(), listed.has(name));
    for (const part of parts.flatMap((each) => each.match(piece) ?? [])) {
      if (!plainValue.test(part)) secrets.set(part, name);
    }
  }
  return secrets;
}

function secretParts(name: string, value: string, isListed: boolean): string[] {
  const isNamed = secretName.test(name);
  const url = /^[a-z][\w+.-]*:\/\//i.test(value) ? unlessThrown(() => new URL(value)) : undefined;
  if (url !== undefined) return secretsOfUrl(url, isNamed || isListed);
  if (settingName.test(name)) return [];
  const isSecret = isNamed ||
    (isListed ? !settingValue.test(value) : /^\w[\w+=.-]*$/.test(value) && looksRandom(value));
  if (!isSecret) return [];
  // Code may use one line of a value, one key of a list, or what follows "Bearer".
  return [value, ...value.split(/[\s,;:="]+|\\n/).filter((word) => !settingValue.test(word))];
}

/** The host stays, so that an error says which system has failed. */
function secretsOfUrl(url: URL, isSuspect: boolean): string[] {
  const decoded = (text: string) => unlessThrown(() => decodeURIComponent(text)) ?? text;
  const segments = /^(http|ws)/.test(url.protocol) ? url.pathname.split("/") : [];
  const parts = [...segments, url.password === "" ? url.username : ""].map(decoded);
  return [
    decoded(url.password),
    ...[...parts, ...url.searchParams.values()].filter((part) =>
      isSuspect ? !settingValue.test(part) : looksRandom(part)
    ),
  ];
}

function looksRandom(text: string): boolean {
  return (text.match(/[a-z\d]{16,}/gi) ?? []).some((run) => /\d/.test(run) && /\D/.test(run));
}
