// The entry point of `checkActivities`. Every invariant imports `ovid/sim`, even in a browser, so
// the implementation is loaded only when it is called.

import type { ActivitiesSummary, ActivityFunctions, CheckActivitiesOptions } from "./options.ts";

/**
 * Runs real activities against a stand-in for their HTTP server, and injects each fault at each of
 * their calls to `fetch`. Repeated attempts must leave the server in the same state as one attempt,
 * the server must not mistake two runs for one, and a final result must be true.
 *
 * @example
 * ```ts ignore
 * import { checkActivities } from "ovid/sim";
 * import activities from "./activities.ts";
 *
 * await checkActivities(activities, {
 *   inputs: { charge: [{ cents: 500 }, { cents: 700 }] },
 *   state: () => new Map<string, unknown>(),
 *   async serve(charges, request) {
 *     const key = request.headers.get("Idempotency-Key") ?? `${charges.size}`;
 *     if (!charges.has(key)) charges.set(key, await request.json());
 *     return Response.json({ paid: true });
 *   },
 * });
 * ```
 *
 * @throws {Error} with the calls that went wrong, and the likely cause; also if an activity never
 *   calls `fetch`.
 * @throws {TypeError} for an unknown option, or a value that cannot be used.
 */
export async function checkActivities<A extends ActivityFunctions, S>(
  activities: A,
  options: CheckActivitiesOptions<NoInfer<A>, S>,
): Promise<ActivitiesSummary> {
  const { search } = await import("./search.ts");
  return await search(activities, options);
}
