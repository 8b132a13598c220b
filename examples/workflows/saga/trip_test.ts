import { assertEquals } from "@std/assert";
import { rig } from "ovid";
import { book, bookedParts, type Bookings, undo } from "./agency.ts";
import standIn from "./stand_in.ts";
import trip from "./trip.ts";

function booked(nights: number): unknown[] {
  const trips = rig(trip, { peers: ["ann"], standIn });
  const { answer } = trips.request("ann", {
    type: "start",
    key: "t",
    input: { nights },
    wait: true,
  });
  return [answer?.output ?? answer?.error, bookedParts(trips.standInState, "t")];
}

Deno.test("a short trip is booked", () => {
  assertEquals(booked(3), [["t/flight", "t/hotel", "t/car"], ["flight", "hotel", "car"]]);
});

Deno.test("without a hotel, the flight is undone", () => {
  assertEquals(booked(30), ["no hotel for 30 nights", []]);
});

Deno.test("the agency books an undone part for a new order, and not for a late attempt", () => {
  const bookings: Bookings = new Map();
  const orderAt = (at: number) => ({ trip: "t", part: "flight", at });
  undo(bookings, orderAt(2));
  assertEquals([1, 2, 3].map((at) => book(bookings, orderAt(at), 3)), [false, false, true]);
  undo(bookings, orderAt(2));
  assertEquals(bookedParts(bookings, "t"), ["flight"]);
});
