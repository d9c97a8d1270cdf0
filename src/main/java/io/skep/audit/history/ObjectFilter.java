package io.skep.audit.history;

import io.skep.entity.access.ContainerEntered;
import io.skep.entity.config.ConfigEvent.ConfigCreated;
import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.node.NodeEvent.NodeJoined;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.secret.SecretEvent.SecretCreated;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.state.LoggedEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the events of objects with a name or id, and the refused commands for them. Objects that
 * were removed are found too, by the names with which they were created. Not thread-safe.
 */
final class ObjectFilter implements Predicate<LoggedEvent> {
  private static final int REMEMBERED = 10_000;

  private final String wanted;
  private final boolean isService;
  private final EventHistory eventHistory;
  private final Map<String, Boolean> known = new HashMap<>();

  private ObjectFilter(String wanted, boolean isService, EventHistory eventHistory) {
    this.wanted = wanted;
    this.isService = isService;
    this.eventHistory = eventHistory;
  }

  /**
   * Selects objects of any kind.
   *
   * @param name a name, a hostname, a slot such as {@code web.1}, or an id, of which the part that
   *     the log shows is enough
   */
  static ObjectFilter of(String name, EventHistory eventHistory) {
    return new ObjectFilter(name, false, eventHistory);
  }

  /** Selects the service with a name or id, and its tasks. */
  static ObjectFilter ofService(String name, EventHistory eventHistory) {
    return new ObjectFilter(name, true, eventHistory);
  }

  @Override
  public boolean test(LoggedEvent event) {
    return event.id().equals(wanted) || isKnown(event.persistenceId());
  }

  /** Whether this object has the name. */
  boolean isKnown(String persistenceId) {
    if (known.size() > REMEMBERED) {
      known.clear();
    }
    return known.computeIfAbsent(persistenceId, this::isWanted);
  }

  private boolean isWanted(String persistenceId) {
    return eventHistory.of(persistenceId).findFirst().filter(this::isFirst).isPresent();
  }

  private boolean isFirst(LoggedEvent first) {
    return switch (first.recorded().event()) {
      case ContainerEntered entered ->
          entered.service().equals(wanted) || entered.container().startsWith(wanted + ".");
      case CommandRefused refused -> isRefusal(refused);
      case TaskCreated task when isService ->
          task.serviceName().equals(wanted) || task.serviceId().value().equals(wanted);
      case ServiceCreated service when isService -> wanted.equals(service.spec().name());
      case Object any when isService -> false;
      case Object any -> wanted.equals(name(any)) || wanted.equals(DisplayNames.brief(first.id()));
    };
  }

  /** Clients name the object of a command by its name or by its id. */
  private boolean isRefusal(CommandRefused refused) {
    return (!isService || refused.kind().equals("service"))
        && !refused.target().isEmpty()
        && (refused.target().equals(wanted) || isWanted(refused.kind() + "|" + refused.target()));
  }

  private static @Nullable String name(Object first) {
    return switch (first) {
      case ServiceCreated service -> service.spec().name();
      case TaskCreated task -> task.serviceName() + "." + task.slot();
      case NodeJoined node -> node.description() == null ? null : node.description().hostname();
      case NetworkCreated network -> network.spec().name();
      case SecretCreated secret -> secret.spec().name();
      case ConfigCreated config -> config.spec().name();
      default -> null;
    };
  }
}
