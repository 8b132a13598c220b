// One exchange of hellos with a box, for questions that its hello answers.

import type { ClientLinkOptions } from "../client/link.ts";
import { agentId } from "../core/id.ts";
import type { Hello } from "../transport/mesh/early_listener.ts";
import { startTimer, stopTimer } from "../transport/timer.ts";

export interface GreetOptions
  extends Pick<ClientLinkOptions, "transport" | "address" | "boxes" | "hello"> {
  /** How long the box may take. */
  readonly ms: number;
}

/** The hello of a box, or why there was no answer. */
export type Greeting =
  | { readonly hello: Hello }
  | { readonly problem: string; readonly isRefused: boolean };

export async function greet({ ms, ...options }: GreetOptions): Promise<Greeting> {
  // Most starts of a box ask no other box.
  const { ClientLink } = await import("../client/link.ts");
  const answered = Promise.withResolvers<Greeting>();
  const link = new ClientLink({
    ...options,
    client: agentId(`start-${crypto.randomUUID()}`),
    random: Math.random,
    receive() {},
    up: (_name, hello) => answered.resolve({ hello }),
    down: (problem, isRefused = false) => answered.resolve({ problem, isRefused }),
  });
  const timer = startTimer(
    ms,
    () => answered.resolve({ problem: "it does not answer", isRefused: false }),
  );
  const answer = await answered.promise;
  stopTimer(timer);
  await link.close();
  return answer;
}
