package io.skep.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.audit.proof.ExportVerifier.KnownCheckpoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever is changed in an export is found, and the event is named if that is possible. */
@Tag("integration")
final class ExportVerifierTest {
  private static final SignerKey SIGNER = SignerKey.create("skep/abc");
  private static final int SIZE = 600;
  private static final List<Logged> EVENTS = events(SIZE, "");

  /** An event of a log that the test invents. */
  private record Logged(EventRecord event, byte[] payload) {
    Hash leaf() {
      return Hash.leaf(event.toBytes());
    }

    String line() {
      return text(ExportLines.event(event.toBytes(), payload));
    }
  }

  private static List<Logged> events(int size, String change) {
    return IntStream.rangeClosed(1, size).mapToObj(index -> event(index, change)).toList();
  }

  private static Logged event(int index, String change) {
    byte[] payload = ("what happened " + index + change).getBytes(StandardCharsets.UTF_8);
    return new Logged(
        new EventRecord(
            index,
            1,
            Instant.ofEpochMilli(index),
            "task|\"\u00e9\"",
            index,
            3,
            "x/1",
            EventRecord.digest(payload)),
        payload);
  }

  private static String text(byte[] line) {
    return new String(line, StandardCharsets.UTF_8);
  }

  private static Checkpoint checkpoint(List<Logged> events) {
    return new Checkpoint(
        "skep/abc", events.size(), Hash.root(events.stream().map(Logged::leaf).toList()));
  }

  /** Writes an export, as somebody does who has events but perhaps not the key. */
  private static List<String> lines(List<Logged> events, String checkpoint) {
    List<String> tiles = new ArrayList<>();
    List<String> body = new ArrayList<>();
    ByteArrayOutputStream blocks = new ByteArrayOutputStream();
    for (int start = 0; start < events.size(); start += TilePath.FULL_WIDTH) {
      List<Logged> block =
          events.subList(start, Math.min(events.size(), start + TilePath.FULL_WIDTH));
      ByteArrayOutputStream hashes = new ByteArrayOutputStream();
      block.forEach(each -> hashes.writeBytes(each.leaf().bytes()));
      String tile =
          text(
              ExportLines.tile(
                  0,
                  new TilePath(start / TilePath.FULL_WIDTH, block.size()),
                  hashes.toByteArray(),
                  ""));
      if (block.size() == TilePath.FULL_WIDTH) {
        blocks.writeBytes(Hash.root(Hash.split(hashes.toByteArray())).bytes());
        body.add(tile);
      } else {
        tiles.add(tile);
      }
      block.forEach(each -> body.add(each.line()));
    }
    if (blocks.size() > 0) {
      TilePath path = new TilePath(0, blocks.size() / Hash.BYTES);
      tiles.addFirst(text(ExportLines.tile(1, path, blocks.toByteArray(), "")));
    }
    tiles.addFirst(
        text(ExportLines.header(SIGNER.verifier(), checkpoint, ExportStart.FIRST_EVENT)));
    tiles.addAll(body);
    return tiles;
  }

  private static List<String> lines() {
    return lines(EVENTS, checkpoint(EVENTS).sign(SIGNER));
  }

