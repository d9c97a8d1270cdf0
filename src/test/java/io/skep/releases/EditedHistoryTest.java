package io.skep.releases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.exceptionfactory.jagged.x25519.X25519KeyFactory;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.audit.proof.Checkpoint;
import io.skep.audit.proof.ExportLines;
import io.skep.audit.proof.ExportStart;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.SignerKey;
import io.skep.cli.audit.VerifyCommand;
import io.skep.cli.client.CommandFailed;
import io.skep.external.files.AgeKeys;
import io.skep.external.files.AgeStreams;
import io.skep.fuzz.Inputs;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * {@code skep verify} accepts the files of each release, and notices a change of any kind of line.
 * It once accepted an export in which events had been blanked.
 */
@Tag("exhaustive")
final class EditedHistoryTest {
  private static final String TODAY = "today";
  private static final Pattern MANIFEST = Pattern.compile("\"manifest\":\"([^\"]*)");

  @TempDir static Path folder;

  @BeforeAll
  static void writeAndUnpack() throws Exception {
    new ThinnedHistory(
            folder.resolve(TODAY),
            Files.createDirectory(folder.resolve("work")),
            System.getProperty("java.class.path"))
        .write(true);
    for (Kept release : Kept.all().filter(EditedHistoryTest::hasExports).toList()) {
      Kept.unpack(
          release.file("history.tar.gz"), Files.createDirectory(folder.resolve(release.commit())));
    }
  }

  private static boolean hasExports(Kept release) {
    return !release.commit().equals("72945a4e");
  }

  static Stream<String> writers() {
    return Stream.concat(
        Stream.of(TODAY), Kept.all().filter(EditedHistoryTest::hasExports).map(Kept::commit));
  }

  static Stream<String> archivers() {
    return writers().filter(writer -> Files.exists(folder.resolve(writer).resolve("archive")));
  }

