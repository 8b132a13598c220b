// Reports the progress of long work.

/** Gets a line every few seconds. */
export type OnProgress = (text: string) => void;

const everyMs = 5000;

/** Reports progress. Call it as often as you like: it builds its text only when a report is due. */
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
