package io.skep.backup;

import static io.skep.fuzz.Laws.requireEqual;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.exceptionfactory.jagged.bech32.Bech32;
import com.fasterxml.jackson.core.JsonParser;
import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.EmptiedPayload;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.PayloadCipher;
import io.skep.journal.TermOpened;
import io.skep.journal.copy.CopiedEvent;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a backup. An input is taken as the encrypted file if it begins like one, and otherwise as
 * what is inside, which no change to an encrypted file would reach.
 */
public final class BackupTarget implements FuzzTarget {
  /** The key of {@code backup.age}, which has the same content as {@link #content}. */
  static final String KEY =
      Bech32.getEncoder()
          .encode("AGE-SECRET-KEY-", Arrays.copyOf("fuzz".getBytes(UTF_8), 32))
          .toString();

  static byte[] content() throws IOException {
    NodeKeys.Shared keys = new NodeKeys.Shared(new byte[32], new byte[32], "AAAA", "raft");
    byte[] term = new TermOpened(1, "m1").toBytes();
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (Object value :
        List.of(
            new Backup.Header(1, 2, keys, null, null),
            new CopiedEvent(1, 1, 5, "skep|term", 1, "w", "", TermOpened.SERIALIZER_ID, "", term),
            new CopiedEvent(
                2, 1, 6, "task|a", 1, "w", "", 3, "x/1", EmptiedPayload.of(new byte[32])))) {
      content.writeBytes(Backup.CBOR.writeValueAsBytes(value));
    }
    return content.toByteArray();
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    return List.of(content(), content(), Inputs.resource("fuzz/backup.age"));
  }

  @Override
  public List<String> words() {
    // CBOR: null, an end, maps, a list, a tag, and bytes and a number of the greatest length.
    return List.of(
        "\u00f6",
        "\u00ff",
        "\u00bf",
        "\u00a0",
        "\u009f",
        "\u00c2",
        "@",
        "Z\u007f\u00ff\u00ff\u00ff",
        "\u001b\u007f\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff",
        "-> X25519 ",
        "\n--- ");
  }

  @Override
  public int rounds() {
    return 500;
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    return new String(input, ISO_8859_1).startsWith("age-")
        ? acceptsFile(input)
        : acceptsContent(input);
  }

  private static boolean acceptsFile(byte[] input) throws IOException {
    Path file = Files.write(Files.createTempFile("skep-fuzz", ".age"), input);
    try {
      Backup backup = new Backup(file, KEY);
      List<CopiedEvent> events = new ArrayList<>();
      backup.read(events::addAll);
      requireEqual(events.size(), 2, "a file that opens has all events");
      return true;
    } catch (StartupException refused) {
      return false;
    } finally {
      Files.delete(file);
    }
  }

  private static boolean acceptsContent(byte[] input) throws IOException {
    List<CopiedEvent> events = new ArrayList<>();
    try (JsonParser in = Backup.CBOR.createParser(new ByteArrayInputStream(input))) {
      BackupContent content = new BackupContent(Path.of("backup"), in);
      content.readEvents(events::addAll);
      requireEqual((long) events.size(), content.header().events(), "no event is missing");
      PayloadCipher cipher = new AesGcmCipher(content.header().keys().journal());
      for (int at = 0; at < events.size(); at++) {
        CopiedEvent event = events.get(at);
        requireEqual(event.index(), at + 1L, "the events are in order");
        // A restore does both.
        var _ = event.reencrypted(cipher, cipher);
        if (event.opensTerm()) {
          var _ = TermOpened.read(event.sealed());
        }
      }
      return true;
    } catch (StartupException | EventUnreadableException refused) {
      return false;
    }
  }
}
