import { assertEquals } from "@std/assert";
import { redactorOf, withoutCredentials } from "./redact.ts";
import { secretValues } from "./secret_values.ts";

/** As if all variables came from `.env`. */
const byFile = (variables: Record<string, string>) =>
  redactorOf(secretValues({ ...variables, OVID_SECRETS: Object.keys(variables).join() }));

Deno.test("withoutCredentials() hides the userinfo and the query of a URL, and nothing else", () => {
  for (
    const [text = "", shown = text] of [
      ["URL: 'postgres://u:p/a@ss@db:1/x'", "URL: 'postgres://u:***@db:1/x'"],
      ["redis://:123@db for a@b", "redis://:***@db for a@b"],
      ["nats://u:p@a:1,nats://token@b:2", "nats://u:***@a:1,nats://***@b:2"],
      ["https://key:x@api/v1 https://key:@api", "https://***@api/v1 https://***@api"],
      ["url (http://a:1/b?key=x(y&to=z): refused", "url (http://a:1/b?key=***&to=***): refused"],
      ['{"url":"http://a?c2VjcmV0=="}', '{"url":"http://a?***"}'],
      ["http://a/#access_token=x", "http://a/#access_token=***"],
      ["Invalid URL: 'undefined/b?key=x'", "Invalid URL: 'undefined/b?key=***'"],
      ['header "Bearer abc123abc123abc"', 'header "Bearer ***"'],
      ["Basic authentication failed. Is it http://a? Or a?.b"],
      ["http://db:80/@ann http://[::1]:80/@ann"],
      ["file:///a@1/b.js?v=2:1:2"],
    ]
  ) {
    assertEquals(withoutCredentials(text), shown);
    assertEquals(withoutCredentials(shown), shown);
  }
});

Deno.test("redactorOf() finds a secret in each encoding", () => {
  const value = 'Ab/1+ é"\\$(x\nyz';
  const redact = byFile({ MAPS: value });
  for (
    const form of [
      value,
      encodeURI(value),
      encodeURIComponent(encodeURIComponent(value)),
      `${new URLSearchParams({ "": value })}`.slice(1),
      JSON.stringify(value).slice(1, -1),
    ]
  ) assertEquals(redact(`/bot${form}/send`), "/bot[MAPS]/send");
});

Deno.test("secretValues() leaves settings, and takes the secret parts of a value", () => {
  const settings = {
    API_PORT: "8080",
    USE_AUTH: "true",
    STAGE: "production",
    AWS_REGION: "eu-west-1",
    BANK: "api.bank.example",
    PEER: "127.0.0.1:5000",
    TOKEN_URL: "https://bank.example/oauth/token",
    UPLOADS: "/var/uploads",
  };
  const redact = byFile({
    ...settings,
    DB: "postgres://app:p%40ssw@db/orders",
    HOOK: "https://chat.example/services/T0123/x9Y8z7W6",
    SIGNERS: "first-key-1,second-key-2",
    DB_PASS: "pass",
    LONG: "x1".repeat(50_000),
  });
  const plain = Object.values(settings).join(" ");
  assertEquals(redact(plain), plain);
  assertEquals(
    redact(redact("app p@ssw orders /services/T0123/x9Y8z7W6 second-key-2 pass passed")),
    "app [DB] orders /services/T0123/[HOOK] [SIGNERS] [DB_PASS] passed",
  );
});

Deno.test("secretValues() goes by names and looks for variables that are not listed", () => {
  const found = secretValues({
    STRIPE_KEY: "letters",
    MAPS: "sk_a1b2c3d4e5f6g7h8",
    DB: "postgres://app:hunter2@db",
    PWD: "/srv/a1b2c3d4e5f6g7h8",
    SSH_AUTH_SOCK: "/run/agent",
    LANG: "en_US.UTF-8",
  });
  assertEquals([...found.values()], ["STRIPE_KEY", "MAPS", "DB"]);
});
