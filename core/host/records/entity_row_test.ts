import { assertEquals } from "@std/assert";
import { formatLostEntity, formatReplicaRow, formatRow, plainStateIn } from "./entity_row.ts";

Deno.test("plainStateIn() gives the JSON of a state only if loading its row would just parse it", () => {
  const state = { text: 'a "b" $1 }}', lines: [{ units: 1 }] };
  assertEquals(plainStateIn(formatRow({ version: 2, state }), 2), JSON.stringify(state));
  assertEquals(plainStateIn(formatReplicaRow("a", 2, state), 2), JSON.stringify(state));
  for (
    const row of [
      formatRow({ version: 1, state }),
      formatRow({ version: 21, state }),
      formatRow({ version: 2, state, records: ['["a",{}]'] }),
      formatRow({ version: 2, state: { first: state, second: state } }),
      formatRow({ version: 2, state: { tags: new Set([1]) } }),
      formatRow({ version: 2, state: { text: "", "ovid.origin": {} } }),
      formatLostEntity(2),
    ]
  ) assertEquals(plainStateIn(row, 2), undefined, row);
});
