// Opens pages in Chromium, for tests that look at them as a reader does.

import { chromium, type Page } from "playwright-core";
import { findProgram } from "../../rigs/programs.ts";

const browserPath = findProgram("chromium") ?? findProgram("chromium-browser");

export const hasBrowser: boolean = browserPath !== undefined;

/** How long a busy machine may take for anything. */
const timeout = 60_000;

/** Opens a page, and closes the browser afterwards. Fails as soon as the page throws. */
export async function withPage(url: string, act: (page: Page) => Promise<void>): Promise<void> {
  const browser = await chromium.launch({ executablePath: browserPath ?? "", timeout });
  try {
    // Nothing plays before a test says so.
    const page = await browser.newPage({ reducedMotion: "reduce" });
    page.setDefaultTimeout(timeout);
    const thrown = new Promise<never>((_, reject) =>
      page.on(
        "pageerror",
        (cause) => reject(new Error(`The page threw: ${cause.message}`, { cause })),
      )
    );
    const visit = page.goto(url).then(() => page.waitForSelector("h1")).then(() => act(page));
    await Promise.race([thrown, visit]);
  } finally {
    await browser.close();
  }
}

/** A test that is skipped without Chromium. */
export function browserTest(name: string, fn: () => Promise<void>, { ignore = false } = {}): void {
  // The browser driver keeps a process and timers of its own until it has closed.
  const options = { sanitizeOps: false, sanitizeResources: false };
  Deno.test({ name, ignore: ignore || !hasBrowser, fn, ...options });
}
