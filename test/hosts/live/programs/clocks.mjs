// Prints how far the wall clock and the monotonic clock are from the kernel's, in ms.
import { readFileSync } from "node:fs";

const readKernelMs = () => 1_000 * Number.parseFloat(readFileSync("/proc/uptime", "utf8"));
const start = { wall: Date.now() - readKernelMs(), monotonic: performance.now() - readKernelMs() };
setInterval(() => {
  const kernelMs = readKernelMs();
  console.log(new Date().getTime() - kernelMs - start.wall, performance.now() - kernelMs - start.monotonic);
}, 100);
