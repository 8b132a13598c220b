// Sends questions to the server of `ovid watch`, once or by polling.

/// <reference lib="dom" />

import { useEffect, useState } from "preact/hooks";
import { messageOf } from "../../core/error.ts";
import type { WatchAnswers } from "./protocol.ts";
import type { WatchQuestion } from "./question.ts";

/**
 * The bounds of the pause between two polls. It is longer after a slow answer, to limit the load.
 */
const pauseMs = { least: 1000, most: 10_000 };

/** The time limit of a question. It must exceed the server's own limit for the boxes. */
const answerMsMax = 30_000;

/** A changed question is sent after this delay, so that typing does not send one for each key. */
const debounceMs = 150;

const lostConnection = "The connection to ovid watch is lost. Is it still running?";

/** @throws {Error} with a reason that the page can show. */
export async function ask<Q extends WatchQuestion>(
  question: Q,
  signal?: AbortSignal,
): Promise<WatchAnswers[Q["type"]]> {
  const answer = await fetch("ask", {
    method: "POST",
    body: JSON.stringify(question),
    signal: AbortSignal.any([AbortSignal.timeout(answerMsMax), ...signal ? [signal] : []]),
  }).catch(() => undefined);
  if (!answer?.ok) throw new Error(await answer?.text() ?? lostConnection);
  return await answer.json();
}

/** A random key. `crypto.randomUUID` may be missing on a page that is served by plain HTTP. */
export const newIdempotencyKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join("-");

export interface Polled<Answer> {
  /** The last answer. With a `problem` it is out of date. */
  readonly answer?: Answer | undefined;
  readonly problem?: string;
  /** Whether the question has changed, and its answer has not arrived yet. */
  readonly isBusy: boolean;
}

/** Polls the server with `question`. When `revision` changes, it asks again at once. */
export function useAnswer<Q extends WatchQuestion>(
  question: Q,
  revision: number,
): Polled<WatchAnswers[Q["type"]]> {
  const asked = JSON.stringify(question);
  const [last, setLast] = useState<
    { asked?: string; answer?: WatchAnswers[Q["type"]]; problem?: string }
  >({});
  useEffect(() => {
    const ending = new AbortController();
    const { signal } = ending;
    let timer = setTimeout(look, (last.asked ?? asked) === asked ? 0 : debounceMs);
    async function look(): Promise<void> {
      const startMs = performance.now();
      const isHealth = question.type === "health";
      // A hidden tab polls only the health, which its title shows.
      if (isHealth || !document.hidden) {
        try {
          const answer = await ask(question, signal);
          if (!signal.aborted) setLast({ asked, answer });
        } catch (error) {
          const problem = messageOf(error);
          if (!signal.aborted) {
            setLast((before) => ({ ...before.asked === asked && before, asked, problem }));
          }
        }
      }
      const ms = isHealth ? 0 : Math.min(4 * (performance.now() - startMs), pauseMs.most);
      if (!signal.aborted) timer = setTimeout(look, Math.max(pauseMs.least, ms));
    }
    return () => {
      ending.abort();
      clearTimeout(timer);
    };
  }, [asked, revision]);
  return { ...last, isBusy: last.asked !== asked };
}
