import { nodeId, PingFailureDetector, silentObserver, type NodeId } from "faultline/components/failure-detector";
import { SystemClock, SystemTimers } from "faultline/live";

const n1 = nodeId("n1");
const n2 = nodeId("n2");
const timers = new SystemTimers();
const detectors = new Map<NodeId, PingFailureDetector>();
let isConnected = true;
for (const id of [n1, n2]) {
  const detector = new PingFailureDetector({
    id,
    peers: [id === n1 ? n2 : n1],
    clock: new SystemClock(),
    timers,
    observer: silentObserver,
    kind: "adaptive",
    heartbeatMs: 50,
    electionTimeoutMs: 300,
    // A real node sends the message with its `TcpTransport`.
    send: (to, message) => void (isConnected && detectors.get(to)?.receive(id, message)),
  });
  detectors.set(id, detector);
  detector.start();
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
const isAvailable = (): boolean | undefined => detectors.get(n1)?.available(n2);
while (!isAvailable()) await pause(10);
console.log("n2 answers");
isConnected = false;
while (isAvailable()) await pause(10);
console.log("n2 is unreachable");
timers.close();

// Output:
// n2 answers
// n2 is unreachable
