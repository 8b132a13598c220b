// A client in Node writes and reads values of 4 MiB through another box, over protected links.

import { assertEquals } from "@std/assert";
import { valueBytesMax } from "../../../core/data/lengths.ts";
import { textsAgent, textsOf } from "../shared/large_texts.ts";
import { bundleClient, runOnNode } from "../shared/node_support.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };

for (const protection of ["a secret", "certificates"]) {
  Deno.test(`large values pass from Node through two boxes with ${protection}`, async () => {
    await using boxes = new RealBoxes({ boxes: 2 });
    const [home, entrance] = boxes.addresses;
    const hasKeys = protection === "certificates";
    const type = "./texts.ts";
    const agents = { texts: { type, boxes: [home] }, other: { type, box: entrance } };
    boxes.writeFile(type, textsAgent);
    boxes.writeFile("grid.json", { agents, ...hasKeys && { security } });
    if (hasKeys) await boxes.fine("keys", boxes.grid);
    boxes.startBoxes("--new", ...hasKeys ? [] : ["--secret"]);
    await bundleClient(boxes.workspace);
    await boxes.whole();
    const { stdout, stderr } = await runOnNode(
      boxes.workspace,
      `import { AgentClient, tls } from "./client.mjs";
      import { readFileSync } from "node:fs";
      const read = (name) => readFileSync(new URL("keys/" + name, import.meta.url), "utf8");
      const keys = () => ({ ca: read("ca.crt"), cert: read("client.crt"), key: read("client.key") });
      const options = ${hasKeys} ? { transport: tls({ keys }) } : {};
      const client = new AgentClient({ ...options, agent: "texts", boxes: ["${entrance}"], deadlineMs: 60000 });
      for (const text of Object.values((${textsOf})(${valueBytesMax - 100}))) {
        await client.ask({ type: "put", key: "a", text });
        console.log(String((await client.ask({ type: "get", key: "a" })).text === text));
      }
      await client.close();`,
    );
    assertEquals(stdout, "true\n".repeat(3), stderr);
  });
}
