package io.skep.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.audit.eventtree.LogRoot;
import io.skep.backup.JournalCopy;
import io.skep.backup.JournalCopy.Copied;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.PayloadKey;
import io.skep.journal.StoredEvent;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Raft journal that was built from the events of another one. */
@Tag("integration")
final class RaftCopyTest {
  private static final PayloadKey KEY = PayloadKey.of(new byte[PayloadKey.BYTES]);
  private static final PayloadKey OTHER = PayloadKey.of(filled((byte) 1));

  @TempDir Path folder;

  @Test
  void aCopyHasTheSameEventsAndGoesOnWhileTheFirstIsStillInUse() throws IOException {
    try (var first = open("first", KEY)) {
      first.writeAll("a", 1, 2_500);
    }
    try (var first = open("first", KEY)) {
      first.writeAll("b", 1, 20);
      long last = first.log().lastIndex();
      assertThat(copy(last, KEY).lastIndex()).isEqualTo(last);
      try (var second = open("second", KEY)) {
        assertThat(texts(second, last)).isEqualTo(texts(first, last));
        assertThat(second.log().get(last + 1).orElseThrow().term())
            .isGreaterThan(first.log().get(last).orElseThrow().term());
        second.write("a", 2_501, "goes on");
        assertThat(second.payloadsOf("a")).hasSize(2_501).endsWith("a-2500", "goes on");
      }
      first.write("a", 2_501, "undisturbed");
    }
    try (var second = open("second", KEY)) {
      assertThat(second.payloadsOf("a")).hasSize(2_501).endsWith("goes on");
    }
  }

  @Test
  void aCopyOfTheBeginningWithAnotherKeyHasNothingOfTheRest() throws IOException {
    try (var first = open("first", KEY)) {
      first.writeAll("a", 1, 50);
      copy(30, OTHER);
      try (var second = open("second", OTHER)) {
        assertThat(texts(second, 30)).isEqualTo(texts(first, 30));
        assertThat(second.payloadsOf("a")).hasSize(29);
      }
    }
  }

  @Test
  void whatTheRetentionHasRemovedStaysRemoved() throws IOException {
    try (var first = open("first", KEY)) {
      first.writeAll("a", 1, 5);
      first.writeAll("b", 1, 5);
      long last = first.log().lastIndex();
      first.empty("a", last);
      assertThat(copy(last, OTHER).root()).isEqualTo(LogRoot.of(first.log()));
      try (var second = open("second", OTHER)) {
        assertThat(texts(second, last)).isEqualTo(texts(first, last));
        assertThat(second.log().get(last - 5).orElseThrow().isEmptied()).isTrue();
        assertThat(second.payloadsOf("a")).isEmpty();
        assertThat(second.payloadsOf("b")).hasSize(5);
      }
    }
  }

  @Test
  void aChangedEventIsNamed() throws IOException {
    try (var first = open("first", KEY)) {
      first.writeAll("a", 1, 50);
    }
    try (var source = source();
        var target = new Forging(target())) {
      var copy =
          new JournalCopy(source.lastIndex(), cipher(KEY), cipher(KEY), (step, at, all) -> {});
      assertThatThrownBy(() -> copy.run(source, target))
          .isInstanceOf(CopyFailedException.class)
          .hasMessage("event 7 differs in the copy");
    }
  }

  private Copied copy(long until, PayloadKey key) throws IOException {
    try (var source = source();
        var target = target()) {
      var copy = new JournalCopy(until, cipher(KEY), cipher(key), (step, at, all) -> {});
      var copied = copy.run(source, target);
      target.complete();
      return copied;
    }
  }

  private EventSource source() throws IOException {
    return RaftEventSource.open(folder.resolve("first"), folder.resolve("work"));
  }

  private EventTarget target() throws IOException {
    return RaftEventTarget.create(folder.resolve("second"), "m1", "127.0.0.1:1");
  }

  private TestJournal open(String name, PayloadKey key) throws IOException {
    var limits = TestJournal.limits(100_000, 0); // several checkpoints
    return TestJournal.open(
        RaftJournalConfig.standalone(folder.resolve(name), "m1", limits).withKey(key));
  }

  private static List<String> texts(TestJournal journal, long last) {
    return journal.log().read(0, (int) last).stream().map(RaftCopyTest::text).toList();
  }

  private static String text(StoredEvent event) {
    return event + " " + event.term() + " " + event.writtenAt() + " " + event.payload();
  }

  private static AesGcmCipher cipher(PayloadKey key) {
    return new AesGcmCipher(key.bytes());
  }

  private static byte[] filled(byte with) {
    var bytes = new byte[PayloadKey.BYTES];
    Arrays.fill(bytes, with);
    return bytes;
  }

  /** Changes the term of event 7. */
  private record Forging(EventTarget target) implements EventTarget {
    @Override
    public long lastCopiedIndex() {
      return target.lastCopiedIndex();
    }

    @Override
    public void add(List<CopiedEvent> events) {
      var forged = new ArrayList<>(events);
      forged.replaceAll(event -> event.index() == 7 ? forged(event) : event);
      target.add(forged);
    }

    private static CopiedEvent forged(CopiedEvent event) {
      return new CopiedEvent(
          event.index(),
          event.term() + 1,
          event.writtenAt(),
          event.persistenceId(),
          event.sequenceNr(),
          event.writer(),
          event.adapterManifest(),
          event.serializerId(),
          event.manifest(),
          event.sealed());
    }

    @Override
    public EventSource asSource() {
      return target.asSource();
    }

    @Override
    public void complete() throws IOException {
      target.complete();
    }

    @Override
    public void close() {
      target.close();
    }
  }
}
