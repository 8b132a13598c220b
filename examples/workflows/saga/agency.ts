// The rules of the travel agency, which is another system. The mock server and the simulator's stand-in share them.

/** A request to book or to undo a part of a trip. `at` is when the trip decided on it. */
export type Order = { trip: string; part: string; at: number };

/**
 * The latest order for each `TRIP/PART`. An earlier one changes nothing, however late it arrives,
 * and a later one, as from a repair, books an undone part again.
 */
export type Bookings = Map<string, { status: "booked" | "undone"; at: number }>;

const nightsMax: Record<string, number> = { hotel: 21, car: 14 };

/** Returns whether the part is booked. */
export function book(bookings: Bookings, { trip, part, at }: Order, nights: number): boolean {
  const id = `${trip}/${part}`;
  const isLatest = at > (bookings.get(id)?.at ?? -Infinity);
  if (isLatest && nights <= (nightsMax[part] ?? Infinity)) {
    bookings.set(id, { status: "booked", at });
  }
  return bookings.get(id)?.status === "booked";
}

export function undo(bookings: Bookings, { trip, part, at }: Order): null {
  const id = `${trip}/${part}`;
  if (at >= (bookings.get(id)?.at ?? -Infinity)) bookings.set(id, { status: "undone", at });
  return null;
}

export function bookedParts(
  bookings: ReadonlyMap<string, { readonly status: string }>,
  trip: string,
): string[] {
  const isBooked = (part: string) => bookings.get(`${trip}/${part}`)?.status === "booked";
  return ["flight", "hotel", "car"].filter(isBooked);
}

/** Its HTTP API. `/limit` sets the most nights of a part, so that a failed trip can be repaired. */
export async function serve(bookings: Bookings, request: Request): Promise<Response> {
  const { nights, ...order } = await request.json();
  if (request.url.endsWith("/limit")) return Response.json(nightsMax[order.part] = nights);
  if (request.url.endsWith("/undo")) return Response.json(undo(bookings, order));
  if (book(bookings, order, nights)) return Response.json(`${order.trip}/${order.part}`);
  return new Response(`no ${order.part} for ${nights} nights`, { status: 409 });
}
