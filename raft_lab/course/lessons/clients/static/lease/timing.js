/** When a lease and a promise end in real time. Time 0 is when the leader sends its heartbeat. */

export const MESSAGE_MS = 10;
/** An election and a commit each take a request and its reply. */
const UNTIL_SALE_MS = 4 * MESSAGE_MS;

/** @typedef {{lease_ms: number, promise_ms: number}} Durations the lease is measured by the leader's clock */

/**
 * Return when the lease begins and ends, and what that means for the shop.
 * @param {Durations} durations
 * @param {{late: number, slow: number}} faults the delay of the replies in ms, and the clock's error in percent
 */
export function timingOf({ lease_ms, promise_ms }, { late, slow }) {
  const speed = 1 - slow / 100;
  const beginMs = 2 * MESSAGE_MS + late;
  const endMs = lease_ms / speed;
  const promiseEndMs = MESSAGE_MS + promise_ms;
  const saleMs = promiseEndMs + UNTIL_SALE_MS;
  const exists = beginMs < endMs;
  const isUnsafe = exists && endMs > promiseEndMs;
  const isStale = exists && endMs > saleMs;
  return { speed, beginMs, endMs, promiseEndMs, saleMs, exists, isUnsafe, isStale };
}
