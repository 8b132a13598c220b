// Admits the clients that back up a box, and passes their calls to their sessions.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { messageOf, OvidError } from "../../../core/error.ts";
import type { Host } from "../../../core/host/host.ts";
import type { AgentId } from "../../../core/id.ts";
import { isStoreError } from "../../../core/store.ts";
import type { Clock } from "../../../transport/clock.ts";
import { validateOperator } from "../../../transport/identity.ts";
import type { ClientCaller } from "../../../transport/mesh/mesh_options.ts";
import type { BoxOptions } from "../../box_options.ts";
import type { Driver } from "../../driver.ts";
import { realFiles } from "../../journal/files.ts";
import { readRestored } from "../../journal/origin.ts";
import { readData } from "../../journal/recovery.ts";
import { DamagedFiles } from "./damaged_files.ts";
import {
  describeEmptyStart,
  describeGrid,
  describeReplicas,
  describeStores,
  findStateless,
} from "./description.ts";
import { Hold } from "./hold.ts";
import { type CallName, type CallSchemas, makeCallSchemas } from "./protocol.ts";
import { type Handlers, Salvaging, Session, type Source } from "./session.ts";

/** The parts of a box that a backup reads. */
export interface BackupsParts extends Pick<Source, "lastPoint"> {
  readonly options: () => BoxOptions;
  readonly host: Host;
  readonly driver: () => Driver;
  readonly clock: Clock;
}

export class Backups {
  readonly #parts: BackupsParts;
  readonly #send: (client: AgentId, message: AnyMessage) => void;
  readonly #sessions = new Map<AgentId, Session>();
  #source: Source | undefined;
  #schemas: CallSchemas | undefined;

  constructor(parts: BackupsParts, send: (client: AgentId, message: AnyMessage) => void) {
    this.#parts = parts;
    this.#send = send;
  }

  /** Begins a session if a client's hello says `backsUp`. Returns the reason if the client must be refused. */
  admit(id: AgentId, caller: ClientCaller): string | undefined {
    if (fieldsOf(caller.hello).backsUp !== true) return undefined;
    const problem = validateOperator(caller);
    if (problem !== undefined) return problem;
    this.#source ??= sourceOf(this.#parts);
    if (this.#source === undefined) return "this box keeps its data in memory";
    this.#sessions.set(id, new Session(this.#source));
  }

  /** Takes mail of a client. Returns whether that client is a backup. */
  hear(client: AgentId, message: AnyMessage): boolean {
    const session = this.#sessions.get(client);
    if (session === undefined) return false;
    const { id, call, input } = fieldsOf(message);
    void this.#run(session, String(call), input).then(
      (result) => ({ result }),
      (error) => ({ error: messageOf(error), kind: kindOf(error) }),
    ).then((outcome) =>
      this.#send(client, { type: "backup_answer", id, ...outcome } as AnyMessage)
    );
    return true;
  }

  remove(client: AgentId): void {
    this.#sessions.get(client)?.close();
    this.#sessions.delete(client);
  }

  close(): void {
    for (const client of this.#sessions.keys()) this.remove(client);
  }

  async #run(session: Handlers, call: string, input: unknown): Promise<object> {
    const schemas = this.#schemas ??= makeCallSchemas();
    if (!Object.hasOwn(schemas, call)) throw new Error(`it does not know ${JSON.stringify(call)}`);
    return await session[call as CallName](schemas[call as CallName][0].parse(input) as never);
  }
}

function kindOf(error: unknown): "salvage" | "damage" | undefined {
  if (error instanceof Salvaging) return "salvage";
  const isInJournal = error instanceof OvidError && error.code === "journal.corrupt";
  return isInJournal || isStoreError(error) ? "damage" : undefined;
}

/** Resolves to whether a new snapshot has replaced the files of the journal `folder`. */
async function replaceFiles(driver: Driver, folder: string): Promise<boolean> {
  // A snapshot that meets the damage would end the box.
  if (driver.rereadsJournal && !await readData(realFiles, folder).catch(() => false)) return false;
  return await new Promise((resolve) => driver.compact(resolve));
}

/** Undefined for a box that keeps its data in memory. */
function sourceOf({ options, host, driver, clock, lastPoint }: BackupsParts): Source | undefined {
  const { journal, freeze, folder } = options().journal ?? {};
  const stores = journal?.stores?.folder;
  if (!journal || !freeze || !stores || folder === undefined) return undefined;
  const named = () => journal.stores?.named ?? new Set<string>();
  const replicas = () => describeReplicas(host, clock.now());
  return {
    folder,
    start: crypto.randomUUID(),
    stores,
    named,
    hold: new Hold({ journal, freeze }, replicas),
    damagedFiles: new DamagedFiles(clock, (why) => {
      options().log?.warn(`a backup cannot copy this box: ${why}. Check the disk`);
      return replaceFiles(driver(), folder);
    }),
    onDamage(store, error) {
      const data = host.stored.keys().find((data) => data.store.name === store);
      if (data?.group !== undefined && data.damage === undefined) data.damaged(error);
    },
    lastPoint,
    clock,
    describe: () => ({
      ...describeGrid(options()),
      origin: readRestored(folder) ?? "",
      emptyStart: describeEmptyStart(options()),
      stateless: findStateless(host),
      replicas: replicas(),
      stores: describeStores(host, stores, named()),
    }),
  };
}
