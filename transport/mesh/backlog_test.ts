import { assertEquals } from "@std/assert";
import { SendQueueLimit, type Share } from "./backlog.ts";

/** Queues that give up ten at once, and what each gave up. */
function queues(backlog: SendQueueLimit, count: number): { shares: Share[]; gave: number[] } {
  const gave: number[] = Array(count).fill(0);
  const shares = gave.map((_, index) => {
    const share = backlog.join(() => {
      gave[index] = (gave[index] ?? 0) + 10;
      backlog.release(share, 10);
    });
    return share;
  });
  return { shares, gave };
}

Deno.test("SendQueueLimit: takes what fits, and not one more", () => {
  const backlog = new SendQueueLimit(100);
  const { shares: [a, b] } = queues(backlog, 2);
  if (a === undefined || b === undefined) return;
  assertEquals([backlog.reserve(a, 50), backlog.reserve(b, 50)], [true, true]);
  assertEquals([backlog.reserve(a, 1), backlog.reserve(b, 1)], [false, false]);
  backlog.release(a, 1);
  assertEquals([backlog.reserve(b, 2), backlog.reserve(b, 1), backlog.total], [false, true, 100]);
});

Deno.test("SendQueueLimit: the longest queue makes room for shorter ones, and never for a longer one", () => {
  const backlog = new SendQueueLimit(100);
  const { shares: [a, b, c], gave } = queues(backlog, 3);
  if (a === undefined || b === undefined || c === undefined) return;
  backlog.reserve(a, 60);
  backlog.reserve(b, 40);
  assertEquals([backlog.reserve(c, 15), gave], [true, [20, 0, 0]]);
  // Of two equal queues, neither gives up room for the other.
  assertEquals([backlog.reserve(b, 5), backlog.reserve(b, 1), gave], [true, false, [20, 0, 0]]);
  assertEquals([a.size, b.size, c.size], [40, 45, 15]);
});

Deno.test("SendQueueLimit: what is longer than the limit may wait alone", () => {
  const backlog = new SendQueueLimit(100);
  const { shares: [a, b], gave } = queues(backlog, 2);
  if (a === undefined || b === undefined) return;
  assertEquals([backlog.reserve(a, 500), backlog.reserve(a, 1)], [true, false]);
  assertEquals([backlog.reserve(b, 50), gave[0], backlog.total], [true, 450, 100]);
  backlog.leave(a);
  assertEquals([backlog.total, backlog.reserve(b, 60)], [50, false]);
});

Deno.test("SendQueueLimit: a queue that has left pays nothing, and costs nothing", () => {
  const backlog = new SendQueueLimit(100);
  const { shares: [a, b], gave } = queues(backlog, 2);
  if (a === undefined || b === undefined) return;
  backlog.reserve(a, 90);
  backlog.leave(a);
  backlog.release(a, 10);
  assertEquals([backlog.reserve(b, 100), backlog.total, gave], [true, 100, [0, 0]]);
});
