package io.skep.cli.migration;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Table;
import io.skep.migration.Inventory;
import io.skep.migration.MigrationPlan;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;

/** The plan of a migration from Docker Swarm, including this host's own checks, as JSON or text. */
record PlanReport(ObjectNode json) {

  static PlanReport of(SavedSwarm saved, MigratingHost host) {
    MigrationPlan plan = saved.plan();
    ObjectNode json = PlainJson.MAPPER.createObjectNode().put("swarm", saved.id());
    ArrayNode hosts = json.putArray("hosts");
    for (Inventory.Node node : saved.inventory().nodes()) {
      // Skip a down node whose host name is also that of a node that is up.
      if (!node.down() || !saved.inventory().isHostUp(node.hostname())) {
        hosts
            .addObject()
            .put("host", node.hostname())
            .put("role", node.hasManagerRole() ? "manager" : "worker")
            .put("state", node.down() ? "down" : node.availability())
            .put("command", commandFor(saved, node));
      }
    }
    ArrayNode steps = json.putArray("steps");
    plan.steps().forEach(step -> SwarmImport.addRow(steps, step));
    ArrayNode warnings = json.putArray("warnings");
    new StandaloneContainers(host.engine()).engineSocketWarning().forEach(warnings::add);
    plan.warnings().forEach(warnings::add);
    if (!saved.settings().at("/Spec/CAConfig/ExternalCAs").isEmpty()) {
      warnings.add("The swarm gets a root CA of its own, in place of the external one");
    }
    ArrayNode refusals = json.putArray("refusals");
    plan.refusals().forEach(refusals::add);
    host.blockers().forEach(refusals::add);
    return new PlanReport(json);
  }

  // saved.manager() is the ID of the node that migrates first; the others join at its address.
  static String commandFor(SavedSwarm saved, Inventory.Node node) {
    return node.id().equals(saved.manager())
        ? "skep migrate start"
        : "skep migrate join --token %s %s"
            .formatted(saved.joinToken(node), saved.firstManager().manager());
  }

  void print(PrintWriter out) {
    out.println("Plan for the swarm " + json.path("swarm").asText() + ", which keeps this ID:");
    Table.of(json.path("steps"), "action", "kind", "name", "note").print(out);
    printFindings(out);
  }

  void printFindings(PrintWriter out) {
    json.path("warnings").forEach(line -> out.println("warning: " + line.asText()));
    json.path("refusals").forEach(line -> out.println("refused: " + line.asText()));
    out.flush();
  }

  void printCommands(PrintWriter out) {
    Table.of(json.path("hosts"), "host", "role", "state", "command").print(out);
  }

  boolean isRefused() {
    return !json.path("refusals").isEmpty();
  }

  void failIfRefused() {
    if (isRefused()) {
      throw new CommandFailed(
          "the swarm cannot move as it is; fix what is refused, and run this again");
    }
  }
}
