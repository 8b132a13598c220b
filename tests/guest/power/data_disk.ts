// The disk whose power is cut. It has the service, its data and backups, and the unpacked program with its code cache.

import { fromFileUrl, join } from "@std/path";
import { makeDisk, onHost } from "../host.ts";
import { type Image, withoutSystemd } from "../image.ts";
import { Machine, slowClock } from "../machine.ts";
import { agents, storedIn } from "./requests.ts";

/** Writes wait in the emulator, so a cut can fall between those of one sync. */
const slowWrites = "throttling.iops-write=150";

/** Nothing reaches the disk soon without a sync, not even a renamed file. A long write becomes many requests. */
const mount = `
mkdir /data
mount -o noauto_da_alloc,commit=600,noinit_itable /dev/vdb /data
echo 0 >/proc/sys/vm/dirty_writeback_centisecs
echo 16 >/sys/block/vdb/queue/max_sectors_kb`;

/** A volatile overlay passes all writes on to its upper folder, and no syncs. */
const ignoreSyncs = `
mkdir /data/empty /data/work
mount -t overlay -o volatile,lowerdir=/data/empty,upperdir=/data/site,workdir=/data/work none /data/site`;

/** It reads a copy of the disk, so the next guest still has to recover the file system. */
const restore = `
rm -rf restore; cp -r tree/site restore; cd restore
cp --sparse=always ../disk disk
e2fsck -p -E journal_only disk >&2
debugfs -R 'rdump /site .' disk >&2
../tree/ovid restore grid.json "site/$BACKUP" >&2
for agent in ${agents.join(" ")}; do ../tree/ovid dump grid.json $agent --data .ovid/grid; done`;

export class DataDisk {
  readonly #image: Image;
  readonly #folder: string;

  constructor(image: Image, folder: string) {
    this.#image = image;
    this.#folder = folder;
  }

  /** @param files More texts for the top folder, by name. */
  async create(program: string, files: ReadonlyMap<string, string>): Promise<void> {
    await this.#onHost(
      'mkdir tree; cp -r "$SITE" tree; cp "$PROGRAM" tree/ovid; tree/ovid --version',
      {
        SITE: fromFileUrl(import.meta.resolve("./site")),
        PROGRAM: program,
      },
    );
    const from = join(this.#folder, "tree");
    for (const [name, text] of files) Deno.writeTextFileSync(join(from, name), text);
    await makeDisk(join(this.#folder, "disk"), { megabytes: 4096, from });
  }

  /** Starts a guest that has this disk at /data. */
  async boot({ ignoresSyncs = false } = {}): Promise<Machine> {
    await using onError = new AsyncDisposableStack();
    const machine = onError.use(
      await Machine.boot(this.#image, {
        consoleFile: join(this.#folder, "console.log"),
        kernelArguments: [withoutSystemd, ...slowClock(5)],
        disks: [{ file: join(this.#folder, "disk"), options: slowWrites }],
      }),
    );
    await machine.run(ignoresSyncs ? mount + ignoreSyncs : mount);
    onError.move();
    return machine;
  }

  /** Restores a folder of the service on the host, and returns the writes in the result. */
  async restore(backup: string): Promise<Set<number>> {
    return storedIn(await this.#onHost(restore, { BACKUP: backup }));
  }

  #onHost(script: string, env: Record<string, string>): Promise<string> {
    const places = { FOLDER: this.#folder, OVID_CACHE: join(this.#folder, "tree/cache") };
    return onHost(`cd "$FOLDER"\n${script}`, { ...env, ...places });
  }
}

/** Runs a script that may call the functions of site/steps.sh. */
export function runSteps(machine: Machine, script: string): Promise<string> {
  return machine.run(`. /data/site/steps.sh\n${script}`);
}
