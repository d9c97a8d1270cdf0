package io.skep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.skep.audit.eventtree.EventTree;
import io.skep.audit.eventtree.LogRoot;
import io.skep.audit.proof.SignerKey;
import io.skep.journal.raft.TestJournal;
import io.skep.testbed.SavedAs;
import io.skep.testbed.Wait;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code skep export} and {@code skep verify}, with the file that a user gets from a real log. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
final class ExportAndVerifyTest {
  private static final SignerKey SIGNER = SignerKey.create("skep/abc");
  private static final int EVENTS = 300;

  private Path folder = Path.of("");
  private TestJournal journal;
  private EventTree tree;
  private HttpServer server;
  private Path export;
  private byte[] served = {};

  private record Said(int exit, String out, String err) {}

  private static Arguments change(String name, Consumer<List<String>> change, String expected) {
    return Arguments.argumentSet(name, change, expected);
  }

  @BeforeAll
  void exportLog(@TempDir Path temporary) throws Exception {
    folder = temporary;
    journal = TestJournal.open(folder.resolve("journal"));
    tree = EventTree.open(journal.log(), folder.resolve("tree"), SIGNER);
    write(journal, "a", EVENTS);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/skep/v1/export",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          try (var body = exchange.getResponseBody()) {
            body.write(served);
          }
        });
    server.start();
    served = bytes(tree);
    export = folder.resolve("export.gz");
    assertThat(export(export).exit()).isZero();
  }

  @AfterAll
  void close() {
    server.stop(0);
    tree.close();
    journal.close();
  }

  private static void write(TestJournal journal, String entity, int events) {
    for (int event = 1; event <= events; event++) {
      journal.writeText(entity, event, entity + "-" + event);
    }
  }

  private static byte[] bytes(EventTree tree) throws InterruptedException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    var export = tree.awaitSigned(Wait.TIMEOUT).export();
    for (var piece = export.next(); piece.isPresent(); piece = export.next()) {
      all.writeBytes(piece.get());
    }
    return all.toByteArray();
  }

  private Said export(Path file) {
    String host = "tcp://127.0.0.1:" + server.getAddress().getPort();
    return run("export", "--out", file.toString(), "--host", host);
  }

  private static Said run(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exit =
        Main.commandLine()
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(arguments);
    return new Said(exit, out.toString(), err.toString());
  }

  private static List<String> lines(Path file) throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(file))) {
      return new ArrayList<>(
          new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
    }
  }

  private static byte[] zip(List<String> lines) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(all)) {
      out.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }
    return all.toByteArray();
  }

  private static int at(List<String> lines, int index) {
    return Stream.iterate(0, line -> line + 1)
        .filter(line -> lines.get(line).contains("\"index\":" + index + ","))
        .findFirst()
        .orElseThrow();
  }

  private static String event(List<String> lines, int index) {
    return lines.get(at(lines, index));
  }

  private static void swapPayload(List<String> lines, int index, int other) {
    String end = event(lines, other).substring(event(lines, other).lastIndexOf(','));
    String line = event(lines, index);
    lines.set(at(lines, index), line.substring(0, line.lastIndexOf(',')) + end);
  }

  @Test
  void anExportIsVerifiedWithoutTheDaemon() {
    Said said = run("verify", export.toString(), "--key", tree.verifierKey().toString());
    assertThat(said.exit()).isZero();
    assertThat(said.err()).isEmpty();
    assertThat(said.out())
        .startsWith("301 events, the last of ")
        .endsWith("\nkey   " + tree.verifierKey() + "\n");
    assertThat(run("verify", "--json", export.toString()).out())
        .contains("\"events\" : 301", "\"root\" : \"" + LogRoot.of(journal.log()) + "\"");
  }

  /** What somebody does to the lines of a file, and what must be said about it. */
  static List<Arguments> changes() {
    return List.of(
        change("a payload", lines -> swapPayload(lines, 100, 101), "event 100 was changed"),
        change("removed", lines -> lines.remove(at(lines, 17)), "event 17 was removed"),
        change(
            "added",
            lines -> lines.add(at(lines, 17), event(lines, 3)),
            "an event was added before event 17"),
        change(
            "reordered",
            lines -> Collections.swap(lines, at(lines, 290), at(lines, 291)),
            "events were reordered: event 291 is before event 290"),
        change(
            "the end",
            lines -> lines.subList(at(lines, 280), lines.size()).clear(),
            "events 280 to 301 were removed"));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void whateverIsChangedInTheFileIsNamed(Consumer<List<String>> change, String expected)
      throws IOException {
    List<String> lines = lines(export);
    change.accept(lines);
    Path changed = Files.write(folder.resolve("changed.gz"), zip(lines));
    Said said = run("verify", changed.toString());
    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.out()).isEmpty();
    assertThat(said.err()).startsWith("skep: " + changed + ": " + expected).hasLineCount(1);
  }

  @Test
  void aFlippedBitOfTheFileIsFound() throws IOException {
    byte[] bytes = Files.readAllBytes(export);
    for (int at = 20; at < bytes.length; at += bytes.length / 50) {
      byte[] changed = bytes.clone();
      changed[at] ^= 4;
      Path file = Files.write(folder.resolve("flipped.gz"), changed);
      assertThat(run("verify", file.toString()).exit()).as("byte " + at).isEqualTo(1);
    }
  }

  /** The managers were changed too, so the other history has a signature of the right key. */
  @Test
  void aForkedHistoryIsFoundByAnEarlierExport() throws Exception {
    Path other = folder.resolve("other");
    Path forked = folder.resolve("forked.gz");
    try (TestJournal rewritten = TestJournal.open(other.resolve("journal"));
        EventTree itsTree = EventTree.open(rewritten.log(), other.resolve("tree"), SIGNER)) {
      write(rewritten, "b", EVENTS + 10);
      Files.write(forked, bytes(itsTree));
    }
    String key = tree.verifierKey().toString();
    assertThat(run("verify", forked.toString(), "--key", key).exit()).isZero();
    Said said = run("verify", forked.toString(), "--key", key, "--against", export.toString());
    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.err())
        .contains("the history was forked: events 1 to 301 are not those of " + export)
        .endsWith("; the first event that differs from " + export + " is 1\n");
  }

  @Test
  void whatIsWrongIsNotSavedAndTheOldFileStays() throws IOException {
    byte[] before = served;
    Path file = Files.writeString(folder.resolve("old.gz"), "old");
    List<String> lines = lines(export);
    lines.remove(at(lines, 5));
    served = zip(lines);
    try {
      assertThat(export(file))
          .isEqualTo(
              new Said(1, "", "skep: nothing was saved in " + file + ": event 5 was removed\n"));
      assertThat(file).hasContent("old");
    } finally {
      served = before;
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"UNIX", "NOTEPAD", "POWERSHELL"})
  void anUnpackedExportIsVerifiedAlike(SavedAs way) throws IOException {
    List<String> lines = lines(export);
    Path file = way.write(folder.resolve("unpacked"), String.join("\n", lines) + "\n\n");
    assertThat(run("verify", file.toString(), "--against", file.toString()))
        .isEqualTo(run("verify", export.toString()));
    lines.remove(at(lines, 5));
    way.write(file, String.join("\n", lines));
    assertThat(run("verify", file.toString()).err()).contains("event 5 was removed");
  }

  @Test
  void whatIsNoExportIsSaidInOneLine() throws IOException {
    Path text = Files.writeString(folder.resolve("text"), "text");
    assertThat(run("verify", text.toString()).err())
        .startsWith("skep: " + text + ": not an export of Skep")
        .hasLineCount(1);
    assertThat(run("verify", folder.resolve("none").toString()).err())
        .isEqualTo("skep: no such file: " + folder.resolve("none") + "\n");
    assertThat(run("verify", export.toString(), "--against", text.toString()).err())
        .startsWith("skep: " + text + ": not a signed note")
        .hasLineCount(1);
    assertThat(run("verify", export.toString(), "--key", "foo").err())
        .startsWith("skep: key: foo (expected: NAME+ID+KEY");
  }
}
