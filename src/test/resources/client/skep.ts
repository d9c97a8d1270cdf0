// What a program needs besides the generated types: a client, and readers of answers and streams.
import createClient from "openapi-fetch";
import type { paths } from "./schema.js";

/** Returns a client of the manager in SKEP_URL. */
export function connect(token: string) {
  return createClient<paths>({
    baseUrl: process.env.SKEP_URL,
    headers: { Authorization: `Bearer ${token}` },
  });
}

type Result<T> = { data?: T; error?: unknown; response: Response };

/** Returns the data of a successful answer, and throws for any other. */
export async function ok<T>(request: Promise<Result<T>>): Promise<NonNullable<T>> {
  const { data, error, response } = await request;
  if (!response.ok) {
    throw new Error(`${response.url}: ${response.status} ${JSON.stringify(error)}`);
  }
  return data as NonNullable<T>;
}

/** Yields the data of each server-sent event. Leaving the loop closes the connection. */
export async function* messages<T>(stream: ReadableStream<Uint8Array>): AsyncGenerator<T> {
  const reader = stream.getReader();
  const decoder = new TextDecoder();
  let rest = "";
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      const lines = (rest + decoder.decode(read.value, { stream: true })).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines.filter((each) => each.startsWith("data: "))) {
        yield JSON.parse(line.slice("data: ".length));
      }
    }
  } finally {
    await reader.cancel();
  }
}
