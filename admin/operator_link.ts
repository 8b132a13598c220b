// A link to a box itself, and not to its agents: for a status, a trace, a backup, a compaction or a change of the grid.
// The hello says which of these the client wants.

import { ClientLink, type ClientLinkOptions, type DownKind } from "../client/link.ts";
import type { AnyMessage } from "../core/contract/agent.ts";
import { type AgentId, agentId } from "../core/id.ts";
import type { Hello } from "../transport/wire.ts";
import { type Clock, systemClock } from "../transport/clock.ts";

/** How often in a row a box is dialled again after it has closed the connection for a late hello. */
const lateHellosMax = 2;

export interface OperatorLinkOptions
  extends
    Pick<ClientLinkOptions, "transport" | "address" | "boxes" | "hello" | "silenceMs" | "clock">,
    Partial<Pick<ClientLinkOptions, "up" | "down">> {
  /** Called with every message, including those that answer a call. */
  readonly receive?: (message: AnyMessage) => void;
  /** The failures after which callers go on waiting, while the box is dialled again. Default: none. */
  readonly outlasts?: readonly DownKind[];
  /** Whether a link that has failed takes calls again on its next connection. Default: false. */
  readonly recovers?: boolean;
}

/** Why a box has not answered. */
export class LinkError extends Error {
  constructor(readonly kind: DownKind | "timeout", reason: string) {
    super(reason);
  }
}

/** Picks the awaited answer; undefined for any other message. */
type Reader<T> = (message: AnyMessage) => T | undefined;

/** A link to one box. All its promises reject with a {@linkcode LinkError} when the link fails, or they time out. */
export class OperatorLink implements AsyncDisposable {
  readonly #client: AgentId;
  readonly #link: ClientLink;
  readonly #clock: Clock;
  /** The waiting callers. Each is called after every event of the link, with the message if there is one. */
  readonly #waiters = new Set<(message?: AnyMessage) => void>();
  #hello: Hello | undefined;
  #failure: LinkError | undefined;
  #lateHellos = 0;
  /** Why the link is not up; undefined while it is. */
  #problem: string | undefined = "it does not answer";

  /** @param purpose What the name of the client begins with, for the box's log. */
  constructor(purpose: string, options: OperatorLinkOptions) {
    this.#client = agentId(`${purpose}-${crypto.randomUUID()}`);
    this.#clock = options.clock ?? systemClock;
    this.#link = new ClientLink({
      ...options,
      hello: { ...options.hello, command: true },
      client: this.#client,
      random: Math.random,
      receive: ({ message }) => {
        options.receive?.(message);
        this.#waiters.forEach((wake) => wake(message));
      },
      up: (name, hello) => {
        this.#hello = hello;
        this.#lateHellos = 0;
        this.#problem = undefined;
        if (options.recovers) this.#failure = undefined;
        options.up?.(name, hello);
        this.#waiters.forEach((wake) => wake());
      },
      down: (reason, kind, mayBeLate) => {
        this.#problem = reason;
        // A command that was short of processor time must not blame the box. No call was sent yet, so none is lost.
        if (mayBeLate && this.#lateHellos++ < lateHellosMax) return;
        options.down?.(reason, kind);
        if (options.recovers) this.#failure = undefined;
        if (!options.outlasts?.includes(kind)) this.fail(reason, kind);
      },
    });
  }

  /** The hello of the box. Only the first dial is waited for. */
  hello(ms: number): Promise<Hello> {
    return this.#wait(ms, () => this.#hello);
  }

  /** Sends a message to a box that has greeted, or to one of its agents. */
  send(message: AnyMessage, to: AgentId = this.#hello?.box as AgentId): void {
    if (this.#failure === undefined) this.#link.send({ from: this.#client, to, message });
  }

  /** Sends a message to the box, and waits for its answer. */
  call<T>(message: AnyMessage, ms: number, read: Reader<T>): Promise<T> {
    this.send(message);
    return this.answer(ms, read);
  }

  /** Waits for a message that has not arrived yet. */
  answer<T>(ms: number, read: Reader<T>): Promise<T> {
    return this.#wait(ms, (message) => message && read(message));
  }

  /** Fails all pending and later calls. The first reason is kept. */
  fail(reason: string, kind: LinkError["kind"] = "lost"): void {
    this.#failure ??= new LinkError(kind, reason);
    this.#waiters.forEach((wake) => wake());
  }

  close(): Promise<void> {
    this.fail("the client closes");
    return this.#link.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #wait<T>(ms: number, read: (message?: AnyMessage) => T | undefined): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const wake = (message?: AnyMessage) => {
      if (this.#failure !== undefined) return reject(this.#failure);
      const value = read(message);
      if (value !== undefined) resolve(value);
    };
    const late = () => new LinkError("timeout", this.#problem ?? `it has not answered in ${ms} ms`);
    const timer = this.#clock.startTimer(ms, () => reject(late()));
    this.#waiters.add(wake);
    wake();
    return promise.finally(() => {
      timer.stop();
      this.#waiters.delete(wake);
    });
  }
}

/** One exchange of hellos with a box, for questions that its hello answers. */
export function greet(ms: number, options: OperatorLinkOptions): Promise<Hello> {
  const link = new OperatorLink("start", options);
  return link.hello(ms).finally(() => link.close());
}
