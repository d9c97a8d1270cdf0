package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.DeploymentSpec;
import io.skep.model.DeploymentId;
import io.skep.model.spec.TraefikRouters;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A domain belongs to one stack, whichever way a spec takes. */
final class StackDomainsTest {
  private static final String PROXY = "proxy: {name: proxy}";
  private static final String SITE =
      "%s: {image: 'web:1', networks: {proxy: }, x-skep-https: '%s'}\n";

  private final StackBench bench = new StackBench(Seeds.generator(1));

  StackDomainsTest() {
    bench.networks = PROXY;
  }

  private Draft draft(String stack, String services) {
    return bench.draft(new DeploymentSpec(stack, "", "", null, 120, false, true), "one", services);
  }

  @Test
  void thePlanRefusesADomainOfAnotherStack() {
    bench.deploy(SITE.formatted("web", "shop.example.com:80"));

    assertThat(bench.forecast(draft("t", SITE.formatted("web", "Shop.Example.com.:81"))).refusals())
        .singleElement()
        .asString()
        .contains("domain shop.example.com is already in use by service s_web");
  }

  @Test
  void aDomainPassesBetweenTheServicesOfAStack() {
    bench.deploy(SITE.formatted("a", "a.example.com:80") + SITE.formatted("b", "b.example.com:80"));
    bench.deploy(SITE.formatted("a", "b.example.com:80") + SITE.formatted("b", "a.example.com:80"));

    assertThat(TraefikRouters.domains(bench.service("a").spec()))
        .extracting(TraefikRouters.Domain::name)
        .containsExactly("b.example.com");
  }

  @Test
  void anotherStackMayTakeAPathOfTheDomain() {
    bench.deploy(SITE.formatted("web", "shop.example.com:80"));
    String api =
        "api: {image: 'web:1', deploy: {labels: {traefik.enable: 'true', traefik.http.routers.api.rule: '%s'}}}";

    assertThat(bench.forecast(draft("t", api.formatted("Host(`shop.example.com`)"))).refusals())
        .isNotEmpty();
    bench.deploy(draft("t", api.formatted("Host(`shop.example.com`) && PathPrefix(`/api`)")));
  }

  /** Deployments start without a look at their forecast, overlap, and are undone. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void noSequenceGivesADomainToTwoStacks(int seed) {
    RandomGenerator random = Seeds.generator(seed);
    bench.deploy(SITE.formatted("web", "first.example.com:80"));
    bench.allowOverlaps();
    List<DeploymentId> ofFirstStack = new ArrayList<>();
    for (int round = 0; round < 8; round++) {
      List<DeploymentId> started = new ArrayList<>();
      for (String stack : List.of("s", "t", "u")) {
        Draft draft =
            stack.equals("s") && !ofFirstStack.isEmpty() && random.nextInt(3) == 0
                ? bench.undo(ofFirstStack.getLast())
                : draft(stack, SITE.formatted("web", "d" + random.nextInt(3) + ".example.com:80"));
        if (draft.problems().isEmpty() && !draft.changes().services().isEmpty()) {
          started.add(bench.start(draft));
          if (stack.equals("s")) {
            ofFirstStack.add(started.getLast());
          }
        }
      }
      while (started.stream()
          .flatMap(id -> bench.swarm.view().shared().deployments().get(id).stream())
          .anyMatch(deployment -> !deployment.state().hasEnded())) {
        assertThat(domains()).doesNotHaveDuplicates();
        bench.swarm.run(Duration.ofMillis(500));
      }
      assertThat(domains()).isNotEmpty().doesNotHaveDuplicates();
    }
  }

  private List<String> domains() {
    return bench.swarm.view().services().values().stream()
        .flatMap(service -> TraefikRouters.domains(service.value().spec()).stream())
        .map(TraefikRouters.Domain::name)
        .toList();
  }
}
