package io.skep.state;

import io.skep.entity.cluster.Cluster;
import io.skep.entity.config.ConfigDecider;
import io.skep.entity.config.ConfigEvent;
import io.skep.entity.network.Network;
import io.skep.entity.network.NetworkDecider;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.secret.SecretDecider;
import io.skep.entity.secret.SecretEvent;
import io.skep.entity.subscription.Subscription;
import io.skep.entity.subscription.SubscriptionDecider;
import io.skep.entity.subscription.SubscriptionEvent;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.SecretId;
import io.skep.model.SubscriptionId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.address.NetworkAllocation;
import io.skep.model.spec.NetworkSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/**
 * Applies the events of "shared" objects (secrets, configs, networks and event subscriptions) to
 * the view, the swarm's state. An object's decider computes its next state. Sealed means encrypted.
 */
final class SharedFold {
  private SharedFold() {}

  static SwarmView applySecret(SwarmView view, LoggedEvent logged, SecretEvent event, Meta meta) {
    SharedObjects shared = view.shared();
    SecretId id = new SecretId(logged.id());
    Versioned<SealedPayload> before = shared.secrets().get(id);
    SealedPayload after =
        new SecretDecider(id.value()).apply(before == null ? null : before.value(), event, meta);
    PMap<ObjectName, String> names =
        updateNames(
            shared.names(),
            new ObjectName(EntityKind.SECRET, after.name()),
            id.value(),
            after.removed());
    return view.withShared(
        logged.index(),
        shared.withSecrets(
            after.removed()
                ? shared.secrets().minus(id)
                : shared.secrets().plus(id, entry(before, after, logged.index())),
            names));
  }

  static SwarmView applyConfig(SwarmView view, LoggedEvent logged, ConfigEvent event, Meta meta) {
    SharedObjects shared = view.shared();
    ConfigId id = new ConfigId(logged.id());
    Versioned<SealedPayload> before = shared.configs().get(id);
    SealedPayload after =
        new ConfigDecider(id.value()).apply(before == null ? null : before.value(), event, meta);
    PMap<ObjectName, String> names =
        updateNames(
            shared.names(),
            new ObjectName(EntityKind.CONFIG, after.name()),
            id.value(),
            after.removed());
    return view.withShared(
        logged.index(),
        shared.withConfigs(
            after.removed()
                ? shared.configs().minus(id)
                : shared.configs().plus(id, entry(before, after, logged.index())),
            names));
  }

  static SwarmView applySubscription(
      SwarmView view, LoggedEvent logged, SubscriptionEvent event, Meta meta) {
    SharedObjects shared = view.shared();
    SubscriptionId id = new SubscriptionId(logged.id());
    Versioned<Subscription> before = shared.subscriptions().get(id);
    Subscription after =
        new SubscriptionDecider(id.value())
            .apply(before == null ? null : before.value(), event, meta);
    PMap<ObjectName, String> names =
        updateNames(
            shared.names(),
            new ObjectName(EntityKind.SUBSCRIPTION, after.name()),
            id.value(),
            after.removed());
    return view.withShared(
        logged.index(),
        shared.withSubscriptions(
            after.removed()
                ? shared.subscriptions().minus(id)
                : shared.subscriptions().plus(id, entry(before, after, logged.index())),
            names));
  }

  static SwarmView applyNetwork(SwarmView view, LoggedEvent logged, NetworkEvent event, Meta meta) {
    SharedObjects shared = view.shared();
    NetworkId id = new NetworkId(logged.id());
    Versioned<Network> before = shared.networks().get(id);
    Network after =
        new NetworkDecider(id.value()).apply(before == null ? null : before.value(), event, meta);
    PMap<ObjectName, String> names =
        updateNames(
            shared.names(),
            new ObjectName(EntityKind.NETWORK, after.name()),
            id.value(),
            after.removed());
    if (after.removed()) {
      return view.withShared(
          logged.index(),
          shared
              .withNetworks(shared.networks().minus(id), names)
              .withAddresses(shared.addresses().without(id)));
    }
    AddressAllocations addresses =
        before == null
            ? allocateNetwork(shared.addresses(), id, after.spec(), event, view.cluster())
            : shared
                .addresses()
                .with(
                    containerAddresses(id, before.value()),
                    containerAddresses(id, after),
                    meta.time());
    return view.withShared(
        logged.index(),
        shared
            .withNetworks(shared.networks().plus(id, entry(before, after, logged.index())), names)
            .withAddresses(addresses));
  }

  /** Releases the network addresses of a removed node's standalone (non-task) containers. */
  static SharedObjects withoutNode(SharedObjects shared, NodeId node, long index, Instant now) {
    SharedObjects result = shared;
    for (Map.Entry<NetworkId, Versioned<Network>> each : shared.networks().entrySet()) {
      Network before = each.getValue().value();
      Network after = before.withoutContainersOn(node);
      if (!after.equals(before)) {
        NetworkId id = each.getKey();
        Versioned<Network> entry = each.getValue().with(after, index, true); // true: desired state
        result =
            result
                .withNetworks(result.networks().plus(id, entry), result.names())
                .withAddresses(
                    result
                        .addresses()
                        .with(containerAddresses(id, before), containerAddresses(id, after), now));
      }
    }
    return result;
  }

  private static List<AllocatedAddress> containerAddresses(NetworkId id, Network network) {
    return network.containers().values().stream()
        .map(container -> new AllocatedAddress(id, container.address()))
        .toList();
  }

  private static AddressAllocations allocateNetwork(
      AddressAllocations before,
      NetworkId id,
      NetworkSpec spec,
      NetworkEvent event,
      @Nullable Versioned<Cluster> cluster) {
    NetworkAllocation allocation =
        event instanceof NetworkEvent.NetworkCreated created ? created.allocation() : null;
    // Events of early releases have no allocation, so it is derived from the swarm's address pools.
    return allocation == null ? before.with(id, spec, cluster) : before.with(id, spec, allocation);
  }

  private static PMap<ObjectName, String> updateNames(
      PMap<ObjectName, String> names, ObjectName key, String id, boolean removed) {
    return removed ? names.minus(key) : names.plus(key, id);
  }

  private static <T> Versioned<T> entry(@Nullable Versioned<T> before, T after, long index) {
    return before == null ? Versioned.created(after, index) : before.with(after, index, true);
  }
}
