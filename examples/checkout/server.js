// The shop takes a lost answer for a failed payment, so the customer's retry charges the order again.
import { startShop } from "./shop.js";

startShop({ paymentHeaders: () => ({}) });
