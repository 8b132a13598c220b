import { assert, assertEquals, assertMatch, assertRejects, assertStrictEquals } from "@std/assert";
import { type ActivityContext, NonRetryableError } from "../../core/contract/activity.ts";
import { checkActivities } from "./check_activities.ts";
import { choices } from "./faults.ts";
import type { CheckActivitiesOptions } from "./options.ts";
import { slow, verySlow } from "../../tests/rigs/slow.ts";

type Charge = (cents: number, context: ActivityContext) => unknown;
type Bank = { charges: { key: string | null; cents: number }[]; limit?: number };
type Options = CheckActivitiesOptions<{ charge: Charge }, Bank>;

const url = "http://bank.invalid/charges";

const bank: Options = {
  inputs: { charge: [5, 7, 5000] },
  state: () => ({ charges: [] }),
  async serve(state, request) {
    const { charges } = state;
    if (request.method === "GET") return Response.json(charges);
    const { cents, reference = null } = await request.json();
    if (request.method === "PUT") return (state.limit = cents, new Response(null, { status: 204 }));
    if (cents > 1000) return new Response("declined", { status: 402 });
    const key = request.headers.get("Idempotency-Key") ?? reference;
    const known = charges.findIndex((each) => key !== null && each.key === key) + 1;
    return Response.json(known || charges.push({ key, cents }), { status: known ? 200 : 201 });
  },
};

const check = (charge: Charge, more: Partial<Options> = {}) =>
  checkActivities({ charge }, { ...bank, ...more });

function post(cents: number, key?: string, signal: AbortSignal | null = null): Promise<Response> {
  const headers = new Headers(key === undefined ? [] : [["Idempotency-Key", key]]);
  return fetch(url, { method: "POST", headers, body: JSON.stringify({ cents }), signal });
}

async function read(call: Response | Promise<Response>, refusals = [402]): Promise<string> {
  const response = await call;
  if (refusals.includes(response.status)) throw new NonRetryableError("declined");
  if (!response.ok) throw new Error(`status ${response.status}`);
  return await response.text();
}

Deno.test("checkActivities() reports no secret of the environment, nor a part of one", async () => {
  using cleanup = new DisposableStack();
  const key = "hunter2-".repeat(50);
  Deno.env.set("BANK_KEY", key);
  cleanup.defer(() => Deno.env.delete("BANK_KEY"));
  const charge = () => read(fetch(`${url}/${key}`, { method: "POST", body: '{"cents":5}' }));
  const { message } = await assertRejects(() => check(charge), Error, "/charges/[BANK_KEY]");
  assert(!message.includes("hunter2"), message);
});

const right: Charge = (cents, { idempotencyKey, signal }) =>
  read(post(cents, idempotencyKey, signal));
const byEntity: Charge = (cents, { key }) => read(post(cents, key));
const refusing = (status: number): Charge => (cents, { idempotencyKey }) =>
  read(post(cents, idempotencyKey), [402, status]);
const swallowing = (text: string): Charge => async (cents, context) => {
  try {
    return await right(cents, context);
  } catch (error) {
    if (String(error).includes(text)) return null;
    throw error;
  }
};
const tellsStatus: Charge = async (cents, { idempotencyKey }) => {
  const response = await post(cents, idempotencyKey);
  await read(response);
  return response.status;
};

const canaries: { [name: string]: [Charge, RegExp] } = {
  "a missing key": [(cents) => read(post(cents)), /more than once[^]*lacks the idempotency key/],
  "a key with the attempt": [
    (cents, { idempotencyKey, attempt }) => read(post(cents, `${idempotencyKey}-${attempt}`)),
    /more than once[^]*key differs/,
  ],
  "a random key": [
    (cents) => read(post(cents, crypto.randomUUID())),
    /more than once[^]*key differs/,
  ],
  "the entity as the key": [byEntity, /both runs for one/],
  "the entity as a reference in the body": [
    (cents, { key }) =>
      read(fetch(url, { method: "POST", body: JSON.stringify({ cents, reference: key }) })),
    /both runs for one/,
  ],
  "a 504 taken for a refusal": [refusing(504), /504 is taken for a refusal/],
  "a 429 taken for a refusal, after a lost answer": [refusing(429), /429 is taken for a refusal/],
  "a swallowed error": [swallowing("fetch failed"), /broken connection is swallowed/],
  "a swallowed 503": [swallowing("503"), /503 is swallowed/],
  "a swallowed timeout": [swallowing("AbortError"), /timeout is swallowed/],
  "a swallowed half of an answer": [swallowing("closed"), /cut off[^]*swallowed/],
  "a call that nothing awaits": [
    (cents, { idempotencyKey }) => void post(cents, idempotencyKey),
    /other effects/,
  ],
  "a look-up in place of a key": [async (cents) => {
    if (await read(fetch(url)) === "[]") await read(post(cents));
  }, /more than once[^]*is delayed/],
  "a second call without a key": [
    async (cents, context) => [await right(cents, context), await read(post(1))],
    /lacks the idempotency key/,
  ],
  "one key for two calls": [
    async (cents, context) => [await right(cents, context), await right(1, context)],
    /two calls/,
  ],
  "a result that a repetition changes": [tellsStatus, /wrong result[^]*earlier attempt/],
  "a repetition that fails for ever": [
    async (cents, context) => assertEquals(await tellsStatus(cents, context), 201),
    /does not end once/,
  ],
  "a refusal that is tried for ever": [
    (cents, { idempotencyKey }) => read(post(cents, idempotencyKey), []),
    /does not end, though/,
  ],
  "calls without end": [async () => {
    while (true) await fetch(url);
  }, /2000 calls/],
  "code that makes no call": [() => true, /makes no call/],
  "a URL that is not set": [
    () => fetch("undefined/charges"),
    /makes no call[^]*undefined\/charges/,
  ],
};

