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
  public static ServiceSpec removeFrom(ServiceSpec sent, ServiceSpec stored) {
    // The stored spec as inspect shows it: with defaults, and with unparsable values replaced.
    ServiceSpec displayed = ServiceSpecs.withDefaults(StrictFields.parsableByClients(stored));
    return new ServiceSpec(
        sent.name(),
        sent.labels(),
        restoreTask(sent.taskTemplate(), displayed.taskTemplate(), stored.taskTemplate()),
        sent.mode(),
        storedIfUnchanged(sent.updateConfig(), displayed.updateConfig(), stored.updateConfig()),
        storedIfUnchanged(
            sent.rollbackConfig(), displayed.rollbackConfig(), stored.rollbackConfig()),
        sent.networks(),
        sent.endpointSpec());
  }

  private static @Nullable TaskSpec restoreTask(
      @Nullable TaskSpec sent, @Nullable TaskSpec displayed, @Nullable TaskSpec stored) {
    return sent == null || displayed == null || stored == null
        ? sent
        : new TaskSpec(
            storedIfUnchanged(
                sent.containerSpec(), displayed.containerSpec(), stored.containerSpec()),
            sent.pluginSpec(),
            sent.networkAttachmentSpec(),
            storedIfUnchanged(sent.resources(), displayed.resources(), stored.resources()),
            storedIfUnchanged(
                sent.restartPolicy(), displayed.restartPolicy(), stored.restartPolicy()),
            storedIfUnchanged(sent.placement(), displayed.placement(), stored.placement()),
            sent.networks(),
            sent.logDriver(),
            sent.forceUpdate(),
            sent.runtime());
  }

  private static <T> @Nullable T storedIfUnchanged(
      @Nullable T sent, @Nullable T displayed, @Nullable T stored) {
    return Objects.equals(sent, displayed) ? stored : sent;
  }
}
