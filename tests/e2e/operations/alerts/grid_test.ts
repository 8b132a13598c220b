// A real Prometheus scrapes real boxes, which get one trouble after another. A minute of the rules lasts a second here;
// rules_test.ts tests their real durations.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { alertsFile } from "../../../../cli/export/alerts.ts";
import { AgentClient } from "../../../../client/mod.ts";
import { canMount } from "../../../rigs/linux.ts";
import { type Labels, lacksPrometheus, Prometheus, promtool } from "./prometheus.ts";
import { TroubledGrid } from "./troubled_grid.ts";

const rules = alertsFile({ range: (minutes) => `${minutes}s`, seconds: (minutes) => minutes });

/** The alerts of a Prometheus. One that fires before a trouble has explained it fails the test. */
class Alerts {
  readonly #explained: string[] = [];

  constructor(readonly prometheus: Prometheus) {}

  async expect(name: string, labels: Labels = {}): Promise<void> {
    this.allow(name, labels);
    await this.prometheus.until(firing(name, labels));
  }

  /** For an alert that rightly fires if a trouble lasts long, as on a busy machine. */
  allow(name: string, labels: Labels = {}): void {
    this.#explained.push(firing(name, labels));
  }

  async assertNoOther(): Promise<void> {
    const ever = [firing(".+"), ...this.#explained].map((each) => `last_over_time(${each}[1h])`);
    assertEquals(await this.prometheus.query(ever.join(" unless ")), []);
  }
}

/** Selects the firing alerts whose names match a pattern. */
function firing(name: string, labels: Labels = {}): string {
  const more = Object.entries(labels).map(([label, value]) => `,${label}="${value}"`);
  return `ALERTS{alertstate="firing",alertname=~"${name}"${more.join("")}}`;
}

/** Lets callers repeat a call until the result is disposed. */
function traffic(callers: number, call: (key: string) => Promise<unknown>): AsyncDisposable {
  let [isOver, calls] = [false, 0];
  const ended = Promise.all(Array.from({ length: callers }, async () => {
    while (!isOver) {
      await call(`key${calls++ % 50}`);
      await new Promise((resolve) => setTimeout(resolve, 100 + 4 * callers));
    }
  }));
  ended.catch(() => {});
  return {
    async [Symbol.asyncDispose]() {
      isOver = true;
      await ended;
    },
  };
}

type Step = (grid: TroubledGrid, alerts: Alerts) => Promise<void>;

const healthy: Step = async (grid, { prometheus }) => {
  await using _ = traffic(1, async (key) => {
    for (const path of ["notes/put", "notes/pay", "notes/get", "drafts/put"]) {
      assertEquals(await grid.post(path, { key }), 200);
    }
    assertEquals(await grid.post("trips/start", { key, input: { json: "[]" } }), 200);
  });
  await prometheus.until("count(sum_over_time(up[1h]) >= 12) == 4");
  // An alert with a longer wait would be pending by now.
  await prometheus.until('absent(ALERTS{alertname!="OvidDiskFilling"})');
};

const acceptedMetrics: Step = async (grid, { prometheus }) => {
  for (const text of await grid.scrape()) await promtool(["check", "metrics"], text);
  for (const selector of new Set(rules.match(/ovid_\w+(\{\w+="\w+"\})?/g))) {
    // This grid has no certificates. tests/e2e/operations/certificate_metric_test.ts has one that does.
    if (selector !== "ovid_certificate_expiry_seconds") await prometheus.until(selector);
  }
};

const hostileCalls: Step = async (grid) => {
  await using stack = new AsyncDisposableStack();
  const clients = Object.entries({ notes: grid.boxes.addresses, drafts: [grid.smallBox] })
    .map(([agent, boxes]) => stack.adopt(new AgentClient({ agent, boxes }), (it) => it.close()));
  const seriesAfter = async (words: readonly string[]) => {
    for (const word of words) {
      const part = encodeURIComponent(word);
      for (
        const path of [part, `${part}/put`, `notes/${part}`, `notes/put?${part}`, "drafts/put"]
      ) {
        await grid.post(path, { key: word });
      }
    }
    await Promise.all(clients.flatMap((client) =>
      words.map(async (word) => {
        await client.ask({ type: "get", key: word });
        // An agent drops a type that it does not know.
        await assertRejects(() => client.ask({ type: word, key: word }, { deadlineMs: 1000 }));
      })
    ));
    const text = (await grid.scrape()).join("");
    assert(!text.includes("hostile"), text);
    // A leader may move to another box meanwhile.
    return new Set(text.replaceAll(/box="[^"]*"| \S+$/gm, "").split("\n"));
  };
  const words = (n: number) => [`hostile${n}`, `ovid.hostile${n}`, `hostile"} ${n}\nup{a="\\`];
  // The first calls add the series for unknown types, and for new status codes.
  const before = await seriesAfter(words(0));
  const after = await seriesAfter([1, 2, 3, 4, 5].flatMap(words).concat("__proto__", "toString"));
  assertEquals(after.difference(before), new Set());
};

const throwingHandler: Step = async (grid, alerts) => {
  await using _reads = traffic(10, (key) => grid.post("notes/get", { key }));
  {
    await using _writes = traffic(1, (key) => grid.post("notes/pay", { key, fails: true }));
    alerts.allow("OvidGatewayErrors");
    await alerts.expect("OvidHandlerThrows", { agent: "notes", type: "pay" });
  }
  assertEquals(await grid.post("notes/pay", { key: "mended" }), 200);
};

const stuckRun: Step = async (grid, alerts) => {
  assertEquals(await grid.post("trips/start", { key: "bug", input: { json: "null" } }), 200);
  await alerts.expect("OvidRunStuck", { agent: "trips" });
  assertEquals(await grid.post("trips/cancel", { key: "bug", force: true }), 200);
};

const overload: Step = async (grid, alerts) => {
  await using _ = traffic(200, (key) => grid.post("drafts/put", { key, rounds: 20_000_000 }));
  await alerts.expect("OvidOverloaded", { agent: "drafts" });
};

const hungDisk: Step = async (grid, alerts) => {
  using _ = grid.hangDisk();
  alerts.allow("OvidBoxNotReady", { box: grid.smallBox });
  await alerts.expect("OvidDiskStalled", { box: grid.smallBox });
  await alerts.prometheus.until("ovid_sync_age_seconds >= 5");
};

const fillingDisk: Step = async (grid, alerts) => {
  using _most = grid.fillDisk(7_000_000);
  alerts.allow("OvidDiskFilling", { box: grid.smallBox });
  await alerts.expect("OvidDiskLow", { box: grid.smallBox });
  await alerts.assertNoOther();
  using _more = grid.fillDisk(2_000_000);
  await alerts.expect("OvidDiskFull", { box: grid.smallBox });
};

const lostReplicas: Step = async (grid, alerts) => {
  const [, second = "", third = ""] = grid.boxes.addresses;
  const lose = async (box: string) => {
    await grid.boxes.stop(box, "SIGKILL");
    alerts.allow("OvidBoxUnreachable", { peer: box });
    // On a busy machine, earlier scrapes may have timed out.
    alerts.allow("OvidBoxCrashLoop", { instance: `${grid.targets.get(box)}` });
    await alerts.expect("OvidBoxDown", { instance: `${grid.targets.get(box)}` });
  };
  alerts.allow("OvidReplicaLost");
  await lose(third);
  for (const agent of ["notes", "trips"]) await alerts.expect("OvidReplicaLost", { agent });
  await alerts.assertNoOther();
  alerts.allow("OvidNoLeader|OvidBoxNotReady");
  await lose(second);
  await alerts.expect("OvidNoLeader", { agent: "notes" });
  await alerts.expect("OvidBoxUnreachable", { peer: third });
  for (const box of [second, third]) grid.start(box);
};

Deno.test("Prometheus fires the right alert for each trouble of a grid, and no other", {
  ignore: lacksPrometheus || !canMount(),
}, async (t) => {
  await using grid = new TroubledGrid();
  await grid.boxes.whole();
  const backup = grid.startBackup();
  await using prometheus = new Prometheus(rules, [...grid.targets.values()]);
  await prometheus.ready();
  const alerts = new Alerts(prometheus);
  const steps: Record<string, Step> = {
    "a healthy grid": healthy,
    "promtool accepts the metrics, which have all that the rules use": acceptedMetrics,
    "hostile types, keys and paths add no series": hostileCalls,
    "a handler that always throws": throwingHandler,
    "a stuck run": stuckRun,
    "overload": overload,
    async "a hung disk"() {
      // The backup ages during the next steps.
      backup.kill("SIGKILL");
      alerts.allow("OvidBackupOld");
      await hungDisk(grid, alerts);
    },
    "a disk that fills": fillingDisk,
    "an old backup": () => alerts.expect("OvidBackupOld"),
    "a lost replica, and then a lost majority": lostReplicas,
    async "all alerts end with their troubles"() {
      grid.startBackup();
      await prometheus.until(`absent(${firing(".+")})`);
    },
  };
  for (const [name, step] of Object.entries(steps)) {
    const passed = await t.step(name, async () => {
      await step(grid, alerts);
      await alerts.assertNoOther();
    });
    assert(passed, `${Deno.inspect(await prometheus.query("ALERTS"))}\n${grid.logs}`);
  }
});
