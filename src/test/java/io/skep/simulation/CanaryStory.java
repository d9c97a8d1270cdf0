package io.skep.simulation;

import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateDeadline;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.CanaryProgress;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Users update, scale, promote and roll back a service with canaries, while hosts and leaders fail.
 */
public final class CanaryStory extends SeededStory {
  private static final int ACTS = 15;

  private final RandomSpecs random;
  private final Hosts hosts;
  private final ServiceId id;
  private Specs specs;
  private Map<String, String> labels;

  CanaryStory(long seed) {
    super(seed, new SimulatedSwarm(Seeds.generator(seed), Simulate.STEPS));
    random = new RandomSpecs(chance);
    hosts = new Hosts(swarm);
    id = new ServiceId(swarm.newId());
    specs =
        Stream.generate(() -> random.service("web"))
            .filter(each -> each.mode().replicated() != null)
            .findFirst()
            .orElseThrow();
    labels = labels();
    swarm.listen(new CanaryLaws()::event);
  }

  public static boolean breaks(String law, long seeds) {
    return breaks(law, seeds, CanaryStory::new);
  }

  @Override
  void trouble() {
    new Administrator(swarm).initialize(Release.CURRENT.format());
    hosts.joinManager();
    for (int more = chance.below(4); more > 0; more--) {
      hosts.join();
    }
    give(new ServiceCommand.CreateService(spec()));
    swarm.run(Duration.ofSeconds(10));
    boolean dark = chance.below(4) > 0;
    if (dark) {
      hosts.darken();
    }
    for (int acts = 10 + chance.below(30); acts > 0; acts--) {
      act(chance.below(dark ? ACTS + Hosts.FAULTS : ACTS));
      swarm.run(chance.millis(chance.any(10, 500, 3000, 12_000)));
    }
  }

  private void act(int act) {
    switch (act) {
      case 0, 1, 2 -> deploy(specs.image(random.image(false)));
      case 3 -> deploy(specs.image(chance.oneOf(Images.BAD)).replicas(1 + chance.below(4)));
      case 4 -> deploy(specs.replicas(chance.below(6)));
      case 5 -> deploy(specs);
      case 6 -> deploy(specs.update(random.update(false)));
      case 7 -> {
        labels = labels();
        deploy(specs);
      }
      case 8, 9 -> promote();
      case 10 ->
          give(
              new ServiceCommand.RollBackService(
                  service().revision(),
                  new UpdateStatus("rollback_started", swarm.clock().instant(), null, "by hand")));
      case 11 -> hosts.changeAvailability();
      case 12 -> hosts.relabel();
      case 13 -> hosts.join();
      case 14 ->
          deploy(specs.constraints(chance.any("node.platform.os==linux", "node.labels.zone!=z1")));
      default -> hosts.fail(act - ACTS);
    }
  }

  /** A good release goes through canaries; one that finds no room for them goes without. */
  @Override
  void peace() {
    hosts.makePeace();
    swarm.run(Duration.ofMinutes(1));
    labels = Map.of(CanaryPolicy.LABEL, "2");
    deploy(specs.image(Images.GOOD).restart("any", Duration.ofSeconds(1), 0, Duration.ZERO));
    swarm.run(Duration.ofSeconds(30));
    promote();
    if (service().awaitsPromotion()) {
      CanaryProgress progress = CanaryProgress.of(swarm.view(), id).orElseThrow();
      Laws.hold(
          "in peace, canaries start unless they lack a node",
          progress.describe().contains("no suitable node"),
          progress);
    }
    if (service().canaries() == null || service().awaitsPromotion()) {
      labels = Map.of();
      deploy(specs.forced());
    }
    Convergence.await(swarm, Set.of(id));
  }

  private Map<String, String> labels() {
    Map<String, String> all =
        new TreeMap<>(Map.of(CanaryPolicy.LABEL, chance.any("0", "1", "1", "1", "2", "2", "9")));
    if (chance.half()) {
      all.put(CanaryPolicy.PROMOTE_AFTER_LABEL, chance.any("2s", "15s"));
    }
    if (chance.below(3) == 0) {
      all.put(CanaryPolicy.DEADLINE_LABEL, "20s");
    }
    if (chance.below(3) == 0) {
      all.put(UpdateDeadline.LABEL, "10s");
    }
    return all;
  }

  private ServiceSpec spec() {
    ServiceSpec spec = specs.build();
    for (var label : labels.entrySet()) {
      spec = spec.withLabel(label.getKey(), label.getValue());
    }
    return spec;
  }

  private void deploy(Specs next) {
    specs = next;
    CommandResult result = give(new ServiceCommand.UpdateService(spec(), service().revision()));
    Laws.hold("a user's update is taken", result instanceof CommandResult.Done, result);
  }

  private void promote() {
    give(new ServiceCommand.PromoteCanaries(service().revision()));
  }

  private Service service() {
    return swarm.view().services().get(id).value();
  }

  private CommandResult give(ServiceCommand command) {
    return swarm.users().service(id, command, swarm.user()).toCompletableFuture().join();
  }
}
