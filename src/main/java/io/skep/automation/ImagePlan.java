package io.skep.automation;

import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.image.PinnedImage;
import io.skep.model.limit.Limits;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.orchestrator.JobRuns;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Optional;

/** Decides whether to update a service that tracks an image tag to the tag's current digest. */
public final class ImagePlan {
  private ImagePlan() {}

  /** Returns the short name with its tag; empty if the image is given by digest or ID only. */
  public static Optional<String> tag(ServiceSpec spec) {
    String[] parts = spec.image().split("@", 2);
    return Optional.of(parts[0])
        .filter(_ -> PinnedImage.of(spec.image()).isEmpty())
        .filter(name -> parts.length == 1 || ImageName.hasTagOrDigest(name))
        .map(ImageName::familiar)
        .filter(ImageName::hasTagOrDigest);
  }

  /** Whether updating the image would interrupt a running job. */
  public static boolean wouldInterruptJob(
      SwarmView view, ServiceId id, Service service, Instant now) {
    // The default limits will do: limits only delay tasks, so they cannot hide a running job.
    return service.spec().runsToCompletion() && JobRuns.isInProgress(view, id, now, Limits.DEFAULT);
  }

  /** Whether the service does not use the digest because an update to it was rolled back. */
  static boolean wasRolledBack(Service service, String digest) {
    return !service.spec().image().endsWith("@" + digest)
        && service.automation().rolledBackDigests().contains(digest);
  }

  /** Returns the service update to a digest; empty if it has it, or was rolled back from it. */
  public static Optional<LoopStep.ServiceChange<DigestRequest>> of(
      SwarmView view, ServiceId id, Service service, String digest) {
    return tag(service.spec())
        .filter(tag -> !service.spec().image().endsWith("@" + digest))
        .filter(tag -> !wasRolledBack(service, digest))
        .map(
            tag ->
                LoopStep.ServiceChange.to(
                    view,
                    id,
                    Automatic.Kind.IMAGE,
                    service.spec().withImage(tag + "@" + digest),
                    tag + " has a new digest in its registry"));
  }
}
