// Judges the history in a file. Run it from the folder that holds `examples`.
import { readFileSync } from "node:fs";
import { checkHistory, readHistory } from "faultline";

const { operations } = readHistory(readFileSync("examples/histories/write-skew.edn"));
const { verdict, anomalies } = checkHistory(operations, { level: "serializable" });
console.log(verdict, anomalies[0]?.kind);

// Output:
// violated G2-item
