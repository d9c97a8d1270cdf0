package io.skep.api.openapi;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.pekko.util.ByteString;

/** The OpenAPI description of the native API, a resource next to this class. */
public final class OpenApi {
  private OpenApi() {}

  /** Returns the document as JSON. */
  public static ByteString document() {
    try (InputStream in = OpenApi.class.getResourceAsStream("/io/skep/api/openapi.json")) {
      if (in == null) {
        throw new IllegalStateException("openapi.json is not in the jar");
      }
      return ByteString.fromArray(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
