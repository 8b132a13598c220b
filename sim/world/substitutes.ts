// What a package gets from each guarded function that it may call: an answer from the simulated
// machine.

import { randomInteger } from "../../core/random.ts";
import type { MachineReadings, PackageRead } from "./simulated_machine.ts";

/** Calls the real function with other arguments. */
export type Real = (...args: unknown[]) => unknown;

export interface Substitute {
  readonly of: PackageRead["of"];
  answer(readings: MachineReadings, args: readonly unknown[], real: Real): unknown;
}

const substituteOf = (of: Substitute["of"]) => (answer: Substitute["answer"]): Substitute => ({
  of,
  answer,
});
const ofClock = substituteOf("clock");
const ofChance = substituteOf("random numbers");
const ofEnvironment = substituteOf("environment");

const filled = ofChance(({ random }, [given], real) => {
  // The real function checks the argument.
  const array = real(given) as ArrayBufferView;
  const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
  for (let at = 0; at < bytes.length; at++) bytes[at] = randomInteger(random, 0, 255);
  return array;
});

/** See RFC 9562, section 5.4. */
const uuid = ofChance(({ random }) =>
  "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx".replace(
    /[xy]/g,
    (digit) => randomInteger(random, digit === "y" ? 8 : 0, digit === "y" ? 11 : 15).toString(16),
  )
);

const hrtime = ofClock(({ uptimeMs }, [since = [0, 0]]) => {
  const [seconds = 0, nanoseconds = 0] = since as number[];
  const passed = uptimeMs() * 1e6 - seconds * 1e9 - nanoseconds;
  return [Math.floor(passed / 1e9), passed % 1e9];
});

/** Node 20 has no `Temporal`, so the npm package must not name it or its methods. */
const callMethod = (owner: unknown, name: string, ...args: unknown[]): unknown =>
  Reflect.apply(Reflect.get(owner as object, name), owner, args);

function instantAt(ms: number): unknown {
  // deno-lint-ignore ovid/virtual -- The time is given.
  const { Instant } = Reflect.get(globalThis, "Temporal" as string);
  return callMethod(Instant, "fromEpochMilliseconds", ms);
}

/** A function of `Temporal.Now` that takes a time zone. */
const zoned = (conversion?: string) =>
  ofClock(({ wallNow, machine }, [zone = machine.timeZone]) => {
    const time = callMethod(instantAt(wallNow()), "toZonedDateTimeISO", zone);
    return conversion === undefined ? time : callMethod(time, conversion);
  });

/** The substitute for each call, keyed by the call's name in error messages. */
export const substitutes: ReadonlyMap<string, Substitute> = new Map([
  ["Math.random()", ofChance(({ random }) => random())],
  ["crypto.getRandomValues()", filled],
  ["crypto.randomUUID()", uuid],
  ["Date.now()", ofClock(({ wallNow }) => wallNow())],
  ["new Date()", ofClock(({ wallNow }, _, real) => real(wallNow()))],
  // deno-lint-ignore ovid/virtual -- The time is given.
  ["Date()", ofClock(({ wallNow }) => String(new Date(wallNow())))],
  ["performance.now()", ofClock(({ uptimeMs }) => uptimeMs())],
  ["process.uptime()", ofClock(({ uptimeMs }) => uptimeMs() / 1000)],
  ["process.hrtime()", hrtime],
  ["process.hrtime.bigint()", ofClock(({ uptimeMs }) => BigInt(Math.round(uptimeMs() * 1e6)))],
  ["Temporal.Now.instant()", ofClock(({ wallNow }) => instantAt(wallNow()))],
  ["Temporal.Now.zonedDateTimeISO()", zoned()],
  ["Temporal.Now.plainDateTimeISO()", zoned("toPlainDateTime")],
  ["Temporal.Now.plainDateISO()", zoned("toPlainDate")],
  ["Temporal.Now.plainTimeISO()", zoned("toPlainTime")],
  ["Temporal.Now.timeZoneId()", substituteOf("time zone")(({ machine }) => machine.timeZone)],
  ["Deno.env.get()", ofEnvironment(({ variable }, [name]) => variable(String(name)))],
  ["Deno.env.has()", ofEnvironment(({ variable }, [name]) => variable(String(name)) !== undefined)],
  ["Deno.env.toObject()", ofEnvironment(({ machine }) => ({ ...machine.variables }))],
]);

/** The substitute for a function that takes a locale as its argument at `index`. */
export const withLocaleAt = (index: number): Substitute => ({
  of: "locale",
  answer: ({ machine }, args, real) =>
    real(...Object.assign([...args], { [index]: machine.locale })),
});
