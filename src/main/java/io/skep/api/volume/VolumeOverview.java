package io.skep.api.volume;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.LimitedReads;
import io.skep.diagnosis.verdict.VolumeState;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Keeper;
import io.skep.entity.volume.Volume;
import io.skep.model.Immutable;
import io.skep.model.ServiceId;
import io.skep.model.VolumeId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterMount;
import io.skep.orchestrator.volume.VolumeWaits;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * {@code GET /skep/v1/volumes}: the cluster (CSI) volumes, with their nodes, services and problems.
 * {@code slots} ("keepers") are the replicas that were given this volume from its group, and keep
 * it. A {@code presumed} attachment is only assumed, because the event log may have lost events.
 */
public record VolumeOverview(ManagerGate gate) {
  public void addTo(Router.Builder routes) {
    routes.get(
        "/skep/v1/volumes",
        LimitedReads.localIfRestricted(gate, gate.withView(VolumeOverview::list)));
  }

  private static CompletionStage<ApiResponse> list(
      ApiRequest request, Supplier<SwarmView> viewSupplier) {
    SwarmView view = viewSupplier.get();
    Map<VolumeId, Set<ServiceId>> servicesByVolume = readableServices(view, request.readRights());
    ObjectNode json = Json.object();
    ArrayNode all = json.putArray("volumes");
    view.shared().volumes().all().entrySet().stream()
        .filter(each -> VolumeLookup.isVisible(each.getValue().value(), request))
        .sorted(
            Map.Entry.comparingByValue(
                Comparator.<Versioned<Volume>, String>comparing(each -> each.value().name())
                    .thenComparingLong(Versioned::createdIndex)))
        .forEach(
            each ->
                all.add(
                    volumeJson(
                        view,
                        each.getKey(),
                        each.getValue().value(),
                        servicesByVolume.getOrDefault(each.getKey(), Set.of()))));
    return CompletableFuture.completedFuture(ApiResponse.json(200, json));
  }

  private static Map<VolumeId, Set<ServiceId>> readableServices(SwarmView view, Rights rights) {
    Map<VolumeId, Set<ServiceId>> servicesByVolume = new HashMap<>();
    for (ServiceId service : new TreeMap<>(view.serviceNames()).values()) {
      ServiceSpec spec = view.service(service).orElseThrow().value().spec();
      if (rights.allows(
          new Action(Verb.READ, Kind.SERVICE, Immutable.sortedOrEmpty(spec.labels())))) {
        ClusterMount.of(spec.taskTemplate()).stream()
            .flatMap(mount -> view.shared().volumes().selectedBy(mount).stream())
            .forEach(
                id ->
                    servicesByVolume.computeIfAbsent(id, _ -> new LinkedHashSet<>()).add(service));
      }
    }
    return servicesByVolume;
  }

  private static ObjectNode volumeJson(
      SwarmView view, VolumeId id, Volume volume, Set<ServiceId> serviceIds) {
    AccessMode mode = volume.mode();
    ObjectNode json =
        Json.object()
            .put("id", id.value())
            .put("name", volume.name())
            .put("driver", volume.spec().driver());
    Optional.ofNullable(volume.spec().clusterVolumeSpec().group())
        .ifPresent(group -> json.put("group", group));
    json.put("scope", mode.scope())
        .put("sharing", mode.sharing())
        .put("type", mode.mountVolume() == null ? "block" : "mount")
        .put("availability", volume.availability())
        .put("state", VolumeState.of(volume).toString())
        .put("createdAt", volume.createdAt().toString());
    json.putArray("nodes")
        .addAll(volume.attachments().stream().map(VolumeOverview::attachmentJson).toList());
    volume.keepers().stream().map(Keeper::slotName).distinct().forEach(json.putArray("slots")::add);
    ArrayNode services = json.putArray("services");
    serviceIds.forEach(
        each ->
            services
                .addObject()
                .put("id", each.value())
                .put("name", view.service(each).orElseThrow().value().name()));
    VolumeWaits.problems(view, id).forEach(json.putArray("problems")::add);
    return json;
  }

  private static ObjectNode attachmentJson(Attachment attachment) {
    ObjectNode json =
        Json.object()
            .put("id", attachment.node().value())
            .put("name", attachment.host().hostname())
            .put("phase", attachment.phase().name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .put("since", attachment.since().toString())
            .put("presumed", attachment.presumed());
    ArrayNode tasks = json.putArray("tasks");
    for (Grant grant : attachment.grants()) { // the tasks that may use the volume there
      tasks
          .addObject()
          .put("id", grant.task().value())
          .put("name", grant.name())
          .put("writes", grant.writes());
    }
    return json;
  }
}