  private static Ran verify(Object... arguments) {
    return LocalDaemon.run(
        new CommandLine(new VerifyCommand())
            .setExecutionExceptionHandler(
                (failure, command, _) -> {
                  if (!(failure instanceof CommandFailed)) {
                    throw new AssertionError(failure);
                  }
                  command.getErr().println(failure.getMessage());
                  return 1;
                }),
        Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
  }

  @ParameterizedTest
  @MethodSource("writers")
  void everyEditOfAnExportIsNoticed(String writer) throws IOException {
    Path file = folder.resolve(writer).resolve("whole.gz");
    JsonNode genuine = LocalDaemon.json(verify(file, "--json").orThrow());
    assertThat(genuine.path("emptied").asInt()).isGreaterThan(280);
    assertThat(genuine.path("unproven").asInt()).isEqualTo(writer.equals(TODAY) ? 0 : 2);
    String key = genuine.at("/keys/0").asText();
    Path edited = folder.resolve("edited.gz");
    assertThat(
            unnoticed(
                writer,
                lines(Files.readAllBytes(file)),
                lines -> {
                  Files.write(edited, zipped(lines));
                  return verify(edited, "--key", key);
                }))
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource("archivers")
  void everyEditOfAPieceAndOfTheExportAfterItIsNoticed(String writer) throws Exception {
    Path own = folder.resolve(writer);
    Path rest = own.resolve("rest.gz");
    String key = LocalDaemon.json(verify(rest, "--json").orThrow()).at("/keys/0").asText();
    Supplier<Ran> all =
        () ->
            verify(
                rest,
                "--archive",
                own.resolve("archive"),
                "--key-file",
                own.resolve("key"),
                "--key",
                key);
    assertThat(all.get().orThrow()).contains("pieces of the archive", "have no content any more");
    verify("--archive", own.resolve("archive"), "--key-file", own.resolve("key")).orThrow();
    Archive archive = archive(own);
    for (Piece piece : List.of(archive.chain().getFirst(), archive.chain().getLast())) {
      List<String> genuine = lines(archive.read(piece, InputStream::readAllBytes));
      assertThat(
              unnoticed(
                  writer,
                  genuine,
                  lines -> {
                    replace(own, piece, lines);
                    return all.get();
                  }))
          .isEmpty();
      replace(own, piece, genuine);
    }
    byte[] genuine = Files.readAllBytes(rest);
    assertThat(
            unnoticed(
                writer,
                lines(genuine),
                lines -> {
                  Files.write(rest, zipped(lines));
                  return all.get();
                }))
        .isEmpty();
    Files.write(rest, genuine);
    all.get().orThrow();
  }

  /** Whoever can write to the archive can also sign a piece with a key of their own. */
  @Test
  void aPieceThatAnotherKeyHasSignedIsNoticed() throws Exception {
    Path own = folder.resolve(TODAY);
    Archive archive = archive(own);
    Piece piece = archive.chain().getFirst();
    List<String> genuine = lines(archive.read(piece, InputStream::readAllBytes));
    Checkpoint checkpoint = Checkpoint.of(archive.read(piece, ExportVerifier::checkpoint));
    SignerKey forger = SignerKey.create(checkpoint.origin());
    List<String> forged = new ArrayList<>(genuine);
    forged.replaceAll(
        line -> line.contains("\"refusal|") ? blanked(line) : line.replaceAll(",\"gaps\":.*", "}"));
    forged.set(
        0,
        new String(
                ExportLines.header(
                    forger.verifier(), checkpoint.sign(forger), ExportStart.FIRST_EVENT),
                UTF_8)
            .strip());
    replace(own, piece, forged);
    Ran result = verify("--archive", own.resolve("archive"), "--key-file", own.resolve("key"));
    replace(own, piece, genuine);
    assertThat(result.exit()).isOne();
    assertThat(result.err()).contains(piece.name(), "the checkpoint is not signed by");
  }

  private static Archive archive(Path own) throws IOException {
    return Archive.open(own.resolve("archive"), AgeKeys.secretKeys(own.resolve("key")));
  }

  private static void replace(Path own, Piece piece, List<String> lines) throws Exception {
    byte[] secret = AgeKeys.secretKeys(own.resolve("key")).getFirst().getBytes(UTF_8);
    String recipient =
        new X25519KeyFactory().translateKey(new SecretKeySpec(secret, "X25519")).toString();
    try (OutputStream file = Files.newOutputStream(own.resolve("archive").resolve(piece.name()));
        OutputStream out = AgeStreams.encrypting(file, List.of(recipient))) {
      out.write(zipped(lines));
    }
  }

  private interface Trial {
    Ran verify(List<String> lines) throws Exception;
  }

  /** Edits the first line of each kind in each way, and returns the edits that passed. */
  private static List<String> unnoticed(String writer, List<String> genuine, Trial trial) {
    Map<String, Integer> kinds = new TreeMap<>();
    for (int at = 0; at < genuine.size(); at++) {
      kinds.putIfAbsent(kind(genuine.get(at)), at);
    }
    assertThat(kinds).hasSizeGreaterThan(4);
    Random random = new Random(1);
    List<String> passed = new ArrayList<>();
    kinds.forEach(
        (kind, at) ->
            edits(kind, genuine, at, random)
                .forEach(
                    (edit, lines) -> {
                      if (!lines.equals(genuine)
                          && (writer.equals(TODAY) || !isUnprovable(edit, kind))
                          && assertDoesNotThrow(() -> trial.verify(lines)).exit() != 1) {
                        passed.add(edit + " " + kind);
                      }
                    }));
    return passed;
  }

  /**
   * Earlier releases neither recorded nor signed these gaps; the archive has a kept event whole.
   */
  private static boolean isUnprovable(String edit, String kind) {
    return edit.equals("blank")
        && kind.matches("event command-refused.*|kept (service|task|network).*");
  }

  private static String kind(String line) {
    Matcher manifest = MANIFEST.matcher(line);
    String first = line.substring(2, line.indexOf('"', 2));
    return manifest.find()
        ? first + " " + manifest.group(1) + (line.endsWith("true}") ? " emptied" : "")
        : first
            + (first.equals("tile") ? line.charAt(9) : "")
            + (line.contains("\"gaps\"") ? " gaps" : "");
  }

  private static Map<String, List<String>> edits(
      String kind, List<String> genuine, int at, Random random) {
    String line = genuine.get(at);
    Map<String, Consumer<List<String>>> edits = new TreeMap<>();
    edits.put("blank", lines -> lines.set(at, blanked(line)));
    edits.put("drop", lines -> lines.remove(at));
    edits.put("swap", lines -> Collections.swap(lines, at, at == 0 ? 1 : at - 1));
    boolean isEvent = kind.matches("(event|kept) .*");
    if (!isEvent) {
      edits.put("repeat", lines -> lines.add(at, line));
      edits.put("extend", lines -> lines.set(at, line.replaceAll("}$", ",\"a\":1}")));
    }
    for (int count = isEvent ? 1 : 8; count > 0; count--) {
      int place = random.nextInt(line.length());
      String changed =
          line.substring(0, place) + (char) (line.charAt(place) ^ 1) + line.substring(place + 1);
      edits.put("change character " + place + " of", lines -> lines.set(at, changed));
    }
    Map<String, List<String>> all = new TreeMap<>();
    edits.forEach(
        (name, edit) -> edit.accept(all.computeIfAbsent(name, _ -> new ArrayList<>(genuine))));
    return all;
  }

  private static String blanked(String line) {
    return line.replaceAll(",\"payload\":\"[^\"]*\"}$", ",\"emptied\":true}")
        .replaceAll(",\"gaps\":.*", "}");
  }

  private static List<String> lines(byte[] export) throws IOException {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(export))) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }

  private static byte[] zipped(List<String> lines) throws IOException {
    return Inputs.gzip((String.join("\n", lines) + "\n").getBytes(UTF_8));
  }
}
