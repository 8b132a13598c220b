// Takes secrets out of the text of an error. Redact a text before it is shortened: half of a secret is not recognized.

/** Returns a text without the secrets that it knows. */
export type Redactor = (text: string) => string;

/** Hides the credentials of URLs. The name of a user stays, except for HTTP, where it is often the key. */
export function withoutUserinfo(text: string): string {
  if (!text.includes("@")) return text;
  return text
    // The error for a malformed URL quotes it, so a password may have `/` and `@` in it. Digits and a slash are a port.
    .replace(/(:\/\/[^\s/:[]{0,256}:)(?!\d+\/)(?:(?!:\/\/)\S){1,4096}@/g, "$1***@")
    .replace(/(:\/\/)[^\s/:@"?]+:?@/g, "$1***@")
    .replace(/\b((?:http|ws)s?:\/\/)[^\s/"?]+@/gi, "$1***@");
}

/** Hides what its place shows to be secret: the credentials and queries of URLs, and the values of `Authorization`. */
export function withoutCredentials(text: string): string {
  return withoutUserinfo(text)
    .replace(/[^\s"<>\\]+/g, withoutQuery)
    .replace(/\b(Bearer|Basic) (?![A-Z]?[a-z-]+\b)[\w+/.~=-]{12,}/g, "$1 ***");
}

/** The names of the parameters stay, and so does the punctuation after the URL. */
function withoutQuery(word: string): string {
  const start = word.search(word.includes("://") ? /\?|#\w+=/ : /\?[\w%.[\]-]+=/) + 1;
  // In a stack, the line and column follow the query of a module.
  if (start === 0 || word.slice(0, start).includes("file://")) return word;
  let end = word.length;
  while (end > start && ")'`,.:;".includes(word.charAt(end - 1))) end--;
  const parameters = word.slice(start, end).split("&").map((each) =>
    /^([\w%.[\]-]{1,20}=)?$/.test(each) ? each : `${/^[^=]+=(?=[^=])/.exec(each)?.[0] ?? ""}***`
  );
  return word.slice(0, start) + parameters.join("&") + word.slice(end);
}

/** A shorter secret is only hidden as a whole word. */
const embeddedLengthMin = 8;

/**
 * Replaces each secret by its name in brackets, also if it is percent-encoded or escaped as in JSON.
 *
 * @param secrets The name for each value.
 */
export function redactorOf(secrets: ReadonlyMap<string, string>): Redactor {
  if (secrets.size === 0) return (text) => text;
  // One secret may begin with another.
  const sorted = [...secrets].sort(([one], [other]) => other.length - one.length);
  const labels = sorted.map(([, name]) => `[${name}]`);
  const groups = sorted.map(([value]) => {
    const group = `(${value.replace(/[^a-zA-Z\d]/gu, patternOfSign)})`;
    return value.length < embeddedLengthMin ? `(?<![a-z\\d])${group}(?![a-z\\d])` : group;
  });
  // A label matches as itself, since a text may be redacted twice. The host of a URL is shown in lower case.
  const pattern = new RegExp([...groups, ...labels.map(literal)].join("|"), "gi");
  return (text) =>
    text.replace(pattern, (found, ...matched) => labels[matched.findIndex(Boolean)] ?? found);
}

const literal = (text: string) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

function patternOfSign(sign: string): string {
  const bytes = Array.from(
    new TextEncoder().encode(sign),
    (byte) => byte.toString(16).padStart(2, "0"),
  );
  const forms = new Set([JSON.stringify(sign).slice(1, -1), sign, sign === " " ? "+" : sign]);
  const encoded = bytes.map((byte) => `%(?:25)?${byte}`).join("");
  return `(?:${[encoded, ...forms.values().map(literal)].join("|")})`;
}
