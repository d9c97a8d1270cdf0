package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.skep.api.gate.ActiveSwarm;
import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.cli.Main;
import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.leader.LeaderCommands;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import io.skep.testdata.Specs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Whole daemons that share an archive, for tests. */
final class ArchivedSwarms implements AutoCloseable {
  private static final int AT_ONCE = 20;

  final Path archive;
  final Path key;

  private final Path folder;
  private final List<LocalDaemon> started = new ArrayList<>();

  ArchivedSwarms(Path folder) throws IOException, GeneralSecurityException {
    this.folder = folder;
    this.archive = Files.createDirectory(folder.resolve("archive"));
    KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
    this.key = Files.writeString(folder.resolve("key"), pair.getPrivate() + "\n");
    Files.writeString(folder.resolve("recipients"), pair.getPublic() + "\n");
  }

  /** Starts a daemon that archives all it can, unless the settings say otherwise. */
  LocalDaemon start(String name, String... settings) throws IOException {
    String usual =
        "skep.retention { archive = \"%s\", archive-recipients = \"%s/recipients\", size = 1 KiB }"
            .formatted(archive, folder);
    started.add(new LocalDaemon(folder.resolve(name), usual + "\n" + String.join("\n", settings)));
    return started.getLast();
  }

  /** Waits for a leader. Any pause of a busy machine can cause an election. */
  LocalDaemon leader() {
    return await("a leader")
        .until(
            () -> started.stream().filter(ArchivedSwarms::leads).findFirst(), Optional::isPresent)
        .orElseThrow();
  }

  private static boolean leads(LocalDaemon daemon) {
    try {
      return ((LeaderCommands) daemon.swarm().commands()).acceptsCommands();
    } catch (NoSuchElementException stopped) {
      return false;
    }
  }

  /** Writes twice so many events, of services that come and go. */
  void churn(int services) {
    for (int left = services; left > 0; left -= AT_ONCE) {
      List<ServiceId> ids =
          Stream.generate(leader().swarm().ids()::next)
              .limit(Math.min(left, AT_ONCE))
              .map(ServiceId::new)
              .toList();
      send(ids, id -> new ServiceCommand.CreateService(Specs.service("passing-" + id.value(), 0)));
      send(ids, _ -> new ServiceCommand.RemoveService());
    }
  }

  /** Gives a service further revisions, each with its number in a label. */
  void revise(String name, int times) {
    for (int done = 0; done < times; done++) {
      SwarmView view = leader().swarm().view().current();
      ServiceId id = view.serviceNamed(name).orElseThrow();
      Service now = view.service(id).orElseThrow().value();
      ServiceSpec next = now.spec().withLabel("revision", "" + (now.revision() + 1));
      send(List.of(id), _ -> new ServiceCommand.UpdateService(next, now.revision()));
    }
  }

  /** Repeats what an election has interrupted; that is refused if it had taken effect. */
  private void send(List<ServiceId> ids, Function<ServiceId, ServiceCommand> command) {
    List<CommandResult> results = attempt(ids, command);
    if (isAnswered(results)) {
      assertThat(results).hasOnlyElementsOfType(CommandResult.Done.class);
    } else {
      await().until(() -> attempt(ids, command), ArchivedSwarms::isAnswered);
    }
  }

  private static boolean isAnswered(List<CommandResult> results) {
    return results.stream().noneMatch(CommandResult.Unavailable.class::isInstance);
  }

  private List<CommandResult> attempt(
      List<ServiceId> ids, Function<ServiceId, ServiceCommand> command) {
    ActiveSwarm swarm = leader().swarm();
    List<CompletionStage<CommandResult>> sent =
        ids.stream()
            .map(id -> swarm.commands().service(id, command.apply(id), meta(swarm)))
            .toList();
    return sent.stream().map(result -> result.toCompletableFuture().join()).toList();
  }

  private static Meta meta(ActiveSwarm swarm) {
    return new Meta(
        Instant.now(), Principal.user("ann", 7), Cause.command(swarm.ids().next(), "a test"));
  }

  /** Waits until this manager's log has lost the events up to an index, and returns its start. */
  static long awaitArchived(LocalDaemon manager, long index) {
    return await()
        .ignoreExceptions()
        .until(() -> manager.swarm().history().lastArchivedIndex(), archived -> archived >= index);
  }

  /** Writes on meanwhile, as a store that is flushed often knows its size only to a megabyte. */
  long churnUntilArchived(LocalDaemon manager, long index) {
    Callable<Long> step =
        () -> {
          churn(AT_ONCE);
          return manager.swarm().history().lastArchivedIndex();
        };
    return await().until(step, archived -> archived >= index);
  }

  /** Runs a command on the archive, without a daemon. */
  Ran offline(String command, String... arguments) {
    return LocalDaemon.run(
        Main.commandLine(),
        Stream.concat(
                Stream.of(command, "--archive", "" + archive, "--key-file", "" + key),
                Stream.of(arguments))
            .toArray(String[]::new));
  }

  List<Piece> pieces() throws IOException {
    return Archive.open(archive, List.of()).chain();
  }

  /** Restores a swarm into a data directory. */
  Ran restore(String name, String... arguments) {
    return LocalDaemon.restore(key, folder.resolve(name), arguments);
  }

  @Override
  public void close() {
    started.reversed().forEach(LocalDaemon::close);
  }
}
