// The metric behind the alert OvidCertificateExpiring, on a real box.

import { assertEquals } from "@std/assert";
import { X509Certificate } from "node:crypto";
import { fileNameOf } from "../../../admin/folders.ts";
import { eventually } from "../../eventually.ts";
import { assertOutcome, counterType, siteTest } from "../shared/apply_support.ts";
import { security } from "../shared/export_support.ts";
import { freePorts, Running } from "../shared/support.ts";

siteTest("a box reports when its certificates expire", 1, async (site, box) => {
  const grid = site.write("shop", { counter: { type: counterType, box } }, { security });
  assertOutcome(await site.ovid("keys", grid), 0);
  const address = `127.0.0.1:${freePorts(1)[0]}`;
  await using _box = new Running(["box", grid, box, `--metrics=${address}`], {
    cwd: site.workspace.path,
  });
  const text = await eventually(
    "the box serves its metrics",
    () => fetch(`http://${address}/metrics`).then((answer) => answer.text(), () => undefined),
  );
  for (const [certificate, name] of [["box", fileNameOf(box)], ["authority", "ca"]]) {
    const pem = Deno.readTextFileSync(site.workspace.file(`keys/${name}.crt`));
    const line = new RegExp(
      `^ovid_certificate_expiry_seconds{.*certificate="${certificate}".*} (.*)`,
      "m",
    );
    assertEquals(Number(line.exec(text)?.[1]), Date.parse(new X509Certificate(pem).validTo) / 1000);
  }
});
