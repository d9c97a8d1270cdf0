package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.RequiredVolumeActions;
import io.skep.api.json.DockerMapper;
import io.skep.api.volume.VolumeChanges;
import io.skep.entity.volume.Volume;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.IOException;
import java.util.List;

/** Determines the permissions for writes to cluster volumes; see {@link RequiredVolumeActions}. */
final class VolumeRequests {
  private VolumeRequests() {}

  static RequestActions create(RequestContext context) throws IOException {
    SwarmView view = context.view();
    VolumeSpec sent = DockerMapper.read(context.request().json(), VolumeSpec.class);
    VolumeSpec spec = VolumeChanges.validateAndResolve(view, sent);
    // Services that would mount the volume, and volumes in its group, may be another team's.
    List<Action> sharedNameActions =
        RequiredVolumeActions.toCreateAlongside(
            spec,
            view.services().values().stream().map(each -> each.value().spec()),
            view.shared().volumes().all().values().stream()
                .map(Versioned::value)
                .filter(Volume::occupiesName)
                .map(Volume::spec));
    ViewReferences references = new ViewReferences(view, context.rights());
    RequestActions actions =
        context
            .actionsOnNew(spec.name(), spec.labels())
            .requiring(
                RequiredVolumeActions.toCreate(spec, references), references.denialNames(context))
            .requiring(
                sharedNameActions,
                _ -> spec.name() + ", whose name or group another service or volume uses")
            .withChanges(ChangeDescriptions.between(view, null, spec));
    // Pass on the spec with secret IDs, so that the handler uses the authorized secrets.
    context.request().replaceBody(DockerMapper.tree(spec));
    return actions;
  }

  static RequestActions update(RequestContext context) throws IOException {
    RequestActions routeActions = context.actionsOn(context.resolveObject());
    String availability =
        VolumeChanges.requestedAvailability(context.request().toApiRequest()).orElse("unchanged");
    return withDescription(routeActions, "availability " + availability);
  }

  static RequestActions remove(RequestContext context) {
    boolean force = context.request().query().flag("force");
    return withDescription(
        context.actionsOn(context.resolveObject()),
        force ? "by force, which keeps its data" : "which destroys its data");
  }

  /** For {@code skep volume release}, which forces a volume off its nodes. */
  static RequestActions release(RequestContext context) throws IOException {
    return context
        .actionsOn(context.resolveObject())
        .describedAs(context.request().body().utf8String());
  }

  /** Describes the request. A second person's approval matches by this text, so never reword it. */
  private static RequestActions withDescription(RequestActions routeActions, String text) {
    return routeActions.describedAs(text).withApprovalKey(text);
  }
}
