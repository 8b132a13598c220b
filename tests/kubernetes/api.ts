// A client of the API server, for the namespace "default". Starting kubectl several times a second would be too slow.

import type { ConfigMap, Pod, Secret } from "kubernetes-types/core";

export const apiUrl = "https://127.0.0.1:6443";

interface Kinds {
  readonly pods: Pod;
  readonly secrets: Secret;
  readonly configmaps: ConfigMap;
}

export class Api {
  readonly #client: Deno.HttpClient;
  readonly #token: string;

  constructor({ certificate, token }: { readonly certificate: string; readonly token: string }) {
    this.#client = Deno.createHttpClient({ caCerts: [certificate] });
    this.#token = token;
  }

  async list<Kind extends keyof Kinds>(kind: Kind): Promise<Kinds[Kind][]> {
    return JSON.parse(await this.call("GET", kind)).items;
  }

  /** Returns the text of the answer, and throws if the server refuses the call. */
  async call(method: string, path: string, body?: unknown): Promise<string> {
    const type = method === "PATCH" ? "strategic-merge-patch+json" : "json";
    const answer = await fetch(`${apiUrl}/api/v1/namespaces/default/${path}`, {
      method,
      client: this.#client,
      headers: { "Authorization": `Bearer ${this.#token}`, "Content-Type": `application/${type}` },
      body: JSON.stringify(body) ?? null,
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`Cannot ${method} ${path}: ${text}`);
    return text;
  }
}
