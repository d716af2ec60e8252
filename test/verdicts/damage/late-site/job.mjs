const post = () =>
  fetch("http://books/entries", { method: "POST", signal: AbortSignal.timeout(2_000) }).then((answer) => answer.text());

setInterval(() => post().catch(() => {}), 1_000);
setInterval(() => post(), 15_000);
