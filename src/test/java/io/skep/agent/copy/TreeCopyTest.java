package io.skep.agent.copy;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.copy.Wire.Step;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What any user can make. {@link PrivilegedCopyTest} has what needs root. */
class TreeCopyTest {
  private static final int PIECE = 64 * 1024;

  @TempDir Path folder;
  private Copy copy;

  @BeforeEach
  void begin() throws IOException {
    copy = new Copy(folder);
  }

  @AfterEach
  void end() throws IOException {
    copy.close();
  }

  @Test
  void everyKindOfFileArrives() throws IOException {
    copy.change(
        """
        mkdir -p a/b empty; echo one >a/b/file; : >nothing; mkfifo pipe; ln pipe a/pipe
        ln a/b/file hard; ln -s /etc/passwd out; ln -s $'\\xff/..' odd; ln -P odd a/odd
        echo x >$'\\xff\\xfe \\x01'; echo y >"$(printf 'n%.0s' {1..255})"
        chmod 6755 hard; chmod 1777 empty; chmod 2750 a; chmod 710 .
        touch -d '1969-07-20 20:17:40.123456789' nothing; touch -hd '2100-01-01 0:0:0.000000001' out
        """);
    try (var socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.bind(UnixDomainSocketAddress.of(copy.from.resolve("socket")));
    }
    Files.setAttribute(copy.from.resolve("a"), "user:color", new byte[] {0, -1});
    copy.last();
    assertThat(Files.getAttribute(copy.to.resolve("nothing"), "lastAccessTime"))
        .isEqualTo(Files.getAttribute(copy.from.resolve("nothing"), "lastAccessTime"));
    assertThat((byte[]) Files.getAttribute(copy.to.resolve("a"), "user:color"))
        .containsExactly(0, -1);
    copy.assertEqual();
  }

  @Test
  void aPathCanBeLongerThanTheKernelTakes() throws IOException {
    copy.change(
        "p=$(printf 'level/%.0s' {1..500}); for _ in 1 2 3; do mkdir -p $p; cd -P $p; done; echo deep >f");
    copy.last();
    assertThat(Listing.run(copy.to, "find . -type f -printf '%d ' -execdir cat {} +"))
        .isEqualTo("1501 deep\n");
    copy.change("rm -r level");
    copy.last();
    copy.assertEqual();
  }

  @Test
  void holesCostNothingAndNewOnesAreMade() throws IOException {
    copy.change(
        """
        truncate -s 1T huge; head -c 1M /dev/urandom >dense
        for at in 0 999 200000000; do echo data | dd of=huge bs=4k seek=$at conv=notrunc; done
        """);
    assertThat(copy.live().sent()).isLessThan((1 << 20) + 20_000);
    copy.change("fallocate -p -o 8k -l 500k dense; fallocate -p -o 0 -l 4k huge");
    assertThat(copy.last().sent()).isLessThan(PIECE);
    String look =
        "du -k huge dense; for at in 0 999 200000000; do dd if=huge bs=4k skip=$at count=1 | cksum; done";
    assertThat(Listing.run(copy.to, look)).isEqualTo(Listing.run(copy.from, look));
    copy.assertEqual();
  }

  @Test
  void onlyChangedPiecesTravelAndTheReceiverReadsNothing() throws IOException {
    copy.change(
        "head -c 4M /dev/urandom >table; mkdir d; for i in {1..200}; do echo $i >d/$i; done");
    copy.live();
    assertThat(copy.live().sent()).isLessThan(100);
    copy.change("echo row | dd of=table bs=8k seek=100 conv=notrunc");
    Ends.Traffic traffic = copy.last();
    assertThat(traffic.sent()).isBetween((long) PIECE, PIECE + 500L);
    assertThat(traffic.answered()).isLessThan(20);
    copy.assertEqual();
  }

  @Test
  void anUnchangedFileIsNotRead() throws IOException {
    copy.change("head -c 4M /dev/urandom >table");
    copy.live();
    long before = bytesReadByThisThread();
    copy.last();
    assertThat(bytesReadByThisThread() - before).isLessThan(1 << 20);
  }

  @Test
  void aFileThatWasChangedJustBeforeItWasReadIsReadAgain() throws IOException {
    copy.change("head -c 4M /dev/urandom >table");
    Instant written = Files.getLastModifiedTime(copy.from.resolve("table")).toInstant();
    copy.sender = new TreeSender(folder, InstantSource.fixed(written.plusMillis(20)));
    copy.live();
    long before = bytesReadByThisThread();
    copy.last();
    assertThat(bytesReadByThisThread() - before).isGreaterThan(4 << 20);
  }

  private static long bytesReadByThisThread() throws IOException {
    return Long.parseLong(
        Files.readAllLines(Path.of("/proc/thread-self/io")).getFirst().substring(7));
  }

  @Test
  void largeFilesDoNotTravelAgainAfterRenames() throws IOException {
    copy.change("mkdir m; for f in m/one two log dump; do head -c 2M /dev/urandom >$f; done");
    copy.live();
    copy.change("mv m a; mv two z; mv log log.1; echo new >log; cp dump new; mv new dump");
    assertThat(copy.last().sent()).isLessThan(2000);
    copy.assertEqual();
  }

  @Test
  void aChangeIsFoundThoughSizeAndTimeAreAsBefore() throws IOException {
    copy.change("echo old >f; touch -d 2020-01-01 f");
    copy.live();
    copy.change("echo new >f; touch -d 2020-01-01 f");
    copy.last();
    copy.assertEqual();
  }

