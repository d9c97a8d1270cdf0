package io.skep.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The simulated workers of {@link ScaleBench}, in as many processes as they need. */
final class WorkerFleet implements AutoCloseable {
  /** A worker has a connection to each manager, and a process a limited number of descriptors. */
  private static final int IN_A_PROCESS = 5_000;

  private final List<WorkerProcess> processes = new ArrayList<>();
  private final Path dir;
  private final boolean channels;

  WorkerFleet(Path dir, boolean channels) {
    this.dir = dir;
    this.channels = channels;
  }

  void growTo(int count, ScaleManager leader) throws IOException {
    String token = leader.token("Worker");
    for (int at = 0; at * IN_A_PROCESS < count; at++) {
      if (at == processes.size()) {
        // A join that is repeated takes a further number.
        processes.add(new WorkerProcess(dir, 2 * at * IN_A_PROCESS, channels));
      }
      int share = Math.min(IN_A_PROCESS, count - at * IN_A_PROCESS);
      processes.get(at).ask("grow %d %s %s".formatted(share, token, leader.address()));
    }
  }

  /** Ends a tenth of the workers without a word to the managers. */
  void loseATenth() {
    processes.forEach(each -> each.ask("lose " + each.ask("size") / 10));
  }

  long running() {
    return all("running").sum();
  }

  long stopped() {
    return all("stopped").sum();
  }

  long entries() {
    return all("entries").sum();
  }

  long lostSessions() {
    return all("lost").sum();
  }

  /** The oldest term in which a worker has last registered. */
  long term() {
    return all("term").min().orElse(0);
  }

  private LongStream all(String request) {
    return processes.stream().mapToLong(each -> each.ask(request));
  }

  Stream<ProcessHandle> processes() {
    return processes.stream().map(WorkerProcess::process);
  }

  @Override
  public void close() {
    processes.forEach(WorkerProcess::close);
  }
}
