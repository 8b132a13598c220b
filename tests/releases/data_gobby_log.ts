// Draws a log of gobby_service that reaches every limit in which the releases differ. It looks at the state of the
// machine that executes the log, so that sessions, tokens and revisions mostly exist.

// deno-lint-ignore-file no-explicit-any

export function randomOf(seed: number) {
  const below = (n: number) => {
    seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0;
    return Math.floor(seed / 2 ** 32 * n);
  };
  const pick = <T>(list: Iterable<T>): T => {
    const all = [...list];
    return all[below(all.length)] as T;
  };
  return { below, pick };
}

/** Yields operations as a master of `format` writes them. Execute each one on `state` before taking the next. */
export function* gobbyLog(state: any, format: 1 | 2, seed: number, length: number) {
  const { below, pick } = randomOf(seed);
  let mayCompact = true;
  const newer = (fields: object) => format === 2 && below(2) === 0 ? fields : {};
  const key = () => pick(["a", "b", "c", "big/1", "big/2", "big/3", `many/${below(3000)}`]);
  const lock = () => pick(["x", "y", "z"]);
  const value = () => pick(["v", '"', "\u0001"]).repeat(pick([0, 1, 1, 5, 300, 9000, 14_000]));
  const session = () => pick(state.gobby.sessions.keys()) ?? 1;
  const range = () => ({ range: { prefix: pick(["", "big/", "many/", "many/1"]) }, limit: 1000 });
  const revision = () => Math.max(1, state.gobby.revision - pick([0, 1, 5, 30, 200]));
  const modified = (key: string) => state.gobby.entries.get(key)?.modifyRevision ?? 0;
  const claim = (key: string, of: string) =>
    pick(state.gobby.locks.get(key)?.[of].keys() ?? []) ?? 1;
  const put = (key: string) => ({ kind: "put", key, value: value() });
  const transaction = (then: unknown[], conditions: unknown[] = []) => (
    { kind: "transaction", if: conditions, then, else: [{ kind: "get", key: key() }] }
  );
  const gets = () =>
    ["big/1", "big/2", "big/3"].slice(below(3)).map((key) => ({ kind: "get", key }));
  function bulk(more: object) {
    const from = 120 * below(25);
    const step = (_: unknown, i: number) => ({ kind: "put", key: `many/${from + i}`, value: "" });
    return transaction(Array.from({ length: 120 }, step).map((put) => ({ ...put, ...more })));
  }
  const requests: ((key: string, lock: string) => unknown)[] = [
    (key) => put(key),
    (key) => ({ ...put(key), ifRevision: modified(key) }),
    (key) => ({ ...put(key), ttlMs: 1000 }),
    (key, lock) => ({ ...put(key), fence: { lock, token: claim(lock, "holders") } }),
    () => ({ kind: "put", key: `big/${1 + below(3)}`, value: "v".repeat(pick([39_700, 65_536])) }),
    (key) => ({ kind: "delete", key }),
    (key) => ({ kind: "get", key }),
    () => bulk({}),
    () => bulk({}),
    () => bulk({ session: session() }),
    () => bulk({ session: session() }),
    () => below(3) === 0 ? { kind: "deleteRange", ...range() } : { kind: "status" },
    () => ({ kind: "range", ...range(), keysOnly: below(2) === 0 }),
    (key) => transaction([put(key), ...gets()]),
    (key) =>
      transaction([put(key), { kind: "range", ...range() }, { kind: "range", ...range() }], [
        { target: "modifyRevision", key, is: pick(["equal", "less"]), number: modified(key) },
      ]),
    () => ({ kind: "openSession", client: "c", ttlMs: pick([50, 5000]) }),
    () => ({ kind: below(3) === 0 ? "closeSession" : "getSession", session: session() }),
    ...Array(3).fill((_: string, key: string) => ({
      ...{ kind: "acquire", session: session(), key, mode: pick(["shared", "exclusive"]) },
      ...{ waitMs: pick([0, 1000]), lockDelayMs: pick([0, 500]), ...newer({ attempt: below(3) }) },
    })),
    (_, key) => ({ kind: "release", key, token: claim(key, "holders") }),
    (_, key) => ({ kind: "withdraw", session: session(), key, ...newer({ attempt: below(3) }) }),
    (_, key) => ({ kind: "getLock", key }),
    () =>
      mayCompact && below(8) === 0 ? { kind: "compact", revision: revision() } : { kind: "status" },
  ];
  const own: ((key: string, lock: string) => unknown)[] = [
    () => ({ kind: "renewSession", session: session() }),
    () => {
      const [id, { term }] = [session(), state.gobby];
      const renewal = state.gobby.sessions.get(id)?.renewal ?? 0;
      return { kind: "expireSession", session: id, renewal: renewal + below(3), term };
    },
    (key) => ({ kind: "expireKey", key, modifyRevision: modified(key) || 1 }),
    (_, key) => ({ kind: "cancelWait", key, ticket: claim(key, "queue") }),
    (_, key) => ({
      kind: "endLockDelay",
      key,
      token: state.gobby.locks.get(key)?.delay?.token ?? 1,
    }),
    ...Array(2).fill((key: string) => {
      const target = pick([{ kind: "all" }, { kind: "key", key }, {
        kind: "session",
        session: session(),
      }]);
      return { kind: "events", target, from: revision(), limit: 64 };
    }),
  ];
  function call() {
    const client = `c${below(12)}`;
    const known = state.clients.get(client);
    if (known === undefined) return { kind: "open", client };
    if (below(5) === 0) return { kind: "own", operation: pick(own)(key(), lock()) };
    const request = Math.max(1, known.request + pick([1, 1, 1, 1, 1, 1, 0, -1]));
    const operation = pick(requests)(key(), lock());
    return { kind: "request", client, seat: known.session, request, operation };
  }
  for (let index = 0; index < length; index++) {
    // In between, the history grows until it is trimmed.
    mayCompact = index < 0.15 * length || index > 0.95 * length;
    if (index === 0 || below(40) === 0) {
      const named = format === 2 ? { store: `s1/${seed}/${index}`, first: 5000 } : {};
      yield { kind: "beginTerm", master: "s1", ...named };
      continue;
    }
    const calls = Array.from({ length: 1 + below(6) }, call);
    const term = state.gobby.term - (below(50) === 0 ? 1 : 0);
    yield { kind: "batch", term, calls, ...newer({ servedMs: 10 * index }) };
  }
}
