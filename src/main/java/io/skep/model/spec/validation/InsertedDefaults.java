package io.skep.model.spec.validation;

import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Takes out what {@code docker service inspect} adds to a spec. These defaults would count as a
 * change, and a job may not even have the update config that it is shown with.
 */
public final class InsertedDefaults {
  private InsertedDefaults() {}

  /** Returns a spec in which each part that is still as it was shown is as it is stored. */
  public static ServiceSpec removed(ServiceSpec sent, ServiceSpec stored) {
    ServiceSpec shown = ServiceSpecs.withDefaults(StrictFields.shown(stored));
    return new ServiceSpec(
        sent.name(),
        sent.labels(),
        task(sent.taskTemplate(), shown.taskTemplate(), stored.taskTemplate()),
        sent.mode(),
        part(sent.updateConfig(), shown.updateConfig(), stored.updateConfig()),
        part(sent.rollbackConfig(), shown.rollbackConfig(), stored.rollbackConfig()),
        sent.networks(),
        sent.endpointSpec());
  }

  private static @Nullable TaskSpec task(
      @Nullable TaskSpec sent, @Nullable TaskSpec shown, @Nullable TaskSpec stored) {
    return sent == null || shown == null || stored == null
        ? sent
        : new TaskSpec(
            part(sent.containerSpec(), shown.containerSpec(), stored.containerSpec()),
            sent.pluginSpec(),
            sent.networkAttachmentSpec(),
            part(sent.resources(), shown.resources(), stored.resources()),
            part(sent.restartPolicy(), shown.restartPolicy(), stored.restartPolicy()),
            part(sent.placement(), shown.placement(), stored.placement()),
            sent.networks(),
            sent.logDriver(),
            sent.forceUpdate(),
            sent.runtime());
  }

  private static <T> @Nullable T part(@Nullable T sent, @Nullable T shown, @Nullable T stored) {
    return Objects.equals(sent, shown) ? stored : sent;
  }
}