  private static byte[] zip(List<String> lines) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(file)) {
      out.write(String.join("", lines).getBytes(StandardCharsets.UTF_8));
    }
    return file.toByteArray();
  }

  private static ExportVerifier.Verified verify(
      List<String> lines, @Nullable KnownCheckpoint earlier)
      throws IOException, VerificationException {
    return verify(zip(lines), earlier);
  }

  private static ExportVerifier.Verified verify(byte[] file, @Nullable KnownCheckpoint earlier)
      throws IOException, VerificationException {
    return ExportVerifier.verify(
        new ByteArrayInputStream(file),
        List.of(SIGNER.verifier()),
        earlier,
        (events, size) -> assertThat(events).isBetween(1L, size));
  }

  private static AbstractThrowableAssert<?, ? extends Throwable> found(List<String> lines) {
    return assertThatThrownBy(() -> verify(lines, null)).isInstanceOf(VerificationException.class);
  }

  /** Where the line of an event is. */
  private static int at(List<String> lines, int index) {
    return lines.indexOf(EVENTS.get(index - 1).line());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 255, 256, 257, 512, 600})
  void whatWasSignedIsVerified(int size) throws Exception {
    List<Logged> events = EVENTS.subList(0, size);
    List<String> lines = lines(events, checkpoint(events).sign(SIGNER));
    assertThat(verify(lines, null).checkpoint()).isEqualTo(checkpoint(events));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 128, 256, 257, 600})
  void aChangedEventIsNamed(int index) {
    List<String> lines = lines();
    lines.set(at(lines, index), event(index, "!").line());
    found(lines).hasMessage("event " + index + " was changed");
  }

  @Test
  void eventsWithoutContentAreCountedAndNeedARecord() throws IOException, VerificationException {
    List<String> lines = lines();
    for (Logged emptied : List.of(EVENTS.getFirst(), EVENTS.getLast())) {
      lines.replaceAll(
          line ->
              line.equals(emptied.line())
                  ? text(ExportLines.event(emptied.event().toBytes(), null))
                  : line);
    }
    ExportVerifier.Verified verified =
        ExportVerifier.verify(
            new ByteArrayInputStream(zip(lines)), List.of(), null, (events, size) -> {});
    assertThat(verified.emptiedEvents()).isEqualTo(2);
    assertThatThrownBy(verified.unsignedGaps()::requireRecorded)
        .hasMessage("event 600 was blanked: no record of the retention accounts for it");
  }

  @Test
  void anEventWithTheLeafOfAnotherPayloadIsNamed() {
    List<String> lines = lines();
    lines.set(at(lines, 300), new Logged(event(300, "").event(), new byte[] {1}).line());
    found(lines).hasMessage("event 300 was changed: its payload is another");
  }

  @Test
  void anyFlippedBitOfAnEventIsNamed() {
    List<String> lines = lines();
    int at = at(lines, 17);
    byte[] line = lines.get(at).getBytes(StandardCharsets.UTF_8);
    for (int place = 0; place < line.length - 1; place++) {
      byte[] changed = line.clone();
      changed[place] ^= 1;
      lines.set(at, new String(changed, StandardCharsets.UTF_8));
      found(lines).hasMessageStartingWith("event 17 was ");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 128, 256, 257, 599})
  void aRemovedEventIsNamed(int index) {
    List<String> lines = lines();
    lines.remove(at(lines, index));
    found(lines).hasMessage("event " + index + " was removed");
  }

  @Test
  void aCutEndIsNamed() {
    List<String> lines = lines();
    found(lines.subList(0, at(lines, 590))).hasMessage("events 590 to 600 were removed");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 128, 256, 257, 600})
  void anAddedEventIsNamed(int index) {
    List<String> lines = lines();
    lines.add(at(lines, index), event(index, "!").line());
    found(lines).hasMessage("an event was added before event " + index);
  }

  @Test
  void anEventAfterTheLastOfItsTileIsNamed() {
    List<String> lines = lines();
    lines.add(at(lines, 256) + 1, event(257, "!").line());
    found(lines).hasMessage("an event was added after event 256");
    List<String> longer = lines();
    longer.add(event(601, "").line());
    found(longer).hasMessage("something was added after event 600, the last one");
  }

  @Test
  void reorderedEventsAreNamed() {
    List<String> lines = lines();
    Collections.swap(lines, at(lines, 40), at(lines, 41));
    found(lines).hasMessage("events were reordered: event 41 is before event 40");
  }

  @Test
  void changedHashesAreNamed() {
    List<String> other = lines(events(SIZE, "!"), "");
    List<String> lines = lines();
    int tile = at(lines, 257) - 1;
    lines.set(tile, other.get(tile));
    found(lines).hasMessage("the hashes of events 257 to 512 were changed");
    List<String> upper = lines();
    upper.set(1, other.get(1));
    found(upper).hasMessage("the events are right, but the first tiles were changed");
  }

  /** Whoever rewrites the end can write matching hashes, but not sign them. */
  @Test
  void aRewrittenEndIsFoundAndLimitedByAnEarlierCheckpoint() {
    List<Logged> events = new ArrayList<>(EVENTS.subList(0, 400));
    events.addAll(events(SIZE, "!").subList(400, SIZE));
    List<String> lines = lines(events, checkpoint(EVENTS).sign(SIGNER));
    found(lines).hasMessageStartingWith("events 1 to 600 are not those that were signed");
    KnownCheckpoint earlier = new KnownCheckpoint("OLD", checkpoint(EVENTS.subList(0, 300)));
    assertThatThrownBy(() -> verify(lines, earlier))
        .hasMessageStartingWith("events 301 to 600 are not those that were signed");
  }

  @Test
  void aForgedSignatureIsFound() {
    List<Logged> events = events(SIZE, "!");
    SignerKey other = SignerKey.create("skep/abc");
    found(lines(events, checkpoint(events).sign(other)))
        .hasMessage("the checkpoint is not signed by " + SIGNER.verifier());
    String signed = checkpoint(EVENTS).sign(SIGNER);
    String forged =
        signed.replace(checkpoint(EVENTS).root().toString(), checkpoint(events).root().toString());
    found(lines(events, forged)).hasMessage("the signature is not one of " + SIGNER.verifier());
  }

  /** The swarm itself may sign another history, if its managers were changed. */
  @Test
  void aForkedHistoryIsFoundByAnEarlierCheckpoint() throws Exception {
    List<Logged> events = new ArrayList<>(events(SIZE, "!"));
    events.set(0, EVENTS.getFirst());
    List<String> forked = lines(events, checkpoint(events).sign(SIGNER));
    assertThat(verify(forked, null).checkpoint().size()).isEqualTo(SIZE);
    KnownCheckpoint earlier = new KnownCheckpoint("OLD", checkpoint(EVENTS.subList(0, 300)));
    assertThat(verify(lines(), earlier).checkpoint().size()).isEqualTo(SIZE);
    assertThatThrownBy(() -> verify(forked, earlier))
        .hasMessage("the history was forked: events 1 to 300 are not those of OLD");
    assertThat(
            ExportVerifier.firstDifference(
                new ByteArrayInputStream(zip(forked)), new ByteArrayInputStream(zip(lines()))))
        .hasValue(2);
    assertThatThrownBy(
            () -> verify(lines(), new KnownCheckpoint("OLD", checkpoint(events(SIZE + 1, "")))))
        .hasMessage("the log ends at event 600, but OLD has 601");
  }

  @Test
  void aDamagedFileIsFound() throws Exception {
    byte[] file = zip(lines());
    assertThatThrownBy(() -> verify(Arrays.copyOf(file, file.length / 2), null))
        .isInstanceOf(VerificationException.class)
        .hasMessageStartingWith("the file is damaged or cut off after event ");
    assertThatThrownBy(() -> verify("text".getBytes(StandardCharsets.UTF_8), null))
        .isInstanceOf(VerificationException.class)
        .hasMessageStartingWith("not an export of Skep");
    assertThatThrownBy(() -> verify(new byte[0], null))
        .hasMessage("not an export of Skep: the file is empty or too short");
  }
}
