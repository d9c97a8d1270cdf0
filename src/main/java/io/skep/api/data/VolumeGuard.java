package io.skep.api.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.data.ExpectedVolumeStore;
import io.skep.agent.data.VolumeGate;
import io.skep.agent.engine.ContainerConfigs;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.TaskLabels;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.proxy.BackingNetworkJson;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.RelayedRequests;
import io.skep.model.UrlText;
import io.skep.model.data.CopyState;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.SparedVolumes;
import io.skep.model.data.VolumeRecord;
import io.skep.model.data.VolumeWriter;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.orchestrator.data.DataRisks;
import io.skep.state.ExpectedVolumes;
import io.skep.state.LocalData;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Protects the local volumes of services from Docker requests on this host's socket. Refuses to
 * create or start a container that would be a second writer of a volume, or get an empty one in
 * place of a service's data, and keeps needed volumes from being removed.
 *
 * <p>A service's "Compose twin" is a container that Docker Compose runs for that same service.
 * "Expected" volumes are those that the leader lists for this node, and {@link LocalData} has the
 * swarm's records of all local volumes. A "move" between nodes "claims" its volumes. The {@code
 * mounts} maps tell for each volume name whether it is mounted writable.
 */
public record VolumeGuard(
    EngineProxy engineProxy, Supplier<ExpectedVolumeStore> volumeStore, SwarmLifecycle lifecycle) {
  private static final Executor THREADS = Thread.ofVirtual().name("volume-gate")::start;
  private static final Pattern VOLUME_DIRECTORY = Pattern.compile(".*/volumes/([^/]+)/_data(/.*)?");

  private interface BlockingStep<T> {
    T run(ExpectedVolumeStore store) throws IOException;
  }

  private <T> CompletionStage<T> blocking(BlockingStep<T> step) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return step.run(volumeStore.get());
          } catch (IOException | EngineException e) {
            throw new ApiException(500, "cannot check the volumes of services: " + e.getMessage());
          }
        },
        THREADS);
  }

  /** Returns the volumes that a prune must skip; {@code alsoNamed} is the prune's {@code --all}. */
  public CompletionStage<SparedVolumes> pruneExclusions(boolean alsoNamed) {
    return blocking(store -> new SparedVolumes(store.expected(), alsoNamed));
  }

  /** Wraps {@code DELETE /volumes/{name}}, to protect a volume that a move is about to change. */
  public Handler guardRemove(Handler removal) {
    return request ->
        blocking(
                store ->
                    store.expected().stream()
                        .anyMatch(it -> it.claimed() && it.name().equals(request.variable("name"))))
            .thenCompose(
                claimed -> {
                  if (claimed) {
                    throw new ApiException(
                        409,
                        "remove %s: volume is in use - a move has claimed it; see skep data ls"
                            .formatted(request.variable("name")));
                  }
                  return removal.handle(request);
                });
  }

  /**
   * Wraps the handler of {@code POST /containers/create}. Only a Compose twin is refused here as a
   * second writer, because scripts copy files through containers that they never start.
   */
  public Handler guardCreate(Handler creation) {
    return request -> {
      JsonNode body = request.body().isEmpty() ? Json.object() : request.json();
      Map<String, Boolean> mounts = new TreeMap<>();
      for (JsonNode bind : body.at("/HostConfig/Binds")) {
        String[] parts = bind.asText().split(":", 3);
        mounts.merge(
            parts[0], parts.length < 3 || !parts[2].matches("(.*,)?ro(,.*)?"), Boolean::logicalOr);
      }
      body.at("/HostConfig/Mounts")
          .forEach(
              it ->
                  mounts.merge(
                      it.path("Source").asText(),
                      !it.path("ReadOnly").asBoolean(),
                      Boolean::logicalOr));
      mounts.keySet().removeIf(name -> !LocalVolumes.isVolumeName(name));
      VolumeWriter container = standaloneWriter(request.query().text("name"), body);
      rejectComposeTwin(container);
      List<String> warnings = new CopyOnWriteArrayList<>();
      return mounts.isEmpty() && container.composeService().isEmpty()
          ? creation.handle(request)
          : blocking(
                  store -> {
                    List<ExpectedVolume> expected = store.expected();
                    for (String name : mounts.keySet()) {
                      checkDataElsewhere(store, container, name, mounts).ifPresent(warnings::add);
                    }
                    addVolumesOfTwin(container, expected, mounts);
                    expected.stream()
                        .filter(
                            it ->
                                mounts.containsKey(it.name())
                                    && it.state().isLost()
                                    && !it.services().isEmpty())
                        .forEach(
                            it ->
                                warnings.add(
                                    "volume %s has lost its data, and its service takes whatever is written to it now"
                                        .formatted(it.name())));
                    VolumeGate.Request check = new VolumeGate.Request(container, mounts, expected);
                    Optional<? extends VolumeGate.Obstacle> obstacle =
                        store.volumeGate().beforeCreate(check);
                    return obstacle.isPresent()
                        ? obstacle
                        : store
                            .volumeGate()
                            .findSecondWriter(check)
                            .filter(it -> container.isComposeVersionOf(it.other().serviceName()));
                  })
              .thenCompose(obstacle -> proceedUnlessBlocked(obstacle, creation, request))
              .thenApply(created -> withWarnings(created, warnings));
    };
  }

  /** Treats a Compose twin as a writer of all its service's volumes, whichever it mounts. */
  private static void addVolumesOfTwin(
      VolumeWriter container, List<ExpectedVolume> expected, Map<String, Boolean> mounts) {
    expected.stream()
        .filter(
            it ->
                it.services().stream()
                    .anyMatch(service -> container.isComposeVersionOf(service.name())))
        .forEach(it -> mounts.putIfAbsent(it.name(), true));
  }

  /** Adds the warnings to a create response; the Docker client prints them. */
  private static ApiResponse withWarnings(ApiResponse created, List<String> warnings) {
    if (warnings.isEmpty()
        || created.status() != 201
        || !(BackingNetworkJson.parseBody(created) instanceof ObjectNode body)) { // parses any JSON
      return created;
    }
    warnings.forEach(body.withArray("/Warnings", JsonNode.OverwriteMode.NULLS, true)::add);
    return ApiResponse.json(201, body);
  }

  private Optional<LocalData> localData() {
    return lifecycle.activeSwarm().map(swarm -> new LocalData(swarm.view().current()));
  }

  /** Refuses the Compose twin of a running service with data, because clients would reach both. */
  private void rejectComposeTwin(VolumeWriter container) {
    localData()
        .filter(_ -> !container.allowsSharing())
        .flatMap(data -> container.composeService().flatMap(data.users()::nonEmptyVolumeInUse))
        .ifPresent(
            record -> {
              throw refusal(
                  "service %s already runs with its data on %s, and a second instance would take some of its writes"
                      .formatted(
                          container.composeService().orElseThrow(), record.host().hostname()));
            });
  }

  /**
   * Refuses a container that would get an empty volume while the service's data is on another node.
   * Returns a warning instead if the container may fill the volume, as a restore does. Works only
   * on managers; a worker knows only the volumes that have moved away from it.
   */
  private Optional<String> checkDataElsewhere(
      ExpectedVolumeStore store, VolumeWriter container, String name, Map<String, Boolean> mounts)
      throws IOException {
    LocalData data = localData().orElse(null);
    if (data == null) {
      return Optional.empty();
    }
    Optional<VolumeRecord> localRecord =
        lifecycle
            .localNodeId()
            .flatMap(id -> data.find(id, name))
            .filter(it -> !data.users().isEmptyJobVolume(it)); // empty, and used only by jobs
    if (localRecord.isPresent()) {
      return DataRisks.unusedCopyWarning(data, localRecord.get());
    }
    if (store.files().inspect(name).files() != CopyState.EMPTY) { // the copy here may hold data
      return Optional.empty();
    }
    for (VolumeRecord record : data.recordsNamed(name)) {
      ExpectedVolume volume = new ExpectedVolumes(data).forOtherNode(record).orElse(null);
      if (volume != null) {
        String message =
            "volume %s of %s is on %s, and this container would get an empty one"
                .formatted(name, volume.services().getFirst().name(), record.host().hostname());
        if (store
            .volumeGate()
            .beforeCreate(new VolumeGate.Request(container, mounts, List.of(volume)))
            .isPresent()) {
          throw refusal(message);
        }
        return Optional.of(message.replace("would get", "gets"));
      }
    }
    return Optional.empty();
  }

  public Handler guardStart(Handler start) {
    return request ->
        blocking(ExpectedVolumeStore::expected)
            .thenCompose(
                expected ->
                    expected.isEmpty()
                            && localData()
                                .map(it -> it.view().shared().localVolumes().byName().isEmpty())
                                .orElse(true)
                        ? start.handle(request)
                        : engineProxy
                            .get(
                                request.version(),
                                "/containers/" + UrlText.encode(request.variable("id")) + "/json")
                            .thenCompose(
                                found ->
                                    found.head().status() == 200
                                        ? startIfSafe(
                                            request,
                                            BackingNetworkJson.parseBody(
                                                RelayedRequests.toResponse(found)),
                                            expected,
                                            start)
                                        : start.handle(request)));
  }

  private CompletionStage<ApiResponse> startIfSafe(
      ApiRequest request, JsonNode container, List<ExpectedVolume> expected, Handler start) {
    Map<String, Boolean> mounts = new TreeMap<>();
    for (JsonNode mount : container.path("Mounts")) {
      Matcher directory = VOLUME_DIRECTORY.matcher(mount.path("Source").asText());
      mounts.merge(
          mount.path("Name").asText(directory.matches() ? directory.group(1) : ""),
          mount.path("RW").asBoolean(),
          Boolean::logicalOr);
    }
    if (container.at("/State/Running").asBoolean()) {
      return start.handle(request);
    }
    VolumeWriter writer =
        standaloneWriter(
            container.path("Name").asText().replaceFirst("^/", ""), container.path("Config"));
    rejectComposeTwin(writer);
    addVolumesOfTwin(writer, expected, mounts);
    if (expected.stream().noneMatch(it -> mounts.containsKey(it.name()))) {
      return start.handle(request);
    }
    VolumeGate.Request check = new VolumeGate.Request(writer, mounts, expected);
    VolumeGate gate = volumeStore.get().volumeGate();
    return blocking(_ -> gate.beforeStart(check))
        .thenCompose(obstacle -> proceedUnlessBlocked(obstacle, start, request))
        .whenComplete((_, _) -> gate.endStart(check));
  }

  /** Describes a container as belonging to no task, even if it is an ended task's container. */
  private static VolumeWriter standaloneWriter(String name, JsonNode config) {
    VolumeWriter writer = ContainerConfigs.writer(name, config);
    Map<String, String> labels = new TreeMap<>(writer.labels());
    labels.put(TaskLabels.TASK_NAME, "-"); // matches no container's name
    return new VolumeWriter(name, labels, writer.program());
  }

  private static CompletionStage<ApiResponse> proceedUnlessBlocked(
      Optional<? extends VolumeGate.Obstacle> obstacle, Handler next, ApiRequest request) {
    if (obstacle.isEmpty()) {
      return next.handle(request);
    }
    String reason =
        switch (obstacle.get()) {
          case VolumeGate.LostVolume lost ->
              lost.message()
                  + ", and this container would get an empty one in place of a service's data; see skep data volumes";
          case VolumeGate.SecondWriter(String volume, VolumeWriter other) ->
              "container %s already runs this program on volume %s, and a second one can ruin its files; try again when it has stopped"
                  .formatted(other.container(), volume);
        };
    throw refusal(reason);
  }

  private static ApiException refusal(String reason) {
    return new ApiException(
        409,
        "%s. If this is meant, give the container the label %s=true"
            .formatted(reason, DataPolicy.SHARE_LABEL));
  }
}
