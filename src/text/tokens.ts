// Fencing tokens in sentences. A lock with `epochOf` counts its grants in the low 32 bits of a token, and has its epoch above them.

const COUNT_BITS = 32n;
/** No simulated lock is granted this often. Such a token is some other large number, such as a time. */
const COUNT_MAX = 1n << 20n;

/** `8` for the eighth grant of the first epoch, and `1 of epoch 2` once the epoch has changed. Any other token stays as it is. */
export function formatToken(token: string): string {
  if (!/^\d+$/.test(token)) return token;
  const epoch = BigInt(token) >> COUNT_BITS;
  const count = BigInt(token) - (epoch << COUNT_BITS);
  if (count > COUNT_MAX) return token;
  return epoch > 1n ? `${count} of epoch ${epoch}` : String(count);
}
