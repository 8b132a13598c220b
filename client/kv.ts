// A convenient interface to the replicated key-value machine.

import type { Json } from "../core/data/data.ts";
import { readKvResult } from "../agents/machine/kv.ts";
import type { GroupClient, InvokeOptions } from "./group_client.ts";

/**
 * A key-value store on a replicated group whose machine is `kv`. Every operation is linearizable.
 *
 * @example
 * ```ts ignore
 * import { GroupClient, KvClient } from "ovid/client";
 *
 * await using group = new GroupClient({ replicas: { r0: "127.0.0.1:5000" } });
 * const store = new KvClient(group);
 * await store.put("a", "1");
 * await store.get("a"); // "1"
 * await store.compareAndSwap("a", "1", "2"); // true
 * ```
 */
export class KvClient {
  readonly #group: GroupClient;

  /** Wraps a client of the group. The caller must close that client. */
  constructor(group: GroupClient) {
    this.#group = group;
  }

  /** The value of a key; undefined if it has none. */
  async get(key: string, options?: InvokeOptions): Promise<string | undefined> {
    const result = await this.#invokeOperation({ kind: "get", key }, options);
    if (result.kind === "value") return result.value ?? undefined;
    throw unexpectedResult(result.kind);
  }

  /**
   * Stores the value of a key, and replaces any earlier one.
   *
   * @throws {RangeError} if the store is full.
   */
  async put(key: string, value: string, options?: InvokeOptions): Promise<void> {
    const result = await this.#invokeOperation({ kind: "put", key, value }, options);
    if (result.kind !== "stored") throw unexpectedResult(result.kind);
  }

  /** Deletes a key. Returns whether it had a value. */
  async delete(key: string, options?: InvokeOptions): Promise<boolean> {
    const result = await this.#invokeOperation({ kind: "delete", key }, options);
    if (result.kind === "deleted") return result.existed;
    throw unexpectedResult(result.kind);
  }

  /** Puts `value` if the current value is `expected`, undefined for none. Returns whether it did. */
  async compareAndSwap(
    key: string,
    expected: string | undefined,
    value: string,
    options?: InvokeOptions,
  ): Promise<boolean> {
    const operation = { kind: "cas", key, expected: expected ?? null, value };
    const result = await this.#invokeOperation(operation, options);
    if (result.kind !== "stored" && result.kind !== "differs") throw unexpectedResult(result.kind);
    return result.kind === "stored";
  }

  async #invokeOperation(operation: Json, options?: InvokeOptions) {
    const result = readKvResult(await this.#group.invoke(operation, options));
    if (result.kind === "full") throw new RangeError("The store is full, and nothing was stored");
    return result;
  }
}

function unexpectedResult(kind: string): TypeError {
  return new TypeError(
    `The group's machine answered ${JSON.stringify(kind)}, expected the machine kv`,
  );
}
