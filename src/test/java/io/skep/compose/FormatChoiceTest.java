package io.skep.compose;

import static io.skep.compose.Models.deployed;
import static io.skep.compose.Models.read;
import static io.skep.compose.Models.web;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.model.json.SpecJson;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FormatChoiceTest {
  private static final String PLAIN = "restart: 'no', tmpfs: [/run], container_name: site";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      init: true | compose | nothing shows
      deploy: {resources: {limits: {cpus: 1}}, placement: {}} | compose | nothing shows
      deploy: {replicas: 2}, restart: always | compose | nothing shows
      deploy: {replicas: 2} | stack | services.web.deploy.replicas
      deploy: {mode: global}, restart: always | stack | services.web.deploy.mode
      deploy: {labels: {a: b}}, container_name: a | stack | services.web.deploy.labels
      hostname: '{{.Node.Hostname}}' | stack | hostname with a template
      environment: {A: '{{.Extension}}'} | compose | nothing shows
      deploy: {mode: global}, mem_limit: 1g | compose | only Compose takes it
      """)
  void aNewStackIsOfComposeUnlessWrittenForSwarm(String keys, String format, String reason) {
    assertThat(read(web(keys)).interpretation().format()).isEqualTo(format);
    assertThat(read(web(keys)).interpretation().reason()).contains(reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      deploy: {update_config: {order: start-first}} | stack
      deploy: {mode: global}, restart: on-failure | compose
      deploy: {mode: global}, mem_limit: 1g | compose
      deploy: {replicas: 2} | compose
      """)
  void anOrderDoesNotTurnAStackFileIntoAComposeFile(String keys, String format) {
    String model =
        """
        {x-skep-taken-by: compose, services: {
          db: {image: db, healthcheck: {test: [CMD, ready]}},
          web: {image: web, depends_on: {db: {condition: service_healthy}}, %s}}}
        """
            .formatted(keys);

    assertThat(format(model, DeployedStack.NONE)).isEqualTo(format);
  }

  @Test
  void aStackKeepsItsReadingWhateverItsFileBecomes() {
    DeployedStack ofCompose = deployed(read(web(PLAIN)), "compose");
    assertThat(format(web("deploy: {mode: global}"), ofCompose)).isEqualTo("compose");

    ComposeStack stack = read(web(PLAIN), "stack", DeployedStack.NONE);
    assertThat(read(web(PLAIN), "", deployed(stack)).spec()).isEqualTo(stack.spec());
    assertThat(read(web(PLAIN), "", deployed(stack, "")).spec()).isEqualTo(stack.spec());
    assertThat(format(web(PLAIN + ", mem_limit: 1g"), deployed(stack))).isEqualTo("stack");
    assertThat(format(web(PLAIN + ", mem_limit: 1g"), deployed(stack, "stack"))).isEqualTo("stack");
    assertThat(read(web(PLAIN), "compose", deployed(stack)).spec())
        .isEqualTo(read(web(PLAIN)).spec());
  }

  @Test
  void aComposeFileOfTheLastReleaseGivesTheSameSpecsAlsoWhenItsDeploymentsAreForgotten() {
    String model =
        web("scale: 1, tmpfs: [/run], container_name: a, privileged: true, environment: {A: '{{'}");
    ComposeStack earlier = read(model, "", deployed(read(model, "stack", DeployedStack.NONE), ""));

    assertThat(earlier.interpretation().format()).isEqualTo("compose-0.3");
    assertThat(SpecJson.tree(earlier.spec().services().getFirst().spec()).toString())
        .contains("/run", "\"Aliases\":[\"web\"]", "\"A={{\"")
        .doesNotContain("io.skep", "RestartPolicy");
    assertThat(read(model, "", deployed(earlier)).spec()).isEqualTo(earlier.spec());
    assertThat(
            read("{x-skep-format: compose, " + model.substring(1), "", deployed(earlier, ""))
                .spec())
        .isEqualTo(earlier.spec());
  }

  @ParameterizedTest
  @CsvSource({"'', '', compose", "stack, '', stack", "'', stack, stack"})
  void aTakeOverIsOfComposeUnlessToldOtherwise(String readAs, String declared, String format) {
    ObjectNode body =
        new YAMLMapper().createObjectNode().put("takeOver", true).put("readAs", readAs);
    body.set("compose", Models.yaml(web("deploy: {replicas: 2}")));
    if (!declared.isEmpty()) {
      body.withObjectProperty("compose").put(FileFormat.KEY, declared);
    }
    assertThat(ComposeStack.of("shop", body).interpretation().format()).isEqualTo(format);
  }

  @Test
  void refusesAnUnknownFormat() {
    assertThatThrownBy(() -> read(web(PLAIN), "swarm", DeployedStack.NONE))
        .hasMessage("readAs: \"swarm\" (expected: compose or stack)");
  }

  private static String format(String model, DeployedStack deployed) {
    return read(model, "", deployed).interpretation().format();
  }
}
