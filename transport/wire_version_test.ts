import { assertEquals } from "@std/assert";
import { gapOfPeer, gapOfVersion, gapOfWelcome, wireVersion } from "./wire_version.ts";

Deno.test("gapOfVersion() accepts the versions beside its own, and a hello without one", () => {
  const gaps = [undefined, 3, 4, 5, 6, 7].map((ovid) => gapOfVersion({ ovid }, 5));
  assertEquals(gaps, [undefined, "older", undefined, undefined, undefined, "newer"]);
});

const common = { ovid: 1, box: "b", spans: true, flowControl: true, fragments: true };

Deno.test("gapOfPeer() tells a box of 0.6.0 from older ones, which say the same version", () => {
  const accepted = [
    { ...common, version: "0.6.0", grid: {}, remembersDisks: true },
    { ...common, version: "0.6.0" },
    common,
    { ovid: 1, box: "b" },
    { ovid: wireVersion, box: "b", version: "0.0.1", grid: {} },
  ];
  for (const hello of accepted) assertEquals(gapOfPeer(hello), undefined, JSON.stringify(hello));
  const older = [
    { ...common, version: "0.5.0" },
    { ...common, grid: {} },
    { ...common, changes: 0 },
    { ovid: 1, box: "b", spans: true },
  ];
  for (const hello of older) assertEquals(gapOfPeer(hello), "older", JSON.stringify(hello));
  assertEquals(gapOfPeer({ ...common, ovid: wireVersion + 2, remembersDisks: true }), "newer");
});

Deno.test("gapOfWelcome() tells a box of 0.6.0 from older ones, which say the same version", () => {
  const welcome = { ...common, beats: true };
  const accepted = [
    welcome,
    { ...welcome, version: "0.6.0" },
    { ...welcome, version: "0.10.0" },
    { ...welcome, compacts: [], countsFailures: true },
    { ...welcome, grid: { stored: [] } },
  ];
  for (const hello of accepted) assertEquals(gapOfWelcome(hello), undefined, JSON.stringify(hello));
  const older = [
    common,
    { ...welcome, version: "0.5.0" },
    { ...welcome, compacts: [] },
    { ...welcome, grid: {} },
  ];
  for (const hello of older) assertEquals(gapOfWelcome(hello), "older", JSON.stringify(hello));
  assertEquals(gapOfWelcome({ ...welcome, ovid: wireVersion + 2 }), "newer");
});
