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
 * A snapshot of a Docker Swarm, with everything needed to migrate it to Skep and back. It is stored
 * as JSON, so fields may only be added. A slot is one replica of a service.
 *
 * @param settings as {@code GET /swarm} shows them, without the join tokens
 * @param manager the ID of the manager that made the plan and migrates first
 * @param secrets the known secret values, by secret name
 * @param sharedPaths the mount points of file systems that all hosts are assumed to share
 * @param identity the new swarm's CA and join tokens; null once the migration is finished
 * @param doubts by slot name, why {@code skep migrate back} cannot tell where the slot's data is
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

  /** A secret's Base64 value, with its ID to detect a secret re-created under the same name. */
  record SecretValue(String id, String data) {
    /** Omits the value, so that it cannot reach a log. */
    @Override
    public String toString() {
      return "<value of secret " + id + ">";
    }
  }

  String id() {
    return settings.path("ID").asText();
  }

  SortedMap<String, String> base64Secrets() {
    SortedMap<String, String> values = new TreeMap<>();
    secrets.forEach((name, value) -> values.put(name, value.data()));
    return values;
  }

  ImportScope.WholeSwarm importScope() {
    return new ImportScope.WholeSwarm(sharedPaths);
  }

  MigrationPlan plan() {
    return MigrationPlan.of(inventory, secrets.keySet(), importScope());
  }

  Inventory.Node firstManager() {
    return inventory.node(manager).orElseThrow();
  }

  String joinToken(Inventory.Node node) {
    return Objects.requireNonNull(identity)
        .path(node.hasManagerRole() ? "ManagerToken" : "WorkerToken")
        .asText();
  }

  SavedSwarm with(Inventory other) {
    return new SavedSwarm(settings, manager, other, secrets, sharedPaths, identity, doubts);
  }

  /** Returns a copy with the hosts on which the slots must restart in Docker Swarm. */
  SavedSwarm with(ReturnHosts hosts) {
    Inventory placed = inventory.withServices(hosts.services());
    return new SavedSwarm(
        settings, manager, placed, secrets, sharedPaths, identity, hosts.doubts());
  }

  SavedSwarm withOnlyServices(Set<String> names) {
    SortedMap<String, Inventory.Service> services = new TreeMap<>(inventory.services());
    services.keySet().retainAll(names);
    return with(inventory.withServices(services)).withoutSecrets();
  }

  SavedSwarm withoutSecrets() {
    return new SavedSwarm(settings, manager, inventory, Map.of(), sharedPaths, null, doubts);
  }

  /** Omits the secrets, so that they cannot reach a log. */
  @Override
  public String toString() {
    return "<saved swarm " + id() + ">";
  }
}
