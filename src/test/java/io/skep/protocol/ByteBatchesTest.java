package io.skep.protocol;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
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
    var stream = ByteBatches.source().toMat(Sink.head(), Keep.both()).run(ACTORS.system());
    stream.first().add(ByteString.fromString("line\n"));
    assertThat(stream.second().toCompletableFuture().join().utf8String()).isEqualTo("line\n");
  }

  @Test
  void partsAreJoinedInOrderWhileTheReceiverIsBusy() {
    List<String> lines = IntStream.range(0, 1_000).mapToObj(number -> number + "\n").toList();
    CompletableFuture<Void> allSent = new CompletableFuture<>();
    var stream =
        ByteBatches.source()
            .mapAsync(1, part -> allSent.thenApply(sent -> part.utf8String()))
            .toMat(Sink.seq(), Keep.both())
            .run(ACTORS.system());
    lines.forEach(line -> stream.first().add(ByteString.fromString(line)));
    stream.first().complete();
    allSent.complete(null);

    List<String> parts = stream.second().toCompletableFuture().join();
    assertThat(String.join("", parts)).isEqualTo(String.join("", lines));
    assertThat(parts).hasSizeLessThanOrEqualTo(4);
  }

  @Test
  void aWriterWaitsForASlowReceiverButNotForOneThatHasLeft() throws InterruptedException {
    CompletableFuture<ByteString> leaves = new CompletableFuture<>();
    ByteBatches batches =
        ByteBatches.source().mapAsync(1, _ -> leaves).to(Sink.ignore()).run(ACTORS.system());
    AtomicInteger added = new AtomicInteger();
    Thread writer =
        Thread.ofVirtual()
            .start(
                () -> {
                  while (added.incrementAndGet() < 1_000) {
                    batches.add(ByteString.fromArrayUnsafe(new byte[64 << 10]));
                  }
                });
    await().until(() -> writer.getState() == Thread.State.WAITING && added.get() > 3);
    assertThat(added.get()).isLessThan(10);

    leaves.completeExceptionally(new IOException("the client has left"));
    writer.join();
    assertThat(added).hasValue(1_000);
  }
}
