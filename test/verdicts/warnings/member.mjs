// Answers the workload `unique-ids`. From 2.5 s on, n1 repeats a line for ever.
import { createServer } from "node:http";
import { hostname } from "node:os";

let count = 0;
createServer((_, response) => response.end(`${hostname()}-${++count}`)).listen(80);
if (hostname() === "n1") setTimeout(() => setInterval(() => console.log("sending a snapshot"), 20), 2_500);