for (const [name, [charge, expected]] of Object.entries(canaries)) {
  Deno.test(`canary: checkActivities() finds ${name}`, async () => {
    const { message } = await assertRejects(() => check(charge), Error);
    assertMatch(message, expected);
    assert(message.split("\n").length <= 30, message);
  });
}

const sound: { [name: string]: [Charge, Partial<Options>?] } = {
  "a key that is passed on": [right],
  "code that ignores its signal": [refusing(402)],
  "a look-up": [() => read(fetch(new Request(url)))],
  "a PUT without a key": [
    (cents) => read(fetch(url, { method: "PUT", body: JSON.stringify({ cents }) })),
  ],
  "a hash of the key": [async (cents, { idempotencyKey }) => {
    const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(idempotencyKey));
    return await read(post(cents, new Uint8Array(hash).join("")));
  }],
  "retries of its own": [
    (cents, { idempotencyKey }) =>
      read(post(cents, idempotencyKey).catch(() => post(cents, idempotencyKey))),
  ],
  "calls in a row": [
    async (
      cents,
      context,
    ) => [await right(cents, context), await read(post(1, `${context.idempotencyKey}-fee`))],
  ],
  "concurrent calls": [
    (cents, { idempotencyKey }) =>
      Promise.all([1, 2].map((part) => read(post(cents, `${idempotencyKey}-${part}`)))),
  ],
  "what oncePerEntity allows": [byEntity, { oncePerEntity: ["charge"] }],
  "what isTrue allows": [tellsStatus, {
    isTrue: (value, { charges }) => value === 200 && charges.length === 1,
  }],
  "what effects leaves out": [
    (cents, context) => post(1).then(() => right(cents, context)).then(() => null),
    { effects: ({ charges }) => charges.filter(({ key }) => key !== null), faultsMax: 1 },
  ],
  "an entity that key names": [(cents, context) => context.key === "ann" && right(cents, context), {
    key: "ann",
  }],
};

for (const [name, [charge, options]] of Object.entries(sound)) {
  slow.test(`checkActivities() accepts ${name}`, async () => {
    const { trials, isComplete } = await check(charge, options);
    assert(isComplete && trials > 50, `${trials} trials`);
  });
}

verySlow.test("checkActivities() says when it has skipped sequences", async () => {
  assertEquals((await check(right, { inputs: { charge: [5] }, faultsMax: 5 })).isComplete, false);
});

slow.test("checkActivities() leaves fetch to the code beside it, and restores it", async () => {
  const original = fetch;
  const mock = globalThis.fetch = () => Promise.resolve(new Response("beside"));
  try {
    const begun = Promise.withResolvers<void>();
    const checks = Promise.allSettled([
      check(refusing(504)),
      check((cents, context) => (begun.resolve(), right(cents, context))),
    ]);
    await begun.promise;
    assertEquals(await read(fetch(url)), "beside");
    assertEquals((await checks).map(({ status }) => status), ["rejected", "fulfilled"]);
    assertStrictEquals(fetch, mock);
  } finally {
    globalThis.fetch = original;
  }
});

Deno.test("checkActivities() says what is wrong with its options", async () => {
  const shared = bank.state();
  const wrong: [object, string][] = [
    [{ seed: 1 }, 'unknown option "seed"'],
    [{ inputs: {} }, "at least one activity"],
    [{ inputs: { charge: [] } }, "at least one input"],
    [{ inputs: { pay: [1] } }, 'no activity "pay"'],
    [{ faultsMax: 0 }, "faultsMax is 0"],
    [{ state: () => shared }, "the same object"],
    [{ serve: () => 1 }, "at POST /charges: it returned 1, expected a Response"],
    [{ serve: () => Response.json(crypto.randomUUID()) }, "nothing has failed"],
  ];
  for (const [options, text] of wrong) {
    await assertRejects(() => check(right, options), Error, text);
  }
  await assertRejects(() =>
    // @ts-expect-error: an input has the type that its activity takes.
    checkActivities({ charge: byEntity }, { ...bank, inputs: { charge: ["5"] } })
  );
});

Deno.test("choices() has each sequence once", () => {
  const all = Array.from(choices(2), (choose) => [1, 2, 3].map(() => choose(["a", "b"])).join());
  assertEquals([all.length, new Set(all).size], [1 + 3 * 2 + 3 * 4, 19]);
});
