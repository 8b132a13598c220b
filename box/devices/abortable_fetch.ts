// Makes an aborted signal stop a streaming `fetch`.
//
// In Deno 2.9.5, only the Response keeps the listener of the signal alive. Libraries such as the
// AI SDK keep just the body, so after a garbage collection an abort would no longer end the stream.

/** Wraps the global `fetch`, so that each Response lives as long as its body. */
export function keepFetchAbortable(): void {
  const responses = new WeakMap<object, Response>();
  globalThis.fetch = new Proxy(globalThis.fetch, {
    async apply(fetch, self, args): Promise<unknown> {
      // A test's mock of `fetch` may return anything.
      const response: unknown = await Reflect.apply(fetch, self, args);
      if (response instanceof Response && response.body) responses.set(response.body, response);
      return response;
    },
  });
}
