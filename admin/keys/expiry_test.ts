import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { parseBox } from "../../core/config/address.ts";
import { Authority, days } from "../../tests/rigs/certificates.ts";
import { followExpiry } from "./expiry.ts";

Deno.test("followExpiry() sees a renewed certificate, and outlasts a damaged one", async () => {
  const folder = Deno.makeTempDirSync({ prefix: "ovid-test-" });
  const write = (name: string, text: string) => Deno.writeTextFileSync(join(folder, name), text);
  const [authority, box] = [new Authority(), parseBox("127.0.0.1:1")];
  async function issue(daysLeft: number): Promise<void> {
    const { ca, cert } = await authority.keysFor("box", box, days(-1, daysLeft));
    write("ca.crt", ca);
    write("box.crt", cert);
  }
  try {
    await issue(5);
    const security = { ca: "ca.crt", cert: "box.crt", key: "box.key" };
    const read = await followExpiry({ file: join(folder, "grid.json"), security }, box);
    const daysLeft = () =>
      Object.values(read?.() ?? {}).map((end) => Math.round((end - Date.now()) / 86_400_000));
    assertEquals(daysLeft(), [5, 1]);
    await issue(90);
    assertEquals(daysLeft(), [90, 1]);
    write("box.crt", "");
    assertEquals(daysLeft(), [90, 1]);
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
});
