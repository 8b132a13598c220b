// Asks the server of the page, once or again and again.

/// <reference lib="dom" />

import { useEffect, useState } from "preact/hooks";
import { messageOf } from "../../core/error.ts";
import type { Answers } from "./protocol.ts";
import type { Question } from "./question.ts";

/** The time between an answer and the next question. A slow search rests longer, to spare the service. */
const restMs = { least: 1000, most: 10_000 };

/** Longer than the server waits for boxes. */
const answerMsMax = 30_000;

/** How long a changed question waits for the next keystroke. */
const typingMs = 150;

const lostConnection = "The connection to ovid watch is lost. Is it still running?";

/** @throws {Error} with a reason that the page can show. */
export async function ask<Q extends Question>(
  question: Q,
  signal?: AbortSignal,
): Promise<Answers[Q["type"]]> {
  const answer = await fetch("ask", {
    method: "POST",
    body: JSON.stringify(question),
    signal: AbortSignal.any([AbortSignal.timeout(answerMsMax), ...signal ? [signal] : []]),
  }).catch(() => undefined);
  if (!answer?.ok) throw new Error(await answer?.text() ?? lostConnection);
  return await answer.json();
}

/** A page on plain HTTP may lack `crypto.randomUUID`. */
export const newIdempotencyKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join("-");

export interface Followed<Answer> {
  /** The last answer. With a `problem` it is out of date. */
  readonly answer?: Answer | undefined;
  readonly problem?: string;
  /** Whether the question has changed since. */
  readonly isBusy: boolean;
}

/** Keeps an answer current. A new `revision` asks again without the usual rest. */
export function useAnswer<Q extends Question>(
  question: Q,
  revision: number,
): Followed<Answers[Q["type"]]> {
  const asked = JSON.stringify(question);
  const [last, setLast] = useState<
    { asked?: string; answer?: Answers[Q["type"]]; problem?: string }
  >({});
  useEffect(() => {
    const ending = new AbortController();
    const { signal } = ending;
    let timer = setTimeout(look, (last.asked ?? asked) === asked ? 0 : typingMs);
    async function look(): Promise<void> {
      const startMs = performance.now();
      const isHealth = question.type === "health";
      // The title of a hidden tab still shows the health.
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
      const ms = isHealth ? 0 : Math.min(4 * (performance.now() - startMs), restMs.most);
      if (!signal.aborted) timer = setTimeout(look, Math.max(restMs.least, ms));
    }
    return () => {
      ending.abort();
      clearTimeout(timer);
    };
  }, [asked, revision]);
  return { ...last, isBusy: last.asked !== asked };
}
