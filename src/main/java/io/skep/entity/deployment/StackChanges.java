package io.skep.entity.deployment;

import io.skep.model.EntityKind;
import io.skep.model.SealedBytes;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All that a deployment changes. Networks, secrets and configs come first, and removals last. */
public record StackChanges(
    List<NewNetwork> networks,
    List<PayloadStep> payloads,
    List<ServiceStep> services,
    List<SharedObject> removals) {
  /** A network, secret or config. */
  public record SharedObject(EntityKind kind, String id, String name) {
    /** Returns its kind and name. */
    public String words() {
      return kind + " " + name;
    }

    public String persistenceId() {
      return kind.persistenceId(id);
    }
  }

  /** A network to create. */
  public record NewNetwork(SharedObject object, NetworkSpec spec) {}

  /**
   * A secret or config to create, or to give other labels.
   *
   * @param from null for a new one
   * @param content null unless it is new
   */
  public record PayloadStep(
      SharedObject object,
      @Nullable PayloadSpec from,
      PayloadSpec to,
      @Nullable SealedBytes content) {}

  /** Copies the lists. */
  public StackChanges {
    networks = List.copyOf(networks);
    payloads = List.copyOf(payloads);
    services = List.copyOf(services);
    removals = List.copyOf(removals);
  }

  /** Whether there is anything to do. */
  public boolean any() {
    return !networks.isEmpty()
        || !payloads.isEmpty()
        || !removals.isEmpty()
        || services.stream().anyMatch(ServiceStep::changes);
  }

  /** Returns the networks, secrets and configs that it creates. */
  public List<SharedObject> created() {
    return Stream.concat(
            networks.stream().map(NewNetwork::object),
            payloads.stream().filter(each -> each.from() == null).map(PayloadStep::object))
        .toList();
  }

  /** Returns the step for the service with this name. */
  public Optional<ServiceStep> service(String name) {
    return services.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** Returns only what it does to which service. */
  StackChanges outline() {
    return new StackChanges(
        List.of(), List.of(), services.stream().map(ServiceStep::outline).toList(), List.of());
  }
}
