package io.skep.api.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.http.ApiResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Lists are the same bytes, whether they are streamed or not. */
final class JsonResponsesTest {
  private final ActorTestKit kit = ActorTestKit.create();

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void aLongListIsStreamed() {
    List<String> numbers = IntStream.range(0, 20_001).mapToObj(Integer::toString).toList();

    ApiResponse answer =
        JsonResponses.array(numbers, each -> each.getBytes(StandardCharsets.UTF_8));

    if (!(answer.body() instanceof ApiResponse.Streamed(var pieces))) {
      throw new AssertionError("not streamed");
    }
    ByteString all =
        pieces
            .runFold(ByteString.emptyByteString(), ByteString::concat, kit.system())
            .toCompletableFuture()
            .join();
    assertThat(all.utf8String()).isEqualTo("[" + String.join(",", numbers) + "]\n");
  }
}
