package io.skep.agent.network;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells when somebody changes the kernel's network settings, so that they need not be read all the
 * time. The programs that listen need no processor time meanwhile. If the daemon is killed, they
 * end with the next change.
 */
final class KernelMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KernelMonitor.class);

  /** How long to wait before a program that has ended is started again. */
  private static final long RESTART_MILLIS = 3000;

  /** A program that prints changes, and the lines that count. */
  private enum Source {
    DEVICES(
        "ip monitor link address route neigh rule netconf",
        "\\b(vx\\w+|(ov|skep)\\d+|%s|fwmark|table \\d+|forwarding|rp_filter)\\b"
            .formatted(Tunnel.DEVICE)),
    RULES("nft monitor", "^# new generation");

    private final String command;
    private final Pattern counts;

    Source(String command, String counts) {
      this.command = command;
      this.counts = Pattern.compile(counts);
    }
  }

  private final Runnable changed;
  private final boolean sufficient;
  private final ConcurrentHashMap<Source, Process> running = new ConcurrentHashMap<>();
  private volatile boolean closed;

  private KernelMonitor(Runnable changed, boolean sufficient) {
    this.changed = changed;
    this.sufficient = sufficient;
  }

  /**
   * Begins to listen.
   *
   * @param changed is called after each change, also after those that this process makes
   */
  static KernelMonitor start(Runnable changed) throws InterruptedException {
    // Rules that the old iptables writes are not in nftables.
    boolean sufficient = new Shell().run("iptables --version").text().contains("nf_tables");
    KernelMonitor monitor = new KernelMonitor(changed, sufficient);
    for (Source source : Source.values()) {
      Thread.ofVirtual().name("kernel-" + source).start(() -> monitor.listen(source));
    }
    return monitor;
  }

  /** Whether no change can be missed at present. */
  boolean isListening() {
    return sufficient && running.size() == Source.values().length;
  }

  private void listen(Source source) {
    while (!closed) {
      try {
        Process process =
            new ProcessBuilder(source.command.split(" ")).redirectErrorStream(true).start();
        running.put(source, process);
        if (closed) {
          process.destroy();
          return;
        }
        changed.run(); // There may have been changes before.
        read(process, source);
        running.remove(source);
        process.destroy();
        Thread.sleep(RESTART_MILLIS);
      } catch (IOException e) {
        LOG.debug("cannot listen for changes of the kernel's settings", e);
        return;
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void read(Process process, Source source) {
    try (BufferedReader lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (source.counts.matcher(line).find()) {
          changed.run();
        }
      }
    } catch (IOException e) {
      LOG.debug("no more changes from {}", source, e); // It was closed, or will be started again.
    }
  }

  /** Stops to listen. */
  @Override
  public void close() {
    closed = true;
    running.values().forEach(Process::destroy);
  }
}
