package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.migration.Stage;
import io.skep.model.SnapEngine;
import io.skep.model.UrlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** This host during a migration from Docker Swarm to Skep, with the steps that all hosts share. */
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

  /** Returns the steps. Fails if there are none: the host is then returning to Docker Swarm. */
  static <S> List<S> forward(List<S> steps) {
    if (steps.isEmpty()) {
      throw new CommandFailed(
          "this host is on its way back to Docker Swarm; run 'skep migrate back' to its end first");
    }
    return steps;
  }

  /** Returns the local problems that block this host's migration, each with a remedy. */
  List<String> refusals() {
    String filter = UrlText.encode("{\"label\":[\"" + PlainContainers.TASK + "\"]}");
    return Stream.concat(
            SnapEngine.refusal(engine.get("/info").path("DockerRootDir").asText()).stream(),
            engine
                .get("/containers/json?filters=" + filter)
                .valueStream()
                .flatMap(this::againstRestart))
        .distinct()
        .toList();
  }

  /** Finds why a task could not restart: its image tag was moved, or a bind source is gone. */
  private Stream<String> againstRestart(JsonNode container) {
    String service = container.path("Labels").path("com.docker.swarm.service.name").asText();
    Stream<String> paths =
        container
            .path("Mounts")
            .valueStream()
            .filter(mount -> mount.path("Type").asText().equals("bind"))
            .map(mount -> mount.path("Source").asText())
            .filter(path -> path.matches("\\p{ASCII}+") && Files.notExists(Path.of(path)))
            .map(
                path ->
                    "service %s mounts %s, which this host no longer has; create it again"
                        .formatted(service, path));
    // The container list shows the image ID if the tag no longer points to that image.
    String id = container.path("ImageID").asText();
    String name =
        container.path("Image").asText().equals(id)
            ? engine
                .get("/containers/" + container.path("Id").asText() + "/json")
                .at("/Config/Image")
                .asText()
            : "";
    return name.isEmpty() || name.contains("@") || id.contains(name)
        ? paths
        : Stream.concat(
            paths,
            Stream.of(
                "service %s runs an image that %s no longer names on this host; keep it with 'docker tag %s %2$s', or replace it with 'docker service update --force %1$s'"
                    .formatted(service, name, id)));
  }

  /** Checks in advance for anything that would otherwise fail while the services are down. */
  void check() throws IOException {
    List<String> refusals = refusals();
    if (!refusals.isEmpty()) {
      throw new CommandFailed("this host cannot move as it is: " + String.join("; ", refusals));
    }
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

  /** Records the stage, and the networks of non-task containers, which leaving disconnects. */
  HostRecord recordLeaving(HostRecord host) throws IOException {
    return folder.write(host.with(new PlainContainers(engine).attachments()).at(Stage.LEAVING));
  }

  void leaveDockerSwarm(HostRecord host) throws IOException {
    if (docker.isInSwarm()) {
      new PlainContainers(engine).detachStopped(host.attachments());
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
  }

  /** Reconnects non-task containers to their networks, through Skep's or the engine's API. */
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

  /** Completes this host's migration: reconnects containers, switches context, cleans up. */
  void settleIn(HostRecord host) throws IOException {
    new PlainContainers(skep.api()).attach(host.attachments());
    context.useSkep();
    attach(skep.api(), host);
    docker.directory().putAway();
    new HostPrograms(engine).remove();
  }
}
