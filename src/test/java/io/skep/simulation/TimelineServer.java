package io.skep.simulation;

import io.skep.api.GoldenSwarm;
import io.skep.api.audit.AuditRoutes;
import io.skep.api.audit.AuditSource;
import io.skep.api.http.Facade;
import io.skep.api.http.FakeEngine;
import io.skep.cli.audit.TimelineCommand;
import io.skep.testbed.LocalDaemon;
import io.skep.testdata.FinishedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Serves finished logs on a socket, so that {@code skep timeline} itself can be asked. */
final class TimelineServer implements AutoCloseable {
  private final AtomicReference<AuditSource> served = new AtomicReference<>();
  private final FakeEngine engine;
  private final Facade facade;

  TimelineServer(Path folder) throws IOException {
    AuditRoutes audit =
        new AuditRoutes(GoldenSwarm.founded(), () -> Optional.of(served.get()), Runnable::run);
    engine = FakeEngine.start(folder);
    facade = Facade.start(folder, engine.address(), (routes, local) -> audit.addTo(routes));
  }

  /** Returns the lines that the command prints for this log. */
  List<String> timeline(FinishedLog log, List<String> options) {
    served.set(new AuditSource(log.history(), log.view(), log::lastIndex));
    String[] arguments =
        Stream.concat(options.stream(), Stream.of("--host", facade.unix().toString()))
            .toArray(String[]::new);
    return LocalDaemon.run(new CommandLine(new TimelineCommand()), arguments)
        .orThrow()
        .lines()
        .toList();
  }

  @Override
  public void close() throws IOException {
    facade.close();
    engine.close();
  }
}
