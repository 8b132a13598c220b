import { assert, assertEquals, assertRejects } from "@std/assert";
import { exists } from "../../box/if_there.ts";
import { Project } from "../../tests/e2e/shared/packages_support.ts";
import { revokeKeys, writeKeys } from "./keys.ts";
import { requireCertificate } from "./security.ts";

const box = "127.0.0.1:5000";
const flat = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
const nested = { ca: "keys/ca.crt", cert: "keys/{name}/tls.crt", key: "keys/{name}/tls.key" };

async function withKeys(security = flat) {
  const agents = { a: { type: "dummy", box } };
  const project = new Project().write({ "grid.json": { security, agents } });
  const grid = project.file("grid.json");
  await writeKeys(grid);
  await writeKeys(grid, { client: "viewer" });
  /** Copies a certificate as a thief would, and returns a check that it is refused. */
  const steal = (name) => {
    const cert = project.file(`${crypto.randomUUID()}.crt`);
    Deno.copyFileSync(project.file(security.cert.replace("{name}", name)), cert);
    const use = () => requireCertificate({ ca: project.file(security.ca), cert });
    return () => assertRejects(use, Error, "is revoked");
  };
  return Object.assign(project, { grid, steal });
}

Deno.test("revokeKeys() takes each name of a key's files for its owner", async () => {
  for (const security of [flat, nested]) {
    for (const [file, owner] of [["127.0.0.1_5000", box], ["viewer", "viewer"]]) {
      const [cert, key] = [security.cert, security.key].map((each) => each.replace("{name}", file));
      for (const name of [file, cert, "absolute", ...security === flat ? [`${file}.key`] : []]) {
        using project = await withKeys(security);
        const assertRefused = project.steal(file);
        const given = name === "absolute" ? project.file(key) : name;
        assertEquals(await revokeKeys(project.grid, given), owner);
        await assertRefused();
        assert(!exists(project.file(key)) && !exists(project.file(cert)), given);
      }
    }
  }
});

Deno.test("revokeKeys() changes nothing for a name that is unknown, or not unique", async () => {
  using project = await withKeys(nested);
  const before = Deno.readTextFileSync(project.file("keys/ca.crt"));
  for (
    const name of ["veiwer", "Viewer", "127.0.0.1:5001", "127.0.0.1_5001", "127.0.0.1", "keys"]
  ) {
    await assertRejects(() => revokeKeys(project.grid, name), Error, `expected one of ${box}, `);
  }
  await assertRejects(() => revokeKeys(project.grid, "tls.key"), Error, "name one of them");
  using other = await withKeys();
  const foreign = other.file("keys/viewer.crt");
  await assertRejects(() => revokeKeys(project.grid, foreign), Error, "is not the authority");
  assertEquals(Deno.readTextFileSync(project.file("keys/ca.crt")), before);
});

Deno.test("revokeKeys() finds a former box, and a certificate that has been moved", async () => {
  using project = await withKeys();
  const checks = ["127.0.0.1_5000", "viewer"].map(project.steal);
  const agents = { a: { type: "dummy", box: "127.0.0.1:5001" } };
  project.write({ "grid.json": { security: flat, agents } });
  assertEquals(await revokeKeys(project.grid, "127.0.0.1_5000"), box);
  Deno.renameSync(project.file("keys/viewer.crt"), project.file("moved.pem"));
  await assertRejects(() => revokeKeys(project.grid, "viewer"), Error, "the path of a copy");
  assertEquals(await revokeKeys(project.grid, project.file("moved.pem")), "viewer");
  for (const assertRefused of checks) await assertRefused();
  await assertRejects(() => revokeKeys(project.grid, "viewer"), Error, "are revoked already");
});

Deno.test("revokeKeys() refuses a certificate that was written right after a revocation", async () => {
  using project = await withKeys();
  await revokeKeys(project.grid, "viewer");
  await writeKeys(project.grid, { client: "viewer" });
  const assertRefused = project.steal("viewer");
  await revokeKeys(project.grid, "viewer");
  await assertRefused();
});
