// The budget of time (core/host/budget.ts) of a simulated box whose handlers have a cost.

import { Budget } from "../../../core/host/budget.ts";
import type { Host } from "../../../core/host/host.ts";

/** How long a real box takes to look at its sockets. */
const renewalUs = 1000;

export interface BudgetDriver {
  /** The box's clock, plus the cost of the running step so far. */
  now(): number;
  /** Calls `act` after that time, and after all events that have reached the box by then. */
  after(us: number, act: () => void): void;
  step(): void;
}

/** Gives a host a budget. Call the result after each step. */
export function keepBudget(host: Host, driver: BudgetDriver): () => void {
  const budget = new Budget(driver);
  host.limitBy(budget);
  let isRenewing = false;
  return () => {
    if (isRenewing || !budget.needsRenewal) return;
    isRenewing = true;
    // The first wait ends with the step. The second lets in what has arrived during it.
    driver.after(0, () =>
      driver.after(renewalUs, () => {
        isRenewing = false;
        budget.renew();
        if (host.queued > 0) driver.step();
      }));
  };
}
