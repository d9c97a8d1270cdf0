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

/**
 * This host during a migration from Docker Swarm to Skep, with the steps that all hosts share. Its
 * {@link HostRecord} stores the progress, so that an interrupted command can resume.
 */
record MigratingHost(
    ApiClient engine,
    EngineMembership dockerSwarm,
    SkepMembership skep,
    DockerContext dockerContext,
    MigrationFiles files,
    Progress progress) {
  private static final Duration ATTACH_TIMEOUT = Duration.ofMinutes(2);

  SavedSwarmFile savedSwarmFile(HostRecord hostRecord) {
    return new SavedSwarmFile(Path.of(hostRecord.file()), files.keyFile());
  }

  /** Returns the steps. Fails if there are none: the host is then returning to Docker Swarm. */
  static <S> List<S> requireSteps(List<S> steps) {
    if (steps.isEmpty()) {
      throw new CommandFailed(
          "this host is on its way back to Docker Swarm; run 'skep migrate back' to its end first");
    }
    return steps;
  }

  /** Returns the local problems that block this host's migration, each with a remedy. */
  List<String> blockers() {
    String filter = UrlText.encode("{\"label\":[\"" + StandaloneContainers.TASK_ID_LABEL + "\"]}");
    return Stream.concat(
            SnapEngine.refusal(engine.get("/info").path("DockerRootDir").asText()).stream(),
            engine
                .get("/containers/json?filters=" + filter)
                .valueStream()
                .flatMap(this::restartProblems))
        .distinct()
        .toList();
  }

  /** Finds why a task could not restart: its image tag was moved, or a bind source is gone. */
  private Stream<String> restartProblems(JsonNode container) {
    String service = container.path("Labels").path("com.docker.swarm.service.name").asText();
    Stream<String> missingPaths =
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
        ? missingPaths
        : Stream.concat(
            missingPaths,
            Stream.of(
                "service %s runs an image that %s no longer names on this host; keep it with 'docker tag %s %2$s', or replace it with 'docker service update --force %1$s'"
                    .formatted(service, name, id)));
  }

  /** Checks in advance for anything that would otherwise fail while the services are down. */
  void checkCanMigrate() throws IOException {
    List<String> refusals = blockers();
    if (!refusals.isEmpty()) {
      throw new CommandFailed("this host cannot move as it is: " + String.join("; ", refusals));
    }
    skep.requireReady();
    SwarmDirectory directory = dockerSwarm.swarmDir();
    directory.deleteHardLinkBackup();
    directory.requireComplete();
    if (directory.node().isManager()) {
      ControlPort.parse(directory.addresses().path("ListenAddr").asText()).requireFreeRaftPort();
    }
    directory.backUp(); // a trial; the backup is a copy made of hard links
    directory.deleteHardLinkBackup();
  }

  /** Records the stage, and the networks of non-task containers, which leaving disconnects. */
  HostRecord recordLeaving(HostRecord hostRecord) throws IOException {
    return files.write(
        hostRecord
            .withAttachments(new StandaloneContainers(engine).attachments())
            .withStage(Stage.LEAVING));
  }

  void leaveDockerSwarm(HostRecord hostRecord) throws IOException {
    if (dockerSwarm.isInSwarm()) {
      new StandaloneContainers(engine).detachStopped(hostRecord.attachments());
      EngineGossip gossip = new EngineGossip(engine, progress);
      // If the last two engines left at once, one would hold its gossip port until a restart.
      if (!hostRecord.holdsPlan()) {
        gossip.awaitTurnToLeave(hostRecord.membership().path("NodeAddr").asText());
      }
      dockerSwarm.leave();
      progress.print("This host has left Docker Swarm");
      if (!gossip.isPortFree()) {
        progress.print(
            "warning: the engine keeps port %d until it restarts, so Skep gossips on another"
                .formatted(EngineGossip.PORT));
      }
    }
  }

  /** Reconnects non-task containers to their networks, through Skep's or the engine's API. */
  HostRecord reconnect(ApiClient api, HostRecord hostRecord) throws IOException {
    if (hostRecord.attachments().isEmpty()) {
      return hostRecord;
    }
    progress.awaitOrFail(
        ATTACH_TIMEOUT, () -> new StandaloneContainers(api).attach(hostRecord.attachments()));
    new StandaloneContainers(api)
        .restartFailed(hostRecord.attachments())
        .forEach(line -> progress.print("warning: " + line));
    return files.write(hostRecord.withAttachments(List.of()));
  }

  /** Completes the migration: reconnects containers, switches the Docker context, cleans up. */
  void complete(HostRecord hostRecord) throws IOException {
    new StandaloneContainers(skep.api()).attach(hostRecord.attachments());
    dockerContext.useSkep();
    reconnect(skep.api(), hostRecord);
    dockerSwarm.swarmDir().storeBackup();
    new HostProgramsImage(engine).remove(); // the image of the migration's temporary containers
  }
}
