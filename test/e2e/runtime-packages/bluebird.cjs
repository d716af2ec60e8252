// eslint-disable-next-line no-global-assign -- Older services begin with this line.
Promise = require("bluebird");

Promise.map([1, 2], (n) => Promise.delay(100, 2 * n)).then((doubled) => {
  console.log(doubled);
  process.exit(3);
});
