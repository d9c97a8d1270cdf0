package io.skep.state;

import io.skep.entity.network.Network;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.subscription.Subscription;
import io.skep.entity.volume.Volume;
import io.skep.model.ConfigId;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.SecretId;
import io.skep.model.SubscriptionId;
import io.skep.model.VolumeId;
import java.util.Optional;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The part of the swarm's state other than nodes, services and tasks: mostly objects that services
 * share. Has no removed objects. A {@link SealedPayload} is an encrypted secret or config.
 *
 * @param names the IDs of objects by kind and name
 * @param addresses the subnets of networks, and the addresses of services and tasks
 * @param nodeNumbers the small numbers by which the routing mesh identifies nodes
 * @param homes for each replica of a service, the nodes that hold its local volumes
 * @param volumes the cluster (CSI) volumes
 * @param moves the moves of local volumes between nodes
 * @param localVolumes the records of local volumes, including outdated copies on other nodes
 */
public record SharedObjects(
    PMap<SecretId, Versioned<SealedPayload>> secrets,
    PMap<ConfigId, Versioned<SealedPayload>> configs,
    PMap<NetworkId, Versioned<Network>> networks,
    PMap<ObjectName, String> names,
    AddressAllocations addresses,
    NodeNumbers nodeNumbers,
    PMap<SubscriptionId, Versioned<Subscription>> subscriptions,
    DataHomes homes,
    Deployments deployments,
    Volumes volumes,
    Moves moves,
    VolumeRecords localVolumes) {

  /** Rebuilds the volume records from {@code homes} if an older release stored none. */
  public SharedObjects {
    localVolumes = localVolumes == null ? VolumeRecords.NONE.withMissingFrom(homes) : localVolumes;
  }

  static final SharedObjects NONE =
      new SharedObjects(
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          AddressAllocations.NONE,
          NodeNumbers.NONE,
          HashTreePMap.empty(),
          DataHomes.NONE,
          Deployments.NONE,
          Volumes.NONE,
          Moves.NONE,
          VolumeRecords.NONE);

  /** Returns the ID of the secret, config, network or subscription with exactly this name. */
  public Optional<String> named(EntityKind kind, String name) {
    return Optional.ofNullable(names.get(new ObjectName(kind, name)));
  }

  /** Returns the name of the object with this id; empty for kinds that are not kept here. */
  public Optional<String> nameOf(EntityKind kind, String id) {
    return switch (kind) {
      case SECRET, CONFIG -> payload(kind, id).map(SealedPayload::name);
      case NETWORK ->
          Optional.ofNullable(networks.get(new NetworkId(id))).map(each -> each.value().name());
      case SUBSCRIPTION ->
          Optional.ofNullable(subscriptions.get(new SubscriptionId(id)))
              .map(each -> each.value().name());
      case VOLUME -> volumes.get(new VolumeId(id)).map(Volume::name);
      case DEPLOYMENT -> deployments.get(new DeploymentId(id)).map(each -> each.spec().stack());
      case SWARM, NODE, SERVICE, TASK, MOVE, DATA, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM ->
          Optional.empty();
    };
  }

  public Optional<SealedPayload> payload(EntityKind kind, String id) {
    return Optional.ofNullable(
            kind == EntityKind.SECRET
                ? secrets.get(new SecretId(id))
                : kind == EntityKind.CONFIG ? configs.get(new ConfigId(id)) : null)
        .map(Versioned::value);
  }

  public Optional<NetworkId> ingress() {
    return networks.entrySet().stream()
        .filter(each -> each.getValue().value().spec().ingress())
        .map(java.util.Map.Entry::getKey)
        .findFirst();
  }

  SharedObjects withSecrets(
      PMap<SecretId, Versioned<SealedPayload>> next, PMap<ObjectName, String> nextNames) {
    return new SharedObjects(
        next,
        configs,
        networks,
        nextNames,
        addresses,
        nodeNumbers,
        subscriptions,
        homes,
        deployments,
        volumes,
        moves,
        localVolumes);
  }

  SharedObjects withConfigs(
      PMap<ConfigId, Versioned<SealedPayload>> next, PMap<ObjectName, String> nextNames) {
    return new SharedObjects(
        secrets,
        next,
        networks,
        nextNames,
        addresses,
        nodeNumbers,
        subscriptions,
        homes,
        deployments,
        volumes,
        moves,
        localVolumes);
  }

  SharedObjects withNetworks(
      PMap<NetworkId, Versioned<Network>> next, PMap<ObjectName, String> nextNames) {
    return new SharedObjects(
        secrets,
        configs,
        next,
        nextNames,
        addresses,
        nodeNumbers,
        subscriptions,
        homes,
        deployments,
        volumes,
        moves,
        localVolumes);
  }

  SharedObjects withAddresses(AddressAllocations next) {
    return new SharedObjects(
        secrets,
        configs,
        networks,
        names,
        next,
        nodeNumbers,
        subscriptions,
        homes,
        deployments,
        volumes,
        moves,
        localVolumes);
  }

  SharedObjects withNodeNumbers(NodeNumbers next) {
    return new SharedObjects(
        secrets,
        configs,
        networks,
        names,
        addresses,
        next,
        subscriptions,
        homes,
        deployments,
        volumes,
        moves,
        localVolumes);
  }

  SharedObjects withSubscriptions(
      PMap<SubscriptionId, Versioned<Subscription>> next, PMap<ObjectName, String> nextNames) {
    return new SharedObjects(
        secrets,
        configs,
        networks,
        nextNames,
        addresses,
        nodeNumbers,
        next,
        homes,
        deployments,
        volumes,
        moves,
        localVolumes);
  }

  SharedObjects withHomes(DataHomes next) {
    return new SharedObjects(
        secrets,
        configs,
        networks,
        names,
        addresses,
        nodeNumbers,
        subscriptions,
        next,
        deployments,
        volumes,
        moves,
        localVolumes);
  }

  SharedObjects withDeployments(Deployments next) {
    return new SharedObjects(
        secrets,
        configs,
        networks,
        names,
        addresses,
        nodeNumbers,
        subscriptions,
        homes,
        next,
        volumes,
        moves,
        localVolumes);
  }

  SharedObjects withVolumes(Volumes next) {
    return new SharedObjects(
        secrets,
        configs,
        networks,
        names,
        addresses,
        nodeNumbers,
        subscriptions,
        homes,
        deployments,
        next,
        moves,
        localVolumes);
  }

  SharedObjects withMoves(Moves next) {
    return new SharedObjects(
        secrets,
        configs,
        networks,
        names,
        addresses,
        nodeNumbers,
        subscriptions,
        homes,
        deployments,
        volumes,
        next,
        localVolumes);
  }

  SharedObjects withLocalVolumes(VolumeRecords next) {
    return new SharedObjects(
        secrets,
        configs,
        networks,
        names,
        addresses,
        nodeNumbers,
        subscriptions,
        homes,
        deployments,
        volumes,
        moves,
        next);
  }
}
