package io.skep.agent.network.datapath;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.HostSysctls;
import io.skep.testbed.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A network namespace in place of a host or a container. */
public final class BareHost implements AutoCloseable {
  private final Process process;
  private final Path record;

  public BareHost() throws Exception {
    Path own = Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
    process = new ProcessBuilder("unshare", "--net", "cat").start();
    await().until(() -> !Files.readSymbolicLink(file()).equals(own));
    record = call(HostSysctls::savedValuesFile);
    Files.deleteIfExists(record); // An earlier namespace may have had the same number.
    run(
        """
        ip link set lo up
        echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad
        """);
  }

  public long pid() {
    return process.pid();
  }

  private Path file() {
    return Path.of("/proc/" + pid() + "/ns/net");
  }

  /** Returns the result of a thread whose sockets and programs belong to this namespace. */
  public <T> T call(Callable<T> work) throws Exception {
    FutureTask<T> task = new FutureTask<>(work);
    new NetworkNamespace(file()).thread("bare-host", task).start();
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  /** Returns what a script prints; it must have no errors. */
  public String run(String script) throws Exception {
    Shell.Output output = call(() -> Shell.run(script));
    assertThat(output.errors()).as(script).isEmpty();
    return output.text().strip();
  }

  /** The seconds for which the kernel will remember its one half-closed connection. */
  public int halfClosedFor() throws Exception {
    String entry =
        "conntrack -L -p tcp --state CLOSE_WAIT -f ipv4 2>/dev/null; conntrack -L -p tcp --state CLOSE_WAIT -f ipv6 2>/dev/null";
    await().until(() -> !run(entry).isEmpty());
    return Integer.parseInt(run(entry).split(" +")[2]);
  }

  /** Gives another namespace an {@code eth0} in a bridge of this one. */
  public void plug(String bridge, BareHost other, String address, String address6)
      throws Exception {
    run(
        "ip link add veth%d up master %s type veth peer name eth0 netns %d"
            .formatted(other.pid(), bridge, other.pid()));
    other.run(
        "ip addr add %s dev eth0; ip addr add %s dev eth0 nodad; ip link set eth0 up"
            .formatted(address, address6));
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(record);
    process.destroyForcibly();
  }
}
