package io.skep.multijvm.careless;

import static io.skep.multijvm.careless.StackFile.SERVICE;
import static io.skep.multijvm.careless.StackFile.STACK;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Steps that deploy, change and remove the service. */
final class ServiceSteps {
  private static final String FILE =
      " compose|compose|stack|stack|docker none|none|never|"
          + StackFile.SHORT_POLICY
          + " stop-first|stop-first|start-first";

  static final List<Action> ACTIONS =
      List.of(
          new Action(
              "deploy" + FILE,
              300,
              (round, step) -> !round.status().exists() && keepsVolume(round, step),
              ServiceSteps::deploy),
          new Action(
              "update" + FILE,
              24,
              (round, step) -> round.status().exists() && keepsVolume(round, step),
              ServiceSteps::deploy),
          new Action(
              "undo",
              10,
              (round, _) -> !round.ledger.rows().isEmpty(),
              (round, _) -> round.skep("undo --yes --stack " + STACK + timeout(round))),
          new Action(
              "scale-to-0",
              24,
              (round, _) -> round.status().hasReplica(),
              (round, _) -> round.docker("service scale -d " + SERVICE + "=0")),
          new Action(
              "scale-to-1",
              120,
              (round, _) -> round.status().exists() && !round.status().hasReplica(),
              (round, _) -> round.docker("service scale -d " + SERVICE + "=1")),
          new Action(
              "force-update",
              10,
              (round, _) -> round.status().hasReplica(),
              (round, _) ->
                  round.docker("service update -d --force --no-resolve-image " + SERVICE)),
          new Action(
              "stack-rm", 12, (round, _) -> round.status().exists(), (round, _) -> remove(round)),
          new Action(
              "second-team",
              40,
              (round, _) -> !round.status().exists() && !round.ledger.rows().isEmpty(),
              (round, _) -> deployAsSecondTeam(round)));

  private ServiceSteps() {}

  /** Under Swarm's rules, each task is meant to get an empty anonymous volume. */
  private static boolean keepsVolume(Round round, Step step) {
    return round.hasNamedVolume || step.argument(0).equals("compose");
  }

  private static void deploy(Round round, Step step) {
    boolean withDocker = step.argument(0).equals("docker");
    String format = withDocker ? "stack" : step.argument(0);
    String policy = step.argument(1);
    Path file =
        round.write(
            new StackFile(format, policy, step.argument(2), round.hasNamedVolume, StackFile.OWNER),
            round.swarm.manager());
    String fallback = format.equals("compose") ? "never" : round.status().defaultPolicy();
    if (!(policy.equals("none") ? fallback : policy).equals("never")) {
      round.laws.allowLeaving(); // after a rollback, the service no longer shows this policy
    }
    if (withDocker) {
      round.docker("stack deploy -d --resolve-image=never -c " + file + " " + STACK);
    } else {
      round.skep(deployCommand(round, file));
    }
  }

  private static String deployCommand(Round round, Path file) {
    return "deploy --yes --resolve-image=never -c " + file + timeout(round) + " " + STACK;
  }

  /** A deployment whose task waits for its data would take ten minutes to fail. */
  private static String timeout(Round round) {
    boolean waits = round.status().hasReplica() && round.status().running().isEmpty();
    return waits ? " --timeout 4s" : " --timeout 20s";
  }

  private static void remove(Round round) {
    round.docker("stack rm " + STACK);
    Waits.until(
        "the stack's tasks have ended",
        () -> round.swarm.databases().stream().noneMatch(Container::isTask));
  }

  /** A team that may not use the owner's volumes tries the same file under the same name. */
  private static void deployAsSecondTeam(Round round) {
    Host manager = round.swarm.manager();
    if (!manager.get(Socket.SKEP, "/skep/v1/access").path("enabled").asBoolean()) {
      round.skep("access enable --yes").orThrow();
      round
          .skep(
              "access role b read,logs,create,update,delete,use:service,network:team=b"
                  + " use:volume:name=b_* use:image:name=postgres* read:node")
          .orThrow();
      round.skep("access grant bob b").orThrow();
    }
    String token = round.skep("access token bob").orThrow().strip();
    Path file = round.write(StackFile.plain(round.hasNamedVolume, "b"), manager);
    ProcessBuilder deploy = manager.skep(deployCommand(round, file));
    deploy.environment().put("SKEP_TOKEN", token);
    if (round.run(deploy).exit() == 0) {
      Waits.until("the second team's database answers", () -> checkSecondTeam(round));
    }
    remove(round);
  }

  /** Returns false if there is no database to check yet. */
  private static boolean checkSecondTeam(Round round) {
    Optional<Session> session =
        round.swarm.databases().stream()
            .flatMap(container -> round.clients.session(container).stream())
            .findFirst();
    Set<Integer> seen = new HashSet<>(session.map(Session::rows).orElse(Set.of()));
    seen.retainAll(round.ledger.rows());
    if (!seen.isEmpty()) {
      throw Law.OWN_DATA.broken("team b reads " + seen.size() + " rows of team a");
    }
    return session.isPresent();
  }
}
