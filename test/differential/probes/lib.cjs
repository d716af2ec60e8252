const sleep = (ms) => new Promise((r) => setTimeout(r, ms));
const once = (e, n, ms = 1500) =>
  new Promise((r) => {
    const t = setTimeout(() => r(["(none)"]), ms);
    e.once(n, (...a) => {
      clearTimeout(t);
      r(a);
    });
  });
async function t(name, fn) {
  let v;
  try {
    v = await Promise.race([fn(), sleep(6000).then(() => "HANG")]);
  } catch (e) {
    v = `throws ${e.code ?? e.name} ${e.syscall ?? ""}`;
  }
  console.log(`P ${name}: ${JSON.stringify(v)}`);
}
module.exports = { sleep, once, t, PEER: process.env.PEER, isServer: process.env.ROLE === "server" };
