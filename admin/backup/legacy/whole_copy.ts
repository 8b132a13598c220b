// Backs up boxes of release 0.1.0 and earlier, as an upgrade begins with that. They send all of their data in one go, so
// all must be up, and no link may be lost.

import { join } from "@std/path";
import { OvidError } from "../../../core/error.ts";
import type { BoxId } from "../../../core/id.ts";
import type { Transport } from "../../../transport/transport.ts";
import { makeBackupSchema } from "../../../box/operator/backup/legacy/whole_copies.ts";
import { StoreCopy } from "../../../box/store/copy.ts";
import { storePattern } from "../../../box/store/folder.ts";
import { gridError } from "../../error.ts";
import { describeFileError } from "../../files.ts";
import { fileNameOf } from "../../folders.ts";
import type { Reach } from "../boxes.ts";
import { ownerOnly } from "../../../box/owner_only.ts";
import { OperatorLink } from "../../operator_link.ts";

/** How long the boxes may take to answer. */
const answerMsMax = 10_000;

/** Lets a box go on: first it stops writing, then it sends one part of its files each time. */
const next = { type: "backup_next" };

interface WholeCopy extends Reach {
  readonly folder: string;
  readonly signal: AbortSignal | undefined;
  readonly onCopied: (length: number) => void;
}

/** Gives `folder` a folder with the journal of each box. */
export async function copyWhole(copy: WholeCopy): Promise<void> {
  await receiveAll([...copy.addresses.keys()], copy).catch((error) => {
    if (!(error instanceof OtherBoxes)) throw error;
    return receiveAll(error.boxes, copy);
  });
}

/** The running grid has other boxes than its file has. */
class OtherBoxes extends OvidError {
  constructor(box: BoxId, readonly boxes: readonly BoxId[]) {
    const why = `the grid that it runs has the boxes ${boxes.join(", ")}`;
    super("backup.failed", `Cannot back up ${box}: ${why}`);
  }
}

/** Receives the journal of each box in its folder. */
async function receiveAll(expected: readonly BoxId[], whole: WholeCopy): Promise<void> {
  const { transport, addresses, addressOfNew, folder, signal, onCopied } = whole;
  signal?.throwIfAborted();
  await using links = new AsyncDisposableStack();
  const copies = expected.map((box) => ({
    box,
    into: join(folder, fileNameOf(box), "journal"),
    link: links.use(linkTo(transport, addresses.get(box) ?? addressOfNew(box, box))),
  }));
  const giveUp = () => copies.forEach(({ link }) => link.fail("the backup was stopped"));
  signal?.addEventListener("abort", giveUp);
  links.defer(() => signal?.removeEventListener("abort", giveUp));
  const onAll = <T>(step: (copy: typeof copies[number]) => Promise<T>) =>
    Promise.all(copies.map((copy) =>
      step(copy).catch((error) => {
        if (error instanceof OtherBoxes) throw error;
        throw gridError("backup.failed", `Cannot back up ${copy.box}: ${describeFileError(error)}`);
      })
    ));
  // All are linked before the first one stops writing.
  const versions = await onAll(async ({ box, link }) => {
    const { boxes, changes = 0 } = await link.hello(answerMsMax);
    const running = Array.isArray(boxes) ? boxes as BoxId[] : expected;
    if (running.length !== expected.length || !running.every((each) => expected.includes(each))) {
      throw new OtherBoxes(box, running);
    }
    return { link, version: Number(changes) };
  });
  const latest = Math.max(...versions.map(({ version }) => version));
  for (const { link, version } of versions) {
    if (version < latest) link.fail(`it does not run version ${latest} of the grid yet; try again`);
  }
  // Each box writes nothing from here until it is asked for more, which is after all have stopped.
  await onAll(({ link }) => link.call(next, answerMsMax, (held) => held));
  await onAll(({ link, into }) => receiveFiles(link, into, onCopied));
}

/** The link does not recover, since a box that has lost it would begin again without the others. */
function linkTo(transport: Transport, address: string): OperatorLink {
  const link: OperatorLink = new OperatorLink("backup", {
    transport,
    address,
    hello: { backup: true, withGrid: true, withStores: true },
    // A box that is starting is dialled again. One that has refused this client would do so again.
    outlasts: ["absent", "unreachable"],
    receive({ type, why }) {
      if (type === "backup_failed") link.fail(String(why));
    },
  });
  return link;
}

/** Receives the journal of one box. */
async function receiveFiles(
  link: OperatorLink,
  into: string,
  received: (length: number) => void,
): Promise<void> {
  Deno.mkdirSync(into, { recursive: true, mode: ownerOnly.folder });
  using open = new DisposableStack();
  const stores = new Map<string, StoreCopy>();
  const create = (file: string) => open.use(new StoreCopy(into, file));
  const schema = makeBackupSchema();
  link.send(next);
  while (true) {
    const part = await link.answer(Infinity, (message) => schema.safeParse(message).data);
    if (part.type !== "backup_part") break;
    const { file, text } = part;
    // The box reads on meanwhile.
    link.send(next);
    received(text.length);
    if (storePattern.test(file)) stores.getOrInsertComputed(file, create).write(text);
    else Deno.writeTextFileSync(join(into, file), text, { append: true });
  }
  for (const copy of stores.values()) copy.finish();
}
