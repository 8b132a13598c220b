// `ovid keys`: writes the certificates that the "security" of a grid names.

import {
  authorityDays,
  daysDefault,
  revokeKeys,
  securityExample,
  writeKeys,
} from "../../admin/keys/keys.ts";
import { checkGridFile } from "../../admin/load.ts";
import { clientDefault } from "../../admin/keys/security.ts";
import { count } from "../../core/text/wording.ts";
import { rights } from "../../transport/identity.ts";
import { gridFlags, readGridOptions } from "../grid/file.ts";
import { type Command, exitCodes, readChoice, UsageError } from "../shell/command.ts";
import { print, printError } from "../shell/output.ts";

export const command: Command = {
  name: "keys",
  synopsis: "GRID",
  doc: `The grid says where they are:

  ${securityExample}

This writes an authority, a certificate for each box, and one for a client named ${clientDefault}, which may do everything.
Existing files are kept, so that you can add a box to the grid and run this again. The exit code is 1 if one of them
cannot be used. Copy to each machine ca.crt and the two files of its own boxes. Keep ca.key elsewhere: it can sign a
certificate for any box.
If somebody may have copied a key, --revoke adds a line to ca.crt, by which all machines refuse its certificate.
Its NAME is a box, a client, or the file of a key or certificate. It fails for a name that is neither a box of the grid
nor in a certificate on this machine.`,
  operands: [1, 1],
  flags: {
    "--client NAME": "Write only the certificate of this client",
    "--may RIGHT":
      "What that client may do: read, write or control; default: what it may now, or write",
    "--renew": "Replace the certificates of all boxes and clients; each client keeps its right",
    "--days N": `How long the certificates are valid; default: ${daysDefault}`,
    "--revoke NAME":
      "Refuse all certificates that this box or client has had so far, and delete its files",
    ...gridFlags,
  },
  examples: {
    "ovid keys examples/machines/grid.json": "What three boxes and a client need",
    "ovid keys examples/machines/grid.json --client viewer --may read":
      "A client that may watch, but send nothing",
    "ovid keys examples/machines/grid.json --revoke viewer": {
      doc: "Refuses it from now on",
      after: ["ovid keys examples/machines/grid.json --client viewer --may read"],
    },
  },
  async run(call) {
    const [path = ""] = call.operands;
    const grid = await checkGridFile("write keys for", path, readGridOptions(call));
    const warn = (text: string) => printError(`ovid: ${text}`);
    const revoked = call.value("revoke");
    if (revoked !== undefined) {
      if (call.has("renew") || ["client", "may", "days"].some((flag) => call.value(flag))) {
        throw new UsageError("Cannot use --revoke with other flags, expected GRID --revoke NAME");
      }
      const owner = await revokeKeys(grid, revoked, { warn });
      print(`revoked the certificates of ${owner}; copy ca.crt to all machines`);
      return exitCodes.fine;
    }
    const may = call.value("may");
    const { written, kept, problems } = await writeKeys(grid, {
      days: call.integer("days", 1, authorityDays),
      client: call.value("client"),
      may: may === undefined ? undefined : readChoice("right", may, rights),
      renew: call.has("renew"),
      warn,
    });
    print(`${count(written.length, "certificate")} written, ${kept.length} kept`);
    problems.forEach(warn);
    return problems.length === 0 ? exitCodes.fine : exitCodes.failure;
  },
};
