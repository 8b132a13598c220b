import { assertEquals } from "@std/assert";
import { readMasterOptions } from "./launcher.ts";

const launcherOf = (flags) =>
  readMasterOptions({ has: () => false, value: (name) => flags[name], integer() {} }).launcher;

const linkPorts = (launch) =>
  launcherOf({}).linkPorts({ box: "0", masterPort: 10_000, portOffset: 7, ...launch });

Deno.test("linkPorts() names the ports of all servers that Ovid's own may dial, started or not", () => {
  assertEquals(linkPorts({ count: 3 }), [3007, 3008, 3009]);
  const lab = { name: "chain", program: "process", args: ["0"] };
  assertEquals(linkPorts({ lab }), Array.from({ length: 32 }, (_, id) => 3007 + id));
});

Deno.test("linkPorts() keeps a server in place that refuses its arguments, and any foreign one", () => {
  assertEquals(linkPorts({ count: 3, masterPort: 9999 }), undefined);
  assertEquals(linkPorts({ count: 999_999_999 }), undefined);
  assertEquals(launcherOf({ process: "./process" }).linkPorts, undefined);
});
