package io.skep.api.secret;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.json.DockerMapper;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.container.LogDriver;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client's secret or config, with base64 data. {@code LogDriver} is any name with options. */
@DockerJson
record PayloadRequest(
    @Nullable String name,
    @Nullable Map<String, String> labels,
    @Nullable String data,
    @Nullable LogDriver driver,
    @Nullable LogDriver templating) {
  private static final int BASE64_GROUP_CHARS = 4;

  /** Parses a body. Errors name Docker's Go type for the kind instead of this record. */
  static PayloadRequest read(JsonNode body, PayloadKind<?> kind) {
    try {
      return DockerMapper.read(body, PayloadRequest.class);
    } catch (ApiException invalid) {
      String recordName = PayloadRequest.class.getSimpleName();
      throw new ApiException(
          invalid.status(), invalid.message().replace(recordName, kind.goTypeName()));
    }
  }

  PayloadSpec spec() {
    return new PayloadSpec(name, labels, driver, templating);
  }

  /** Decodes the payload; throws {@link ApiException} 400 with Go's message if it is not base64. */
  byte[] payload() {
    String text = data == null ? "" : data;
    try {
      return Base64.getDecoder().decode(withoutNewlines(text));
    } catch (IllegalArgumentException e) {
      throw new ApiException(400, "illegal base64 data at input byte " + firstInvalidIndex(text));
    }
  }

  private static byte[] withoutNewlines(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c != '\n' && c != '\r') {
        bytes.write(c < 128 ? c : '?');
      }
    }
    if (bytes.size() % BASE64_GROUP_CHARS != 0) {
      throw new IllegalArgumentException("base64 comes in groups of four");
    }
    return bytes.toByteArray();
  }

  /** The position at which Go's decoder reports the error: the first invalid character. */
  private static int firstInvalidIndex(String text) {
    int count = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\n' || c == '\r') {
        continue;
      }
      if (!((c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'))
          && c != '+'
          && c != '/'
          && !(c == '=' && count % BASE64_GROUP_CHARS >= 2)) {
        return i;
      }
      count++;
    }
    return text.length() - count % BASE64_GROUP_CHARS;
  }

  /** Leaves out the payload. */
  @Override
  public String toString() {
    return "PayloadRequest[" + name + "]";
  }
}
