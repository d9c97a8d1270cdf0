package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.migration.ImportScope;
import io.skep.migration.Inventory;
import io.skep.migration.MigrationPlan;
import io.skep.migration.ReturnHosts;
import io.skep.model.Immutable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All that the move of a whole swarm needs. It is stored as JSON, so fields may only be added.
 *
 * @param settings as {@code GET /swarm} shows them, without the join tokens
 * @param manager the id of the node that moves first
 * @param secrets the values that are known, by the names of their secrets
 * @param sharedPaths see {@link ImportScope.WholeSwarm}
 * @param identity that of the new swarm, with its keys; null once the move is finished
 * @param doubts see {@link ReturnHosts#doubts}; empty until the way back begins
 */
record SavedSwarm(
    JsonNode settings,
    String manager,
    Inventory inventory,
    Map<String, SecretValue> secrets,
    List<String> sharedPaths,
    @Nullable JsonNode identity,
    Map<String, String> doubts) {
  SavedSwarm {
    doubts = Immutable.sortedOrEmpty(doubts); // A file of release 0.4 lacks the field.
  }

  /**
   * The value of a secret, in Base64.
   *
   * @param id that of the secret, as another may get its name
   */
  record SecretValue(String id, String data) {
    /** Leaves out the value. */
    @Override
    public String toString() {
      return "<value of secret " + id + ">";
    }
  }

  /** Returns the swarm's id. */
  String id() {
    return settings.path("ID").asText();
  }

  /** Returns the values in Base64, by the names of their secrets. */
  SortedMap<String, String> secretValues() {
    SortedMap<String, String> values = new TreeMap<>();
    secrets.forEach((name, value) -> values.put(name, value.data()));
    return values;
  }

  /** Returns the scope of its import. */
  ImportScope.WholeSwarm scope() {
    return new ImportScope.WholeSwarm(sharedPaths);
  }

  /** Returns the plan of its move. */
  MigrationPlan plan() {
    return MigrationPlan.of(inventory, secrets.keySet(), scope());
  }

  /** Returns the node that moves first. */
  Inventory.Node firstNode() {
    return inventory.node(manager).orElseThrow();
  }

  /** Returns the token with which a node's host joins the new swarm. */
  String token(Inventory.Node node) {
    return Objects.requireNonNull(identity)
        .path(node.manages() ? "ManagerToken" : "WorkerToken")
        .asText();
  }

  /** Returns the same swarm with other objects. */
  SavedSwarm with(Inventory other) {
    return new SavedSwarm(settings, manager, other, secrets, sharedPaths, identity, doubts);
  }

  /** Returns the same swarm with the hosts on which its slots start on the way back. */
  SavedSwarm with(ReturnHosts hosts) {
    Inventory placed = inventory.withServices(hosts.services());
    return new SavedSwarm(
        settings, manager, placed, secrets, sharedPaths, identity, hosts.doubts());
  }

  /** Returns the same swarm with only these services, and without secrets. */
  SavedSwarm only(Set<String> names) {
    SortedMap<String, Inventory.Service> services = new TreeMap<>(inventory.services());
    services.keySet().retainAll(names);
    return with(inventory.withServices(services)).withoutSecrets();
  }

  /** Returns the same swarm without keys and values of secrets. */
  SavedSwarm withoutSecrets() {
    return new SavedSwarm(settings, manager, inventory, Map.of(), sharedPaths, null, doubts);
  }

  /** Leaves out the secrets. */
  @Override
  public String toString() {
    return "<saved swarm " + id() + ">";
  }
}
