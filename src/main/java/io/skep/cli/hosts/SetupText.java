package io.skep.cli.hosts;

import io.skep.cli.output.Table;
import io.skep.membership.hosts.SetupPlan;
import io.skep.membership.hosts.SetupPlan.Step;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints the plan of {@code skep setup}, which installs Skep on hosts and forms a swarm. */
record SetupText(SetupPlan plan, boolean isNewSwarm, boolean wantsProxy, PackageOptions packages) {
  void print(PrintWriter out, String context) {
    out.printf(
        isNewSwarm
            ? "Plan for a new swarm, with the Docker context %s:%n"
            : "Plan for the swarm of the context %s:%n",
        context);
    Table table = new Table("HOST", "NAME", "ADDRESS", "STEPS");
    plan.steps()
        .forEach(
            step ->
                table.add(
                    step.host().userAndHost(),
                    step.host().hostname(),
                    step.address(),
                    describeSteps(step)));
    table.print(out);
    plan.lostNodes()
        .forEach(node -> out.println("The node " + node.name() + " is down, and is removed."));
    plan.promotions().forEach(node -> out.println(node.name() + " becomes a manager."));
    if (isNewSwarm) {
      out.println(
          "Tasks wait for their data, old images are removed, and each manager makes a daily backup.");
      out.println(
          plan.encrypts()
              ? "Networks are encrypted, as the hosts use public addresses."
              : "Networks are not encrypted, as the hosts use private addresses.");
    }
    if (wantsProxy) {
      out.println(
          "The stack " + ProxyStack.NAME + " runs Traefik, with certificates from Let's Encrypt.");
    }
    printFirewalls(out);
    plan.notes().forEach(out::println);
    out.flush();
  }

  String describeSteps(Step step) {
    List<String> steps = new ArrayList<>();
    if (step.joinMode() != SetupPlan.JoinMode.IS_MEMBER) {
      if (!step.host().hasFact("engine")) {
        steps.add("install Docker");
      }
      if (!step.host().hasFact("skep")) {
        steps.add("install " + packages.describePackage(step.host()));
      }
    }
    steps.add(
        switch (step.joinMode()) {
          case CREATES -> "create the swarm";
          case JOINS_AS_MANAGER -> "join as a manager";
          case JOINS_AS_WORKER -> "join as a worker";
          case IS_MEMBER -> "none, as it is a node already";
        });
    return String.join(", ", steps);
  }

  private void printFirewalls(PrintWriter out) {
    boolean hasJoins =
        plan.steps().stream().anyMatch(step -> step.joinMode() != SetupPlan.JoinMode.IS_MEMBER);
    if (hasJoins && (plan.steps().size() > 1 || !isNewSwarm)) {
      out.println(
          "Firewalls must allow these ports between the hosts: 2377, 2378, 7946/tcp and 4789, 4790/udp.");
      for (Step step : plan.steps()) {
        if (step.host().hasFact("firewall")) {
          out.printf(
              "%s runs %s, which this command does not change; the manual's page on firewalls has the rules.%n",
              step.host().hostname(), step.host().get("firewall"));
        }
      }
    }
    if (wantsProxy) {
      out.println("Firewalls must allow 80 and 443/tcp from everywhere.");
    }
  }
}
