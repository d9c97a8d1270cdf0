package io.skep.api.task;

import static io.skep.fuzz.Laws.requireEqual;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Query;
import io.skep.api.http.message.Headers;
import io.skep.api.json.JsonContentType;
import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameCodec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Parses the query of a request for logs, and its content type. */
public final class LogQueryTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    return Inputs.of(
        "stdout=1&since=1700000000.000000001&tail=10\napplication/json",
        "stderr=true&follow=0&since=5&tail=all\nApplication/JSON; charset=\"utf\\-8\";a=b;");
  }

  @Override
  public List<String> words() {
    return List.of("&", "=", ".", "-", "since=", "tail=", ";", "\"", "\\", ";a=b");
  }

  @Override
  public boolean accepts(byte[] input) {
    String[] parts = new String(input, ISO_8859_1).split("\n", 2);
    Headers headers = Headers.NONE.with("Content-Type", parts[parts.length - 1]);
    ApiRequest request =
        new ApiRequest(
            "id",
            Principal.parse("ann"),
            Instant.EPOCH,
            ApiVersion.MAXIMUM,
            true,
            "GET",
            "/",
            Map.of(),
            parts[0],
            Query.parse(parts[0]),
            headers,
            ByteString.emptyByteString());
    try {
      Frame order = new Frame.Logs("l1", new TaskId("t1"), LogQuery.of(request).options(), true);
      requireEqual(
          FrameCodec.decode(FrameCodec.encode(order)),
          Optional.of(order),
          "the node gets the same options");
      JsonContentType.require(request);
      return true;
    } catch (ApiException refused) {
      return false;
    }
  }
}
