// With the order as idempotency key, the provider answers a repeated charge with the first one.
import { startShop } from "./shop.js";

startShop({ paymentHeaders: (order) => ({ "idempotency-key": order }) });
