// A worker thread for stores. Its code is passed as text, since a user's bundle would not include a
// worker's module.

import { assert } from "../../core/error.ts";

/** A thread's request handlers. After an error with the cause `fatal`, no more are called. */
export interface ThreadHandlers<Request, Result> {
  /**
   * Returns undefined to send no answer. An error with the cause `damage` reports a damaged store.
   */
  answer(request: Request, report: (progress: number) => void): Result | undefined;
  /** Does the work that the caller need not wait for. */
  afterAnswer?(request: Request, answer: ThreadAnswer<Result>): void;
}

/** The result of a request, or the message of its error. */
export type ThreadAnswer<Result> =
  | { readonly result: Result; readonly why?: undefined }
  | { readonly why: string; readonly isDamage: boolean };

/** The thread's message loop. It is sent as source code, so it must be self-contained. */
function listen(service: ThreadHandlers<unknown, unknown>): void {
  const post = (message: unknown) => Reflect.get(globalThis, "postMessage")(message);
  let hasFailed = false;
  const take = (request: unknown): void => {
    let answer: ThreadAnswer<unknown>;
    try {
      answer = { result: service.answer(request, post) };
      if (answer.result === undefined) return;
    } catch (error) {
      const { message, cause } = error instanceof Error ? error : new Error(String(error));
      if (cause === "fatal") throw error;
      answer = { why: message, isDamage: cause === "damage" };
    }
    post(answer);
    service.afterAnswer?.(request, answer);
  };
  addEventListener("message", (event) => {
    try {
      if (!hasFailed) take((event as MessageEvent).data);
    } catch (error) {
      // An uncaught error would end the thread, and close its connections before those of the box.
      hasFailed = true;
      post(error instanceof Error ? error.message : String(error));
    }
  });
}

export class Thread<Parts extends object, Request, Result> {
  onProgress: ((progress: number) => void) | undefined;
  onFailure: ((error: Error) => void) | undefined;
  readonly #worker: Worker;
  /** The promises of the unanswered requests, oldest first. */
  readonly #waiting: PromiseWithResolvers<ThreadAnswer<Result>>[] = [];
  #failure: Error | undefined;

  /**
   * Each part is a function or a JSON value. Neither `serve` nor a part may use anything of its module: it has only its
   * parameters and the globals.
   */
  constructor(serve: (parts: Parts) => ThreadHandlers<Request, Result>, parts: Parts) {
    const fields = Object.entries(parts).map(([name, part]) =>
      `${name}: ${typeof part === "function" ? part : JSON.stringify(part)}`
    );
    const source = encodeURIComponent(`(${listen})((${serve})({ ${fields.join()} }))`);
    this.#worker = new Worker(`data:text/javascript,${source}`, { type: "module" });
    this.#worker.onmessage = ({ data }) => {
      if (typeof data === "number") return this.onProgress?.(data);
      if (typeof data === "string") return this.#fail(data);
      if (this.#failure !== undefined) return;
      const oldest = this.#waiting.shift();
      // Answers are matched by their order, so an extra one would confirm another request.
      assert(oldest !== undefined, "a thread sends only answers that are awaited");
      oldest.resolve(data);
    };
    this.#worker.onerror = (event) => {
      event.preventDefault();
      this.#fail(event.message);
    };
  }

  #fail(why: string): void {
    this.#failure = new Error(`Cannot write to a store: ${why}`);
    for (const each of this.#waiting.splice(0)) each.reject(this.#failure);
    this.onFailure?.(this.#failure);
  }

  post(request: Request): void {
    this.#worker.postMessage(request);
  }

  /**
   * Waits for the answer to one request. Call this once for each request that gets an answer, in
   * their order. Rejects only if the thread has failed.
   */
  nextAnswer(): Promise<ThreadAnswer<Result>> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const answer = Promise.withResolvers<ThreadAnswer<Result>>();
    this.#waiting.push(answer);
    return answer.promise;
  }

  end(): void {
    this.#worker.terminate();
  }
}
