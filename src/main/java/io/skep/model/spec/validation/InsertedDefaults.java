package io.skep.model.spec.validation;

import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Removes the defaults that {@code docker service inspect} inserts into a spec, when a client sends
 * that spec back. They would count as a change, and a job would be rejected for its update config.
 */
public final class InsertedDefaults {
  private InsertedDefaults() {}

  /** Returns the sent spec, with the stored value for each part that the client did not change. */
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
