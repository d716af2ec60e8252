import { call } from "../rpc.mjs";

const ACCOUNTS = [0, 1, 2, 3, 4];
const TIMEOUT_MS = 2_000;

const transact = (changes) => call("coordinator", { type: "transact", changes }, TIMEOUT_MS);

export const setup = (accounts, amount) => transact(accounts.map((account) => ({ account, amount })));
export const read = () => transact(ACCOUNTS.map((account) => ({ account, amount: 0 })));

export async function transfer(from, to, amount) {
  await transact([
    { account: from, amount: -amount },
    { account: to, amount },
  ]);
}
