package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.VolumeNeeds;
import io.skep.api.json.DockerMapper;
import io.skep.api.volume.VolumeChanges;
import io.skep.entity.volume.Volume;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.IOException;
import java.util.List;

/** Determines the permissions for writes to cluster volumes; see {@link VolumeNeeds}. */
final class VolumeRequests {
  private VolumeRequests() {}

  static RequestActions create(RequestContext it) throws IOException {
    SwarmView view = it.view();
    VolumeSpec sent = DockerMapper.read(it.request().json(), VolumeSpec.class);
    VolumeSpec spec = VolumeChanges.checked(view, sent);
    List<Action> among =
        VolumeNeeds.toCreateAmong(
            spec,
            view.services().values().stream().map(each -> each.value().spec()),
            view.shared().volumes().all().values().stream()
                .map(Versioned::value)
                .filter(Volume::listed)
                .map(Volume::spec));
    ViewReferences references = new ViewReferences(view, it.rights());
    RequestActions wanted =
        it.onNew(spec.name(), spec.labels())
            .needing(VolumeNeeds.toCreate(spec, references), references.names(it))
            .needing(
                among, _ -> spec.name() + ", whose name or group another service or volume uses")
            .changing(AskedChanges.between(view, null, spec));
    // Pass on the spec with secret IDs, so that the handler uses the authorized secrets.
    it.request().replaceBody(DockerMapper.tree(spec));
    return wanted;
  }

  static RequestActions update(RequestContext it) throws IOException {
    RequestActions verbs = it.on(it.pinObject());
    String availability =
        VolumeChanges.availability(it.request().toApiRequest()).orElse("unchanged");
    return saying(verbs, "availability " + availability);
  }

  static RequestActions remove(RequestContext it) {
    boolean force = it.request().query().flag("force");
    return saying(
        it.on(it.pinObject()),
        force ? "by force, which keeps its data" : "which destroys its data");
  }

  static RequestActions release(RequestContext it) throws IOException {
    return it.on(it.pinObject()).describedAs(it.request().body().utf8String());
  }

  /** Describes the request and binds its approval to the text, which therefore must not change. */
  private static RequestActions saying(RequestActions verbs, String words) {
    return verbs.describedAs(words).identifiedBy(words);
  }
}
