package io.skep.audit.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchIOException;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.skep.audit.eventtree.EventTree;
import io.skep.audit.eventtree.Export;
import io.skep.audit.eventtree.SignedTree;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.SignerKey;
import io.skep.journal.raft.TestJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A piece that one leader has written stays whole, whatever a former one does afterwards. */
@Tag("integration")
final class ArchiveWriterTest {
  private static final ExportVerifier.Progress SILENT = (_, _) -> {};

  @TempDir Path folder;
  @TempDir Path directory;
  private TestJournal journal;
  private EventTree events;
  private SignedTree tree;
  private Piece piece;
  private KeyPair keys;
  private ArchiveWriter writer;
  private final AtomicBoolean overtaken = new AtomicBoolean();

  @BeforeEach
  void prepare() throws Exception {
    journal = TestJournal.open(folder.resolve("journal"));
    for (int number = 1; number <= 10; number++) {
      journal.writeText("a", number, "a-" + number);
    }
    events = EventTree.open(journal.log(), folder.resolve("tree"), SignerKey.create("skep/abc"));
    tree = events.awaitSigned(Duration.ofMinutes(1));
    piece =
        Piece.of(
            1,
            journal.log().lastIndex(),
            journal.log().get(journal.log().lastIndex()).orElseThrow().writtenAt(),
            tree.root());
    keys = new X25519KeyPairGenerator().generateKeyPair();
    writer =
        new ArchiveWriter(
            directory, Files.writeString(folder.resolve("recipients"), "" + keys.getPublic()));
  }

  @AfterEach
  void close() {
    events.close();
    journal.close();
  }

  private void write(Supplier<Optional<byte[]>> export, ExportVerifier.Progress progress)
      throws IOException {
    writer.write(piece, export, tree.root(), progress);
  }

  private void letTheNextLeaderWrite() {
    if (!overtaken.getAndSet(true)) {
      assertThat(catchIOException(() -> write(tree.export()::next, SILENT))).isNull();
    }
  }

  private void thereIsOnlyTheWholePiece() throws IOException {
    Archive archive = Archive.open(directory, List.of(keys.getPrivate().toString()));
    assertThat(directory.toFile().list()).containsExactly(piece.name());
    assertThat(new ArchiveVerifier(archive, null, SILENT).verify(List.of()).problems()).isEmpty();
  }

  @Test
  void aLeaderIsPausedWhileItWrites() throws IOException {
    Export export = tree.export();
    Supplier<Optional<byte[]>> paused =
        () -> {
          letTheNextLeaderWrite();
          return export.next();
        };

    assertThatIOException().isThrownBy(() -> write(paused, SILENT));

    thereIsOnlyTheWholePiece();
  }

  @Test
  void aLeaderIsPausedWhileItReadsBackAndIsInterruptedThen() throws IOException {
    ExportVerifier.Progress paused =
        (_, _) -> {
          letTheNextLeaderWrite();
          Thread.currentThread().interrupt();
        };

    assertThatIOException().isThrownBy(() -> write(tree.export()::next, paused));

    assertThat(Thread.interrupted()).isTrue();
    thereIsOnlyTheWholePiece();
  }

  @Test
  void aCopyThatIsNotReadBackReplacesNothing() throws IOException {
    letTheNextLeaderWrite();

    assertThatIOException()
        .isThrownBy(() -> write(Optional::empty, SILENT))
        .withMessageStartingWith("the copy was not read back as it was written");

    thereIsOnlyTheWholePiece();
  }
}
