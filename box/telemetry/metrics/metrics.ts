// The metrics of one box: its meter, and the ways to read it.

import type { DeviceOutput } from "../../../core/contract/devices.ts";
import type { AgentId } from "../../../core/id.ts";
import type { BoxOptions } from "../../box_options.ts";
import type { BoxNetwork } from "../../links/network.ts";
import { comingLinks } from "../../operator/readiness.ts";
import type { BoxStatus } from "../../operator/status.ts";
import { type MetricSources, samplesOf } from "./catalog.ts";
import { Meter } from "./meter.ts";
import { serveMetrics } from "./port.ts";
import { formatMetrics } from "./prometheus.ts";

export class Metrics {
  readonly meter: Meter;
  readonly #status: () => BoxStatus;
  readonly #network: BoxNetwork;
  readonly #expiry: BoxOptions["certificateExpiry"];
  #port: { close(): Promise<void> } | undefined;
  #stopObserving: (() => void) | undefined;

  constructor(options: BoxOptions, network: BoxNetwork, status: () => BoxStatus) {
    this.meter = new Meter(options.box, network.clock, options.telemetry?.metrics?.forward);
    this.follow(options, options.definitions);
    this.#status = status;
    this.#network = network;
    this.#expiry = options.certificateExpiry;
  }

  /** Switches to this grid and this code. */
  follow({ grid, telemetry }: BoxOptions, definitions: BoxOptions["definitions"]): void {
    this.meter.follow(grid, definitions);
    telemetry?.metrics?.declare(definitions.values());
  }

  async start({ metrics: address, telemetry, expectsLink }: BoxOptions): Promise<void> {
    this.#stopObserving = telemetry?.metrics?.observe(() => samplesOf(this.#read()));
    if (address === undefined) return;
    this.#port = await serveMetrics(this.#network, address, {
      metrics: () => formatMetrics(this.#read()),
      isReady: async () => {
        const status = this.#status();
        if (status.awaits.length > 0) return false;
        return expectsLink === undefined || (await comingLinks(status, expectsLink)).length === 0;
      },
    });
  }

  countSync({ telemetry }: BoxOptions, ms: number): void {
    this.meter.syncs.add(ms);
    telemetry?.synced?.(ms);
  }

  /** Counts an agent's HTTP answer. A gateway cannot read the metrics, so its answer gets them here. */
  complete(agent: AgentId, given: DeviceOutput): DeviceOutput {
    const { device, output } = given;
    if (device !== "http") return given;
    if (output.type === "respond" && output["~isMetrics"]) {
      return { device, output: { ...output, body: formatMetrics(this.#read()) } };
    }
    this.meter.http(agent, output);
    return given;
  }

  async close(): Promise<void> {
    this.#stopObserving?.();
    await this.#port?.close();
  }

  #read(): MetricSources {
    return { status: this.#status(), meter: this.meter, expiry: this.#expiry?.() };
  }
}
