package io.skep.testbed;

import java.io.IOException;

/** Connects a free port on loopback to the same one of a host, like {@code ssh -L}. */
public final class PortForward implements AutoCloseable {
  private final int port = FreePorts.next();
  private final Process process;

  public PortForward(EngineHost host) throws IOException {
    this.process =
        new ProcessBuilder(
                "socat",
                "TCP-LISTEN:" + port + ",bind=127.0.0.1,fork,reuseaddr",
                "EXEC:nsenter -t " + host.init() + " -n socat - TCP\\:127.0.0.1\\:" + port)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
  }

  public int port() {
    return port;
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroy);
    process.destroy();
  }
}
