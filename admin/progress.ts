// Tells a person how far long work has come.

/** Gets a line every few seconds. */
export type OnProgress = (text: string) => void;

const everyMs = 5000;

/** It is called as often as the work likes, and makes its text only when one is due. */
export type Tell = (text: () => string) => void;

export function sometimes(onProgress: OnProgress | undefined): Tell {
  let dueAt = performance.now() + everyMs;
  return (text) => {
    if (onProgress === undefined || performance.now() < dueAt) return;
    dueAt = performance.now() + everyMs;
    onProgress(text());
  };
}

export const megabytes = (length: number): string => `${Math.round(length / 1e6)} MB`;
