package io.skep.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.skep.api.gate.ActiveSwarm;
import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.cli.Main;
import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.testbed.FreePorts;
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
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Whole daemons that share an archive, for tests. */
final class ArchivedSwarms implements AutoCloseable {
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

  /** Writes twice so many events, of services that come and go. */
  static void churn(LocalDaemon leader, int services) {
    ActiveSwarm swarm = leader.swarm();
    for (int made = 0; made < services; made++) {
      ServiceId id = new ServiceId(swarm.ids().next());
      require(
          swarm
              .commands()
              .service(
                  id, new ServiceCommand.CreateService(Specs.service("passing", 0)), meta(swarm)));
      require(swarm.commands().service(id, new ServiceCommand.RemoveService(), meta(swarm)));
    }
  }

  /** Gives a service further revisions, each with its number in a label. */
  static void revise(LocalDaemon leader, String name, int times) {
    ActiveSwarm swarm = leader.swarm();
    ServiceId id = swarm.view().current().serviceNamed(name).orElseThrow();
    for (int done = 0; done < times; done++) {
      Service now = swarm.view().current().service(id).orElseThrow().value();
      ServiceSpec next = now.spec().withLabel("revision", "" + (now.revision() + 1));
      require(
          swarm
              .commands()
              .service(id, new ServiceCommand.UpdateService(next, now.revision()), meta(swarm)));
    }
  }

  private static Meta meta(ActiveSwarm swarm) {
    return new Meta(
        Instant.now(), Principal.user("ann", 7), Cause.command(swarm.ids().next(), "a test"));
  }

  private static void require(CompletionStage<CommandResult> result) {
    assertThat(result.toCompletableFuture().join()).isInstanceOf(CommandResult.Done.class);
  }

  /** Waits until this manager's log has lost the events up to an index, and returns its start. */
  static long awaitArchived(LocalDaemon manager, long index) {
    return await()
        .atMost(LocalDaemon.SOON)
        .ignoreExceptions()
        .until(() -> manager.swarm().history().archived(), archived -> archived >= index);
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
    return Archive.at(archive, List.of()).chain();
  }

  /** Restores a swarm into a data directory. */
  Ran restore(String name, String... arguments) {
    Stream<String> usual =
        Stream.of(
            "restore",
            "--key-file",
            "" + key,
            "--to",
            "" + folder.resolve(name),
            "--advertise-addr",
            "127.0.0.1",
            "--listen-addr",
            "127.0.0.1:" + FreePorts.next());
    return LocalDaemon.run(
        DaemonMain.commandLine(),
        Stream.concat(usual, Stream.of(arguments)).toArray(String[]::new));
  }

  @Override
  public void close() {
    started.reversed().forEach(LocalDaemon::close);
  }
}
