// The invoices of a generated service have only small numbers. These edits give each a distinctive id, from which Faultline can learn.

const ID = "`inv_${invoice.series}_${invoice.number}`";
const JOB_IDS = "Array.from({ length: config.ORDER_SIZE }, (_, i) => `inv_${account.series}_${first + i}`)";

/** In the form of a mistake's edits, and applied after those. In SQL, the id takes the place of the price. */
export function listIdEdits({ has }) {
  return [
    has("sql") && ["store.mjs", "invoice.cents", ID],
    has("sql") && ["store.mjs", /\bcents\b/g, "id"],
    has("sql") && ["schema.sql", "cents integer", "id text"],
    has("redis") && ["store.mjs", "{ number: invoice.number,", `{ id: ${ID}, number: invoice.number,`],
    has("ledger") && ["store.mjs", '"/invoices", invoice)', `"/invoices", { id: ${ID}, ...invoice })`],
    has("job-for-each-order") && [
      "shop.mjs",
      "account.series, first }",
      `account.series, first, invoices: ${JOB_IDS} }`,
    ],
  ].filter(Boolean);
}
