package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.compose.ComposeStack;
import io.skep.compose.DeployedStack;
import io.skep.compose.SwarmFacts;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.Feature;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.StackService;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.deploy.draft.Draft;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The files of a stack that Skep 0.4.0 has deployed are deployed again by this release. */
final class StackUpgradeTest {
  private static final File FOLDER = new File("src/test/resources/compose/from-0.4.0");

  private final StackBench stacks = new ComposeBench().stacks;
  private JsonNode body;
  private List<ServiceSpec> stored;

  @BeforeEach
  void deployTheSpecsOfTheRelease() throws IOException {
    body = new YAMLMapper().readTree(new File(FOLDER, "model.yaml"));
    stored =
        new YAMLMapper()
            .readTree(new File(FOLDER, "specs.json"))
            .valueStream()
            .map(spec -> SpecJson.read(spec, ServiceSpec.class))
            .toList();
    StackSpec rest = ComposeStack.of("s", body).spec();
    List<StackService> services =
        stored.stream().map(spec -> new StackService(spec, List.of(), null)).toList();
    stacks.deploy(
        draft(new StackSpec("s", services, rest.networks(), List.of(), rest.configs(), List.of())));
  }

  @Test
  void unchangedFilesNeedNoChange() {
    assertThat(converted().services()).map(StackService::legacySpec).isEqualTo(stored);
    assertThat(converted().services()).map(StackService::spec).doesNotContainAnyElementsOf(stored);
    assertThat(draft(converted()).problems()).isEmpty();
    assertThat(draft(converted()).changes().hasChanges()).isFalse();
  }

  @Test
  void anUnfinishedUpgradeConvertsAsTheReleaseDid() {
    SwarmFacts old =
        new SwarmFacts(
            Feature.CONTAINER_OPTIONS::equals, _ -> true, _ -> true, List.of(), Map.of(), Set.of());
    assertThat(
            ComposeStack.of("s", body, new DeployedStack(Map.of(), List.of(), old))
                .spec()
                .services())
        .map(StackService::spec)
        .isEqualTo(stored);
  }

  @Test
  void anUnfinishedUpgradeRefusesTheNewOption() {
    StackBench old = new StackBench(new Random(1));
    var _ = old.swarm.users().cluster(Administrator.initialization("swarm", 4), old.swarm.user());
    String web = "web: {image: 'web:1', labels: {io.skep.option.%s: '8388608'}}";

    assertThat(old.forecast(old.draft(web.formatted("domainname"))).refusals()).isEmpty();
    assertThat(old.forecast(old.draft(web.formatted("memory-reservation"))).refusals())
        .singleElement()
        .asString()
        .contains(Feature.MEMORY_RESERVATION.unsupportedRejection().message());
  }

  @Test
  void scalingKeepsTheTasks() {
    service("temporary").put("scale", 2);
    ServiceStep step = onlyChange();
    assertThat(step.to().spec().replicas()).contains(2L);
    assertThat(step.to().spec().taskTemplate()).isEqualTo(step.from().spec().taskTemplate());
  }

  @Test
  void aServiceWhoseTasksAreReplacedAnywayGetsTheNewRulesForGood() {
    service("temporary").put("image", "web:2");
    assertThat(SpecJson.tree(onlyChange().to().spec()).toString()).contains("[\"uid\",\"1000\"]");
    stacks.deploy(draft(converted()));

    // Skep 0.4.0 would make the same of both values.
    service("temporary").putArray("tmpfs").add("/a");
    stacks.deploy(draft(converted()));
    service("temporary").putArray("tmpfs").add("/a:uid=7");
    assertThat(onlyChange().name()).isEqualTo("s_temporary");
  }

  @Test
  void anotherSubnetIsRefusedOnceNoServiceIsFromTheRelease() {
    body.withObject("/compose/networks/default/ipam")
        .putArray("config")
        .addObject()
        .put("subnet", "10.77.0.0/24");
    assertThat(draft(converted()).warnings())
        .anyMatch(line -> line.contains("give it another name"));

    body.at("/compose/services").forEach(each -> ((ObjectNode) each).put("image", "web:2"));
    stacks.deploy(draft(converted()));
    assertThat(draft(converted()).problems())
        .singleElement()
        .asString()
        .contains("give it another name");

    body.withObject("/compose/networks/default").put("name", "second");
    stacks.deploy(draft(converted()));
    assertThat(draft(converted()).changes().hasChanges()).isFalse();
  }

  private ObjectNode service(String key) {
    return body.withObject("/compose/services/" + key);
  }

  private ServiceStep onlyChange() {
    List<ServiceStep> steps =
        draft(converted()).changes().services().stream()
            .filter(ServiceStep::changesService)
            .toList();
    assertThat(steps).hasSize(1);
    return steps.getFirst();
  }

  private StackSpec converted() {
    Map<String, ServiceSpec> services =
        stacks.swarm.view().services().values().stream()
            .map(each -> each.value().spec())
            .collect(Collectors.toMap(ServiceSpec::name, spec -> spec));
    return ComposeStack.of("s", body, new DeployedStack(services, List.of())).spec();
  }

  private Draft draft(StackSpec stack) {
    return stacks.draft(StackBench.USUAL.withFormat("compose"), stack);
  }
}
