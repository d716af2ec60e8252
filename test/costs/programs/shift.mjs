// With `SHIFT`, a harmless change: the program starts a little later, and draws other random numbers.
const shift = Number(process.env.SHIFT ?? 0);

for (let i = 0; i < 7 * shift; i++) Math.random();

if (shift > 0) await new Promise((resolve) => setTimeout(resolve, 170 * shift));
