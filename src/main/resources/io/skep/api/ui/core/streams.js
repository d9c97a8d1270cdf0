// Reads answers that go on: as bytes, as lines, and in the frames of Docker's logs.

/** @param {Response} response */
export async function* chunks(response) {
  const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
}

/** @param {AsyncIterable<Uint8Array>} pieces */
export async function* lines(pieces) {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const bytes of pieces) {
    const all = decoder.decode(bytes, { stream: true }).split("\n");
    all[0] = rest + all[0];
    rest = all.pop() ?? "";
    yield* all;
  }
}

const HEAD = 8;
const STREAMS = ["stdin", "stdout", "stderr", "error"];

/**
 * The lines of a log with timestamps. Each has a frame with a head of eight bytes, unless the
 * container has a terminal; the first byte tells which.
 * @param {AsyncIterable<Uint8Array>} pieces
 */
export async function* logLines(pieces) {
  const decoder = new TextDecoder();
  let rest = new Uint8Array();
  for await (const bytes of pieces) {
    const joined = new Uint8Array(rest.length + bytes.length);
    joined.set(rest);
    joined.set(bytes, rest.length);
    rest = joined;
    for (let end = endOfLine(rest); end > 0; end = endOfLine(rest)) {
      const stream = STREAMS[rest[0]];
      const text = decoder.decode(rest.subarray(stream ? HEAD : 0, end));
      yield { stream: stream ?? "stdout", text: text.replace(/\r?\n$/, "") };
      rest = rest.subarray(end);
    }
  }
}

/**
 * Returns 0 if the first line is not complete.
 * @param {Uint8Array} bytes
 */
function endOfLine(bytes) {
  if (bytes[0] >= STREAMS.length) return bytes.indexOf(10) + 1;
  if (bytes.length < HEAD) return 0;
  const end = HEAD + new DataView(bytes.buffer, bytes.byteOffset).getUint32(4);
  return end <= bytes.length ? end : 0;
}
