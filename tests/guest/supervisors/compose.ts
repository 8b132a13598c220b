// The project's Dockerfile and the exported compose file under Docker. The base image is a stand-in from project.ts.

import { assertEquals } from "@std/assert";
import { ports } from "./project.ts";
import type { Supervisor } from "./server.ts";

const setUp = `
mkdir -p /usr/local/lib/docker/cli-plugins
ln -s /srv/docker-compose /usr/local/lib/docker/cli-plugins
systemctl enable --now containerd docker
docker import /srv/node_image.tar node:22-bookworm-slim`;

const limits = { mem_limit: "512m", cpus: 1 };

// Three health checks would take most of the emulated processor, so Docker probes only one box.
const overrides = {
  services: {
    "box-5101": { ...limits, healthcheck: { interval: "1h" } },
    "box-5102": { ...limits, healthcheck: { timeout: "60s" } },
    "box-5103": { ...limits, healthcheck: { interval: "1h" } },
  },
};

const exportWithBackup =
  "ovid export compose grid.json --backup-every 3s --backup-keep 7d --out compose.yaml";

export const compose: Supervisor = {
  commands: {
    // The export's first lines show how to send a message, and the other commands take the same flags.
    status:
      `eval "$(sed -n 's/^# \\(.* ovid\\) send \\(.*\\) AGENT MESSAGE/\\1 status \\2/p' compose.yaml)"`,
    release: "docker compose run --rm release",
    log: "docker compose logs",
    points: "docker compose exec backup ovid points /data",
    fetchBackup: "docker compose cp backup:/data/. ~/saved",
  },

  async start(server) {
    await server.machine.run(setUp);
    await server.run(`echo '${JSON.stringify(overrides)}' >compose.override.yaml
      ovid export compose grid.json --out compose.yaml`);
    await server.follow("compose.yaml", ["docker build", "sudo"]);
    await server.run("docker compose up --detach");
    await server.until(`${compose.commands.log} | grep 'ovid init'`);
    await server.run("docker compose run --rm init");
  },

  async addBackup(server) {
    await server.run(`${exportWithBackup}; docker compose up --detach backup`);
  },

  async restart(server, port) {
    await server.run(`docker compose up --detach box-${port}
      ${compose.commands.status} 127.0.0.1:${port} --ready --wait 60000`);
  },

  async replaceData(server, copy) {
    await server.run(
      `unpack='cd /data && { test ! -e journal || mv journal journal.\`date +%s\`; } && tar -xf -'
      docker compose stop
      for port in ${ports.join(" ")}; do
        tar -C ${copy}/.ovid/grid/127.0.0.1_$port -cf - journal |
          docker compose run --rm -T --entrypoint sh box-$port -c "$unpack"
      done
      docker compose up --detach`,
    );
  },

  steps: {
    async "Docker finds a box healthy"(server) {
      await server.until("docker compose ps box-5102 | grep -F '(healthy)'");
    },

    async "a container has only the key of its box, and no .env"(server) {
      const find = "find /app -name '*.key' -o -name .env";
      const found = await server.run(`docker compose exec box-5102 ${find}`);
      assertEquals(found, "/app/keys/127.0.0.1_5102.key");
    },

    async "a change of the grid replaces a box"(server) {
      await server.run(`sed -i s/5103/5104/ grid.json compose.override.yaml
        ovid keys grid.json
        ${exportWithBackup} --change`);
      await server.follow("compose.yaml", ["sudo"]);
      await server.run("docker compose up --detach --no-recreate");
      await server.run("docker compose run --rm apply --yes");
      await server.run(`${exportWithBackup}; docker compose up --detach --remove-orphans`);
      await server.charge("after-change");
      assertEquals(await server.totalOf("first"), 1);
      const running = await server.run("docker compose ps --services | sort | xargs");
      assertEquals(running, "backup box-5101 box-5102 box-5104");
    },
  },
};
