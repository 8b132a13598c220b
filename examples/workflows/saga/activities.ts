// The calls to the agency. It knows a booking by its trip and its part, so a repeated call does no harm.

import process from "node:process";
import { type Activities, type ActivityContext, NonRetryableError } from "ovid";
import type trip from "./trip.ts";

const agency = process.env.AGENCY_URL ?? "http://127.0.0.1:8091";

async function post<T>(path: string, fields: object, { key, signal }: ActivityContext): Promise<T> {
  const body = JSON.stringify({ trip: key, ...fields });
  const response = await fetch(`${agency}/${path}`, { method: "POST", body, signal });
  if (response.ok) return await response.json();
  throw new (response.status === 409 ? NonRetryableError : Error)(await response.text());
}

export default {
  book: (booking, context) => post<string>("book", booking, context),
  undo: (order, context) => post<null>("undo", order, context),
} satisfies Activities<typeof trip.activities>;
