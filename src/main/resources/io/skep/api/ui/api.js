// Requests to the daemon that served this page, with the token of this browser.

export async function request(path, { json, headers, ...options } = {}) {
  const response = await fetch(path, {
    ...options,
    ...(json && { method: "POST", body: JSON.stringify(json) }),
    headers: {
      ...headers,
      "Content-Type": "application/json",
      ...(localStorage.token && { Authorization: `Bearer ${localStorage.token}` }),
    },
  });
  if (response.ok) return response;
  const { message } = await response.json().catch(() => ({ message: response.statusText }));
  throw Object.assign(new Error(message), { status: response.status });
}

// Keeps the digits of numbers that a double cannot hold, as specs are sent back.
const exact = (key, value, { source } = {}) =>
  source && typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER
    ? JSON.rawJSON(source)
    : value;

export const call = async (path, options) =>
  JSON.parse(await (await request(path, options)).text(), exact);

export async function* chunks(response) {
  const reader = response.body.getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
}

export async function* lines(pieces) {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const bytes of pieces) {
    const all = (rest + decoder.decode(bytes, { stream: true })).split("\n");
    rest = all.pop();
    yield* all;
  }
}

/** The content of Docker's multiplexed stream, in which each frame has a head of eight bytes. */
export async function* frames(pieces) {
  let rest = new Uint8Array();
  for await (const bytes of pieces) {
    rest = new Uint8Array(await new Blob([rest, bytes]).arrayBuffer());
    while (rest.length >= 8) {
      const end = 8 + new DataView(rest.buffer, rest.byteOffset).getUint32(4);
      if (rest.length < end) break;
      yield rest.subarray(8, end);
      rest = rest.subarray(end);
    }
  }
}

export const pause = (millis) => new Promise((resolve) => setTimeout(resolve, millis));
