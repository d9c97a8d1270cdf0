package io.skep.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.json.ByteLists;
import java.io.IOException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Large lists are streamed, and still show a client only what it may read. */
final class RedactionTest {
  private static final ActorTestKit KIT =
      ActorTestKit.create(ConfigFactory.parseString("pekko.actor.provider = local"));

  /** Looks like the end of an object and the start of another. */
  private static final String TRICKY = "\\\"},{\"n\":1}]\\".repeat(50_000);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static JsonNode filtered(Predicate<JsonNode> shown) throws IOException {
    ApiResponse all =
        ByteLists.array(
            IntStream.range(0, 10).boxed().toList(),
            n -> Json.line(Json.object().put("n", n).put("text", TRICKY)).toArray());
    Source<ByteString, ?> list = ((ApiResponse.Streamed) all.body()).bytes();
    return Json.tree(
        Redaction.only(shown, list)
            .runFold(ByteString.emptyByteString(), ByteString::concat, KIT.system())
            .toCompletableFuture()
            .join());
  }

  @Test
  void onlyTheAllowedObjectsAreLeftAndEachIsWhole() throws IOException {
    JsonNode list = filtered(each -> each.path("n").asInt() % 4 == 1);
    assertThat(list.findValuesAsText("n")).containsExactly("1", "5", "9");
    assertThat(list.findValuesAsText("text")).allMatch(TRICKY::equals);
    assertThat(filtered(each -> false).toString()).isEqualTo("[]");
  }
}
