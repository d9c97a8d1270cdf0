package io.skep.cli.migration;

import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.migration.HostRecord.Stage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** This host during a migration, and the steps that every host takes. */
record MovingHost(
    ApiClient engine,
    EngineMembership docker,
    SkepMembership skep,
    DockerContext context,
    MigrationFolder folder,
    Progress progress) {
  private static final Duration ATTACH_LIMIT = Duration.ofMinutes(2);

  SavedSwarmFile file(HostRecord host) {
    return new SavedSwarmFile(Path.of(host.file()), folder.key());
  }

  /** Fails if the host is on its way back. */
  static HostRecord forward(HostRecord host) {
    if (host.stage() == Stage.RETURNING) {
      throw new CommandFailed(
          "this host is on its way back to Docker Swarm; run 'skep migrate back' to its end first");
    }
    return host;
  }

  /** Fails now on what would fail later, while the services are down. */
  void check() throws IOException {
    skep.requireReady();
    SwarmDirectory directory = docker.directory();
    directory.dropLinks();
    directory.requireWhole();
    if (directory.node().isManager()) {
      ControlPort.at(directory.addresses().path("ListenAddr").asText()).requireFreeRaftPort();
    }
    directory.keep();
    directory.dropLinks();
  }

  /** Notes the networks of plain containers, and leaves Docker Swarm. */
  HostRecord leaveDockerSwarm(HostRecord before) throws IOException {
    HostRecord host = before;
    PlainContainers plain = new PlainContainers(engine);
    if (host.stage().isBefore(Stage.LEAVING)) {
      host = folder.write(host.with(plain.attachments()).at(Stage.LEAVING));
    }
    if (docker.isInSwarm()) {
      plain.detachStopped(host.attachments());
      EngineGossip gossip = new EngineGossip(engine, progress);
      if (!host.movesFirst()) {
        gossip.awaitTurn(host.membership().path("NodeAddr").asText());
      }
      docker.leave();
      progress.say("This host has left Docker Swarm");
      if (!gossip.isPortFree()) {
        progress.say(
            "warning: the engine keeps port %d until it restarts, so Skep gossips on another"
                .formatted(EngineGossip.PORT));
      }
    }
    return host;
  }

  /** Connects plain containers to the networks of the swarm with this API. */
  HostRecord attach(ApiClient api, HostRecord host) throws IOException {
    if (host.attachments().isEmpty()) {
      return host;
    }
    progress.require(ATTACH_LIMIT, () -> new PlainContainers(api).attach(host.attachments()));
    new PlainContainers(api)
        .revive(host.attachments())
        .forEach(line -> progress.say("warning: " + line));
    return folder.write(host.with(List.of()));
  }

  /** Ends the move of this host. */
  void settleIn(HostRecord host) throws IOException {
    new PlainContainers(skep.api()).attach(host.attachments());
    context.useSkep();
    attach(skep.api(), host);
    docker.directory().putAway();
    new HostPrograms(engine).remove();
  }
}
