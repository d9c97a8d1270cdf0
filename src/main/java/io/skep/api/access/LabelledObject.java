package io.skep.api.access;

import io.skep.access.Kind;
import io.skep.api.http.ApiException;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.api.secret.ConfigKind;
import io.skep.api.secret.SecretKind;
import io.skep.api.volume.VolumeLookup;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.task.Task;
import io.skep.model.Immutable;
import io.skep.state.ReadableViews;
import io.skep.state.SharedObjects;
import io.skep.state.SwarmView;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A swarm object, reduced to what access rules need: its ID, name and labels. */
record LabelledObject(String id, String name, Map<String, String> labels) {
  /** Finds an object like the API does; throws {@link ApiException} unless just one matches. */
  static LabelledObject find(SwarmView view, Kind kind, String nameOrId) {
    return switch (kind) {
      case SERVICE -> {
        var found = ObjectLookup.service(view, nameOrId);
        yield of(found.id(), found.value().name(), found.value().spec().labels());
      }
      case NODE -> {
        var found = ObjectLookup.node(view, nameOrId);
        yield of(found.id(), ObjectLookup.hostname(found.value()), found.value().spec().labels());
      }
      case NETWORK -> {
        var found = NetworkRoutes.find(view, nameOrId);
        yield of(found.id(), found.value().name(), found.value().spec().labels());
      }
      case SECRET -> of(new SecretKind().find(view, nameOrId));
      case CONFIG -> of(new ConfigKind().find(view, nameOrId));
      case CLUSTER_VOLUME -> {
        var found = VolumeLookup.findIncludingRemoved(view, nameOrId);
        yield of(found.id(), found.value().name(), found.value().spec().labels());
      }
      case SWARM, HISTORY, ACCESS, CONTAINER, IMAGE, VOLUME, HOST ->
          throw new IllegalArgumentException(kind + " has no labels");
    };
  }

  /** Returns the labels of each object in the swarm. */
  static Stream<Map<String, String>> all(SwarmView view) {
    SharedObjects shared = view.shared();
    return Stream.of(
            view.services().values().stream().map(each -> each.value().spec().labels()),
            view.nodes().values().stream().map(each -> each.value().spec().labels()),
            shared.networks().values().stream().map(each -> each.value().spec().labels()),
            shared.secrets().values().stream().map(each -> each.value().spec().labels()),
            shared.configs().values().stream().map(each -> each.value().spec().labels()),
            shared.volumes().all().values().stream().map(each -> each.value().spec().labels()))
        .flatMap(labels -> labels)
        .map(Immutable::sortedOrEmpty);
  }

  /** Returns a task with the name and the current labels of its service. */
  static LabelledObject task(SwarmView view, String id, Task task) {
    return of(id, task.serviceName(), ReadableViews.serviceLabels(view, task));
  }

  private static <K> LabelledObject of(Found<K, SealedPayload> found) {
    return of(found.id(), found.value().name(), found.value().spec().labels());
  }

  private static <K> LabelledObject of(K id, String name, @Nullable Map<String, String> labels) {
    return new LabelledObject(id.toString(), name, Immutable.sortedOrEmpty(labels));
  }
}
