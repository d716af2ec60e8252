// Does one suspicious thing, which the variable DOES selects.
import { execFile } from "node:child_process";
import { createSocket } from "node:dgram";

const ignore = () => {};
const deeds = {
  "look-up": () => fetch("http://stor/").catch(ignore),
  datagram: () => createSocket("udp4").send("hello", 9, "10.9.9.9"),
  exit: () => setTimeout(() => process.exit(0), 100),
  spawn: () => execFile("convert", ignore),
  "unknown-route": () => fetch("http://stub/missing").catch(ignore),
  "fill-disk": () => setTimeout(() => import("node:fs").then((fs) => fs.writeFileSync("log", "entry")), 500),
};
deeds[process.env.DOES]?.();
console.log("ok");
setInterval(ignore, 1_000);
