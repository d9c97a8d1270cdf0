package io.skep.api.http;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.util.ByteString;

/** Parses JSON from clients, with the error messages of Go's decoder. */
final class JsonBody {

  private JsonBody() {}

  static JsonNode read(ByteString body) {
    if (body.isEmpty() || isBlank(body)) {
      throw new ApiException(400, "got EOF while reading request body");
    }
    return parse(body, 400);
  }

  static JsonNode parse(ByteString text, int errorStatus) {
    try {
      return Json.tree(text);
    } catch (JsonEOFException truncated) {
      throw new ApiException(errorStatus, "unexpected EOF");
    } catch (JsonParseException malformed) {
      throw new ApiException(errorStatus, goErrorMessage(text, malformed));
    } catch (IOException other) {
      throw new ApiException(errorStatus, "invalid JSON");
    }
  }

  private static boolean isBlank(ByteString body) {
    return body.utf8String().isBlank();
  }

  private static String goErrorMessage(ByteString text, JsonParseException malformed) {
    byte[] bytes = text.toArrayUnsafe();
    String decoded = new String(bytes, StandardCharsets.UTF_8);
    int first = firstNonWhitespace(decoded);
    boolean startsValue = "{[\"-0123456789tfn".indexOf(decoded.charAt(first)) >= 0;
    if (!startsValue) {
      return "invalid character "
          + quoted(decoded.charAt(first))
          + " looking for beginning of value";
    }
    long offset = malformed.getLocation() == null ? 0 : malformed.getLocation().getByteOffset();
    int at = (int) Math.clamp(offset - 1, 0, decoded.length() - 1L);
    return "invalid character " + quoted(decoded.charAt(at)) + " in JSON at offset " + at;
  }

  private static int firstNonWhitespace(String text) {
    int at = 0;
    while (at < text.length() - 1 && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    return at;
  }

  private static String quoted(char character) {
    return character == '\'' ? "'\\''" : "'" + character + "'";
  }
}
