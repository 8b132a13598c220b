import { assertEquals, assertThrows } from "@std/assert";
import { parseBox } from "../../core/config/address.ts";
import { clientFlags, readAddresses, readClientAddresses, readReach } from "./addresses.ts";
import { parseCall, UsageError } from "../shell/command.ts";
import { gridFlags } from "./file.ts";

const boxes = ["127.0.0.1:5000", "[::1]:5001"].map(parseBox);

function callOf(...args: string[]) {
  const flags = { ...clientFlags, ...gridFlags };
  return parseCall({ name: "dial", synopsis: "", flags, operands: [0, 0] }, args);
}

const addresses = (...args: string[]) => [...readAddresses(callOf(...args), { boxes }).values()];

Deno.test("readAddresses() gives each box its own address, a shifted port, or what --at says", () => {
  assertEquals(addresses(), ["127.0.0.1:5000", "[::1]:5001"]);
  assertEquals(addresses("--port-offset=10"), ["127.0.0.1:5010", "[::1]:5011"]);
  assertEquals(
    addresses("--port-offset=10", "--at=127.0.0.1:05000=localhost:1"),
    ["localhost:1", "[::1]:5011"],
  );
  const at = "--at=127.0.0.1:5000=store:65535,[::1]:5001=[::2]:1";
  assertEquals(addresses(at, "--insecure"), ["store:65535", "[::2]:1"]);
});

Deno.test("readAddresses() refuses unknown boxes, invalid addresses, and other machines", () => {
  for (
    const args of [
      ["--at=127.0.0.1:5002=localhost:1"],
      ["--at=127.0.0.1:5000"],
      ["--at=127.0.0.1:5000=localhost"],
      ["--at=127.0.0.1:5000=localhost:65536"],
      ["--at=127.0.0.1:5000=localhost:0"],
      ["--at=127.0.0.1:5000=store:1"],
      ["--port-offset=60536"],
      ["--port-offset=-1"],
    ]
  ) assertThrows(() => addresses(...args), UsageError, undefined, args.join(" "));
});

Deno.test("readClientAddresses() takes a further box only beside all of the file's", () => {
  const read = (...at: string[]) => readClientAddresses(callOf(`--at=${at}`), { boxes });
  const [first, second, further] = [...boxes, "127.0.0.1:5002"].map((box) => `${box}=localhost:1`);
  assertEquals(read(first, second, further).get("127.0.0.1:5002"), "localhost:1");
  assertThrows(() => read(first, further), UsageError, "one of the boxes");
});

Deno.test("readReach() keeps what --at says of the file's boxes out of their default addresses", () => {
  const all = [...boxes, "127.0.0.1:5002"];
  const at = all.map((box, index) => `${box}=localhost:${index + 1}`);
  const { addresses, addressOfNew } = readReach(callOf(`--at=${at}`), { boxes });
  assertEquals(Object.values(addresses), ["localhost:1", "localhost:2"]);
  assertEquals(all.map(addressOfNew), [...boxes, "localhost:3"]);
});
