package io.skep.agent.network;

import io.skep.testbed.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;

/** An empty network namespace, which stands for a host or a container. */
record BareNamespace(Process holder) implements AutoCloseable {
  static BareNamespace start() throws IOException {
    Path own = Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
    BareNamespace made =
        new BareNamespace(new ProcessBuilder("unshare", "--net", "sleep", "1000").start());
    Awaitility.await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> !Files.readSymbolicLink(made.file()).equals(own));
    return made;
  }

  long pid() {
    return holder.pid();
  }

  private Path file() {
    return Path.of("/proc/" + pid() + "/ns/net");
  }

  /** Does work on a thread inside. */
  <T> T call(Callable<T> work) throws Exception {
    FutureTask<T> task = new FutureTask<>(work);
    new NetworkNamespace(file()).thread("inside", task).start();
    return task.get();
  }

  Shell.Output run(String script) throws InterruptedException {
    return new Shell().run("nsenter --net=" + file() + " sh <<'SCRIPT'\n" + script + "\nSCRIPT\n");
  }

  @Override
  public void close() {
    holder.destroyForcibly();
  }
}
