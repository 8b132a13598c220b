// A guest in QEMU, with software emulation and no network card. Files reach it on disks, and scripts on a serial line.

import { assert } from "@std/assert";
import { Running } from "../e2e/shared/support.ts";
import { eventually } from "../eventually.ts";
import type { Image } from "./image.ts";

export interface Disk {
  /** A raw disk. */
  readonly file: string;
  /** More options of QEMU's `-drive`, such as `readonly=on`. */
  readonly options?: string;
}

export interface MachineOptions {
  /** Gets the messages of the kernel and of systemd. */
  readonly consoleFile: string;
  /** They become /dev/vdb, /dev/vdc and so on, and are not mounted. */
  readonly disks?: readonly Disk[];
  readonly kernelArguments?: readonly string[];
}

const waitMsMax = 1_200_000;

const readyLine = /@@ready\n/;
const exitLine = /@@exit (\d+)\n/;

/**
 * Kernel arguments that slow all clocks of a guest by about `factor`, and so raise every timeout in it alike. They
 * overstate the rate of the processor's cycle counter, which the emulator takes from the host.
 */
export function slowClock(factor: number): string[] {
  const [, megahertz] = /^cpu MHz\s*: (\d+)/m.exec(Deno.readTextFileSync("/proc/cpuinfo")) ?? [];
  assert(megahertz !== undefined, "/proc/cpuinfo has the rate of the processor");
  return [`tsc_early_khz=${Number(megahertz) * 1000 * factor}`, "tsc=reliable", "clocksource=tsc"];
}

function qemuArguments(
  { kernel, initrd, root }: Image,
  { consoleFile, disks = [], kernelArguments = [] }: MachineOptions,
): string[] {
  const drives = [{ file: root, options: "snapshot=on" }, ...disks].map(({ file, options }) =>
    [`file=${file.replaceAll(",", ",,")}`, "format=raw", "if=virtio", options ?? []].flat().join(
      ",",
    )
  );
  const boot = "root=/dev/vda rw console=ttyS0 quiet fsck.mode=skip no_timer_check";
  // QEMU reuses the translation of a program only if the program has the same address each time.
  const speed = "norandmaps mitigations=off init_on_alloc=0 nowatchdog cryptomgr.notests";
  return [
    ["-nodefaults", "-display", "none", "-nic", "none"],
    ["-accel", "tcg", "-cpu", "Westmere,+rdrand", "-m", "4G"],
    ["-kernel", kernel, "-initrd", initrd, "-append", [boot, speed, ...kernelArguments].join(" ")],
    ["-serial", `file:${consoleFile}`, "-serial", "stdio"],
    ...drives.map((drive) => ["-drive", drive]),
  ].flat();
}

/** A running guest. Changes to its root disk survive a reboot, and end with the emulator. */
export class Machine implements AsyncDisposable {
  readonly #qemu: Running;
  readonly #consoleFile: string;
  #hasEnded = false;
  #isBusy = false;

  private constructor(image: Image, options: MachineOptions) {
    const line = qemuArguments(image, options);
    this.#qemu = new Running([], { command: "qemu-system-x86_64", line });
    this.#qemu.process.status.then(() => this.#hasEnded = true);
    this.#consoleFile = options.consoleFile;
  }

  /** Starts a guest, and waits until it takes scripts. */
  static async boot(image: Image, options: MachineOptions): Promise<Machine> {
    const machine = new Machine(image, options);
    await machine.#exchange("", readyLine);
    return machine;
  }

  /** What the guest has printed since the latest script began. It grows while that script or its background jobs run. */
  get output(): string {
    return this.#qemu.stdout;
  }

  /** Runs a bash script as root, and returns its trimmed output of both streams. Throws if one of its commands fails. */
  async run(script: string): Promise<string> {
    const { index, 1: code } = await this.#exchange(`${script}\0`, exitLine);
    const output = this.output.slice(0, index).trim();
    if (code === "0") return output;
    throw new Error(`A script in the guest ended with code ${code}:\n${script}\n${output}`);
  }

  /** Lets systemd stop all units and reboot, and waits until the guest takes scripts again. */
  async reboot(): Promise<void> {
    await this.#exchange("systemctl reboot\0", readyLine);
  }

  /** Cuts the power: the guest's page cache is lost. */
  async kill(): Promise<void> {
    await this.#qemu[Symbol.asyncDispose]();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }

  /** Sends `input`, and waits for `answer`. Kills a guest that does not answer, since it takes no further script. */
  async #exchange(input: string, answer: RegExp): Promise<RegExpExecArray> {
    assert(!this.#isBusy, "A guest runs one script at a time");
    this.#isBusy = true;
    this.#qemu.stdout = "";
    try {
      await this.#qemu.type(input);
      return await eventually("the guest answers", () => {
        assert(!this.#hasEnded, `QEMU has ended. ${this.#qemu.stderr}`);
        return answer.exec(this.output) ?? undefined;
      }, waitMsMax);
    } catch (cause) {
      await this.kill();
      const message = `The guest has not answered; see ${this.#consoleFile}`;
      throw new Error(`${message}\n${input}\n${this.output}`, { cause });
    } finally {
      this.#isBusy = false;
    }
  }
}
