// Prepares on the host all that a guest would have to download: a new service with its packages, and the programs that
// Debian lacks. The guest gets them as its disk /srv.

import { assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { cachedStage, makeDisk, onHost } from "../host.ts";
import { debianTree } from "../image.ts";

/** The ports of the boxes. The first box also has the gateway. */
export const ports = [5101, 5102, 5103] as const;

export const operatorId = 1000;

const activities = `
import { execSync } from "node:child_process";
export default {
  async charge(_input, { key, attempt, idempotencyKey }) {
    const held = [];
    while (key === "greedy" && attempt === 1) {
      held.push(Buffer.alloc(2 ** 23, 1));
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    if (key === "forking") execSync("sleep 0.1 &");
    console.log("charging " + key + " with a key that ends in " + process.env.PAYMENT_KEY.at(-1));
    return idempotencyKey;
  },
};`;

const installTools = `
install() { micromamba create -q -y -p "$PWD/$1" --override-channels -c conda-forge "\${@:2}"; }
install node --relocate-prefix /opt/node nodejs=22
install others docker-compose=2 rclone
cp -L "$(find others -name docker-compose -type f -size +1M)" others/bin/rclone .
rm -rf others node/{include,share,conda-meta} node/lib/*.a`;

// The stand-in for Node's image has a cache with the project's packages, and its npm asks no registry.
const installPackages = `
cd "$DISK/shop"
npm install --package-lock-only --prefer-offline --no-audit
npm ci --omit=dev --no-audit --cache ../node_image/var/cache/npm
"$OVID" keys grid.json
"$OVID" keys grid.json --client app --may write
cd ..
chown -R ${operatorId}:${operatorId} shop
chown -R 10001 node_image/var/cache/npm
cp -a "$TOOLS"/* .
cp -a "$DEBIAN"/* node_image
cp -a node node_image/opt
ln -s /opt/node/bin/{node,npm,npx} node_image/usr/local/bin
mkdir -p node_image/opt/node/etc
printf '%s\\n' offline=true cache=/var/cache/npm "registry=$(npm config get registry)" >node_image/opt/node/etc/npmrc
tar -C node_image --numeric-owner -cf node_image.tar .
rm -rf node_image`;

/** Replicates the new service, gives it certificates and a token, and adds code that misbehaves for some customers. */
function editService(project: string): void {
  function edit(name: string, from: string, to: string): void {
    const text = Deno.readTextFileSync(join(project, name));
    assertStringIncludes(text, from);
    Deno.writeTextFileSync(join(project, name), text.replace(from, to));
  }
  const boxes = ports.map((port) => `127.0.0.1:${port}`);
  const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
  edit(
    "grid.json",
    '"box": "127.0.0.1:5100"',
    `"handlerMs": 3000, "boxes": ${JSON.stringify(boxes)}`,
  );
  edit("grid.json", ":5100", `:${ports[0]}`);
  edit("grid.json", '"agents"', `"security": ${JSON.stringify(security)}, "agents"`);
  edit("grid.json", '"expose"', '"token": { "env": "GATEWAY_TOKEN" }, "expose"');
  edit("agent.ts", "10_000", "1");
  edit("agent.ts", "{ amount }, ctx) {", '{ amount }, ctx) { while (ctx.key === "looping");');
  Deno.writeTextFileSync(join(project, "activities.ts"), activities);
}

/** Writes the disk into `folder`, and returns its path. */
export async function makeProjectDisk(folder: string, program: string): Promise<string> {
  const env = {
    DISK: join(folder, "srv"),
    OVID: program,
    OVID_CACHE: join(folder, "cache"),
    TOOLS: await cachedStage("tools", installTools),
    DEBIAN: await debianTree([]),
  };
  await onHost('"$OVID" new service "$DISK/shop"', env);
  editService(join(env.DISK, "shop"));
  await onHost(installPackages, env);
  const file = join(folder, "srv.disk");
  await makeDisk(file, { megabytes: 8192, from: env.DISK });
  return file;
}
