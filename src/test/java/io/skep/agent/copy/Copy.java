package io.skep.agent.copy;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongConsumer;

/** A tree and its copy. The sender's clock is ahead, so that it trusts the newest stamps too. */
final class Copy implements AutoCloseable {
  final Path from;
  final Path to;
  IdMapping owners = IdMapping.IDENTITY;
  LongConsumer progress = _ -> {};
  TreeSender sender;
  TreeReceiver receiver;
  private final Path folder;
  private final Path pool;

  Copy(Path folder) throws IOException {
    this(folder, folder);
  }

  Copy(Path folder, Path receiversDisk) throws IOException {
    this.folder = folder;
    this.from = Files.createDirectory(folder.resolve("from"));
    this.to = receiversDisk.resolve("to");
    this.pool = receiversDisk.resolve("pool");
    this.sender =
        new TreeSender(folder, InstantSource.offset(InstantSource.system(), Duration.ofHours(1)));
    this.receiver = new TreeReceiver(to, pool, folder);
  }

  void change(String script) {
    Listing.run(from, script);
  }

  void restartReceiver() {
    receiver = new TreeReceiver(to, pool, folder);
  }

  Ends.Traffic live() throws IOException {
    return pass(false, Long.MAX_VALUE);
  }

  Ends.Traffic last() throws IOException {
    return pass(true, Long.MAX_VALUE);
  }

  Ends.Traffic pass(boolean last, long breaksAfter) throws IOException {
    awaitNextTick();
    return Ends.run(sending(last), link -> receiver.receive(link.in(), link.out()), breaksAfter);
  }

  Ends.End sending(boolean last) {
    return link ->
        sender.send(new TreeSender.Pass(from, last, owners, progress), link.in(), link.out());
  }

  /** Lets every later change get another stamp than those so far. */
  private void awaitNextTick() throws IOException {
    Path probe = Files.writeString(folder.resolve("tick"), "x");
    var before = Files.getLastModifiedTime(probe);
    await()
        .until(
            () -> Files.getLastModifiedTime(Files.writeString(probe, "x")).compareTo(before) > 0);
  }

  /** Ends the copy; a further pass finds the pool gone. */
  void finish() throws IOException {
    Trees.delete(pool);
  }

  void assertEqual() throws IOException {
    finish();
    assertThat(Listing.of(to)).isEqualTo(Listing.of(from));
  }

  @Override
  public void close() throws IOException {
    sender.close();
    Trees.delete(from);
    Trees.delete(to);
  }
}
