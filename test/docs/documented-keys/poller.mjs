setInterval(() => fetch("http://api/ping").catch(() => undefined), 1_000);