  @Test
  void aWriteThroughAMappingIsFoundThoughItsPageWasDirty() throws IOException {
    copy.change("head -c 8k /dev/zero >mapped");
    copy.live();
    try (Arena arena = Arena.ofConfined();
        FileChannel file = FileChannel.open(copy.from.resolve("mapped"), READ, WRITE)) {
      MemorySegment page = file.map(FileChannel.MapMode.READ_WRITE, 0, 8192, arena);
      page.set(ValueLayout.JAVA_BYTE, 0, (byte) 1);
      copy.live();
      page.set(ValueLayout.JAVA_BYTE, 1, (byte) 2);
    }
    copy.last();
    copy.assertEqual();
  }

  @Test
  void afterABrokenPassOnlyTheRestTravels() throws IOException {
    copy.change("head -c 4M /dev/urandom >table; ln table zzz");
    assertThatThrownBy(() -> copy.pass(false, 3 << 20)).hasMessage("the link is broken");
    copy.restartReceiver();
    assertThat(copy.last().sent()).isLessThan((1 << 20) + 2 * PIECE);
    copy.assertEqual();
  }

  @ParameterizedTest
  @ValueSource(strings = {"rm d/f", ": >d/extra", "chmod 600 d/f", "echo more >>d/f"})
  void theLastPassFindsADamagedCopyAndTheNextMendsIt(String damage) throws IOException {
    copy.change("mkdir d; echo one >d/f");
    copy.live();
    Listing.run(copy.to, damage);
    assertThatThrownBy(copy::last)
        .hasMessage("/d: the copy of this directory has other entries than the original");
    copy.last();
    copy.assertEqual();
  }

  @Test
  void aLinkThatTakesTheNameOfADirectoryIsNotFollowed() throws IOException {
    Listing.run(folder, "mkdir outside; echo secret >outside/f");
    copy.change("echo a >a; mkdir b; echo mine >b/f; echo c >c");
    copy.progress = once("a", "rm -r b c; ln -s ../outside b; ln -s ../outside/f c");
    copy.live();
    assertThat(Listing.run(copy.to, "find . -type f")).isEqualTo("./a\n");
    copy.change("rm b c; mkdir b; echo again | tee b/f >c");
    copy.last();
    copy.assertEqual();
    assertThat(folder.resolve("outside/f")).hasContent("secret");
  }

  @Test
  void aChangeDuringTheLastPassIsAnError() {
    copy.change("echo a >a");
    copy.progress = once("a", "echo more >>a");
    assertThatThrownBy(copy::last)
        .hasMessageStartingWith("/a: it has changed during the last pass");
  }

  /** Changes the tree when the pass has read a file, which its size tells. */
  private LongConsumer once(String file, String script) {
    long size = copy.from.resolve(file).toFile().length();
    return bytes -> {
      if (bytes == size && !folder.resolve("done").toFile().exists()) {
        copy.change(script + "; : >../done");
      }
    };
  }

  @Test
  void aComparisonChangesNothing() throws IOException {
    copy.change("mkdir d; echo one >d/f; ln d/f g; ln -s f d/l; head -c 2M /dev/urandom >big");
    copy.last();
    copy.restartReceiver();
    Ends.End comparing = link -> copy.receiver.compare(link.in(), link.out());
    Ends.run(copy.sending(true), comparing);
    String before = Listing.of(copy.to);
    copy.change("echo two >g");
    assertThatThrownBy(() -> Ends.run(copy.sending(true), comparing))
        .hasMessage("/d/f: it has changed since the last pass");
    assertThat(Listing.of(copy.to)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", ".", "", "../from", "link/f", "a\0b"})
  void theReceiverRefusesANameThatIsAPath(String name) {
    assertThatThrownBy(() -> told(out -> Step.REMOVE.write(out, name)))
        .hasMessageContaining("which has no place in a copy");
    assertThat(copy.from).exists();
  }

  @Test
  void theReceiverNeitherEntersNorOpensALink() throws IOException {
    copy.change("echo mine >f; ln -s ../from up; ln -s ../from/f file");
    copy.last();
    for (Step step : new Step[] {Step.ENTER, Step.OPEN}) {
      assertThatThrownBy(
              () ->
                  told(
                      out -> {
                        step.write(out, step == Step.ENTER ? "up" : "file");
                        out.writeBoolean(false);
                      }))
          .hasMessageContaining("the copy has no such");
    }
  }

  @Test
  void dataThatDoNotMatchTheirHashAreRefused() {
    assertThatThrownBy(
            () ->
                told(
                    out -> {
                      Step.OPEN.write(out, "f");
                      out.writeBoolean(true);
                      Step.WRITE.write(out);
                      out.writeInt(1);
                      out.write(new byte[8 + 32 + 1]);
                    }))
        .hasMessage("/f: the data at offset 0 have arrived damaged");
  }

  private interface Message {
    void write(DataOutputStream out) throws IOException;
  }

  private void told(Message message) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(new byte[8 + 8 + 1]);
    message.write(new DataOutputStream(bytes));
    copy.receiver.receive(
        new ByteArrayInputStream(bytes.toByteArray()), OutputStream.nullOutputStream());
  }

  @Test
  void sizesAreThoseOfDu() throws IOException {
    copy.change("mkdir d; head -c 100k /dev/urandom >d/f; ln d/f g; truncate -s 1G hole");
    assertThat(Trees.measure(copy.from))
        .isEqualTo(
            new Trees.Size(Long.parseLong(Listing.run(copy.from, "du -sB1 | cut -f1").strip()), 4));
  }
}
