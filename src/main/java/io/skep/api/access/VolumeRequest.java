package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.VolumeNeeds;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.volume.VolumeChanges;
import io.skep.command.admission.VolumeRules;
import io.skep.entity.volume.Volume;
import io.skep.model.volume.VolumeSpec;
import io.skep.model.volume.VolumeSpecs;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What a request would do to a cluster volume; {@link VolumeNeeds} has the rules. */
final class VolumeRequest {
  private VolumeRequest() {}

  /** Reads a new volume as its handler does; throws {@link ApiException} if it is invalid. */
  static VolumeSpec read(IncomingRequest request, SwarmView view) throws IOException {
    VolumeSpec sent = DockerMapper.read(request.json(), VolumeSpec.class);
    ErrorResponses.require(VolumeSpecs.check(sent));
    return VolumeRules.resolved(view, sent);
  }

  /**
   * Returns what the creation needs beyond its verb.
   *
   * @param names gets the words by which a denial calls the objects
   */
  static List<Action> toCreate(
      VolumeSpec spec, SwarmView view, Map<Action, ViewReferences.Named> names) {
    List<Action> among =
        VolumeNeeds.toCreateAmong(
            spec,
            view.services().values().stream().map(each -> each.value().spec()),
            view.shared().volumes().all().values().stream()
                .map(Versioned::value)
                .filter(Volume::listed)
                .map(Volume::spec));
    String words = spec.name() + ", whose name or group another service or volume uses";
    among.forEach(action -> names.putIfAbsent(action, new ViewReferences.Named(words, words)));
    return Stream.concat(
            VolumeNeeds.toCreate(spec, new ViewReferences(view, names)).stream(), among.stream())
        .toList();
  }

  /** Says what a request would do to an existing volume, for a second person. */
  static String words(IncomingRequest request) throws IOException {
    return switch (request.head().method()) {
      case "DELETE" ->
          request.query().flag("force")
              ? "by force, which keeps its data"
              : "which destroys its data";
      case "PUT" ->
          "availability "
              + VolumeChanges.availability(
                      request.body().isEmpty() ? Json.object() : request.json())
                  .orElse("unchanged");
      case "POST" -> request.body().utf8String();
      default -> "";
    };
  }
}
