// The store of an agent without `keyedBy` has only its ledger. Its position counts only the ledger's records, and no
// version of the agent concerns it.

import { defineAgent } from "../../definitions/define.ts";
import type { EntityCode } from "../records/entity_row.ts";
import { isLedgerRecord } from "../records/ledger.ts";
import { isAttrsRecord } from "../records/recorded_attrs.ts";
import { isEntityRow } from "../records/row_records.ts";

/** The code of a store without entities. */
export const ledgerCode: EntityCode = {
  definition: defineAgent({ type: "ledger", protocol: {}, on: {} }),
  attrs: {},
};

/** Whether a store without entities takes this record. */
export const changesLedger = (record: string): boolean =>
  isLedgerRecord(record) && !isAttrsRecord(record) && !isEntityRow(record);
