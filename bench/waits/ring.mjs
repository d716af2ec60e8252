// Passes a counter to the next of NODES nodes, twice a second.
import { createSocket } from "node:dgram";

const { ID, NODES } = process.env;
const successor = `n${(Number(ID.slice(1)) % Number(NODES)) + 1}`;
const socket = createSocket("udp4", () => {}).on("error", () => {});
let count = 0;
socket.bind(7000);
setInterval(() => socket.send(JSON.stringify({ type: "count", count: ++count }), 7000, successor, () => {}), 500);
