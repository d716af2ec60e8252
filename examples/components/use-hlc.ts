import { decodeStamp, encodeStamp, HlcClock } from "faultline/components/hlc";

const hlc = await HlcClock.open({ path: "data/hlc", maxOffsetMs: 500 });

// A message carries the stamp of its sending.
const sent = encodeStamp(await hlc.nowWhenDurable());
// This one comes from a machine whose clock is 400 ms ahead. Later stamps of this node are larger.
const received = encodeStamp({ ms: Date.now() + 400, counter: 0, nodeId: "till-2" });
await hlc.receiveWhenDurable(decodeStamp(received));
const answer = encodeStamp(await hlc.nowWhenDurable());
console.log("in order", sent < received && received < answer);
hlc.close();

// Output:
// in order true
