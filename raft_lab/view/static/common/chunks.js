/** Records as compressed text, which keeps saved notebooks small. Python's side is `compress`. */

const BYTES_PER_CALL = 0x8000; // a function cannot take arbitrarily many arguments

/**
 * Return steps as compressed JSON in Base64.
 * @param {Step[]} steps
 * @returns {Promise<string>}
 */
export async function packChunk(steps) {
  const compressed = new Blob([JSON.stringify(steps)]).stream().pipeThrough(new CompressionStream("deflate"));
  const bytes = new Uint8Array(await new Response(compressed).arrayBuffer());
  let binary = "";
  for (let start = 0; start < bytes.length; start += BYTES_PER_CALL) {
    binary += String.fromCharCode(...bytes.subarray(start, start + BYTES_PER_CALL));
  }
  return btoa(binary);
}

/**
 * Return the steps, or the other records, in a chunk.
 * @param {string} chunk
 * @returns {Promise<any[]>}
 */
export function unpackChunk(chunk) {
  const bytes = Uint8Array.from(atob(chunk), (character) => character.charCodeAt(0));
  const json = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));
  return new Response(json).json();
}
