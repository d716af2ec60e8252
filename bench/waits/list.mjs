// Appends an entry to its log every millisecond, until it has ENTRIES of them.
const log = [];
setInterval(function append() {
  if (log.push({ term: 1, value: `v${log.length}` }) === Number(process.env.ENTRIES)) clearInterval(this);
}, 1);
setInterval(() => {}, 1_000);
