package io.skep.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class ByteBatchesTest {
  private static final ActorTestKit ACTORS =
      ActorTestKit.create(ConfigFactory.parseString("pekko.actor.provider = local"));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void aPartDoesNotWaitForTheNext() {
    ByteString only = ByteString.fromString("line\n");

    assertThat(
            Source.single(only)
                .concat(Source.never())
                .via(ByteBatches.flow())
                .runWith(Sink.head(), ACTORS.system())
                .toCompletableFuture()
                .join())
        .isEqualTo(only);
  }

  @Test
  void partsAreJoinedInOrderWhileTheReceiverIsBusy() {
    List<String> lines = IntStream.range(0, 100).mapToObj(number -> number + "\n").toList();
    CompletableFuture<Void> allSent = new CompletableFuture<>();

    List<String> parts =
        Source.from(lines)
            .map(ByteString::fromString)
            .alsoTo(Sink.onComplete(done -> allSent.complete(null)))
            .via(ByteBatches.flow())
            .mapAsync(1, part -> allSent.thenApply(sent -> part.utf8String()))
            .toMat(Sink.seq(), (source, all) -> all)
            .withAttributes(Attributes.inputBuffer(1, 1))
            .run(ACTORS.system())
            .toCompletableFuture()
            .join();

    assertThat(String.join("", parts)).isEqualTo(String.join("", lines));
    assertThat(parts).hasSizeLessThanOrEqualTo(2);
  }
}
