package io.skep.cli.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.compose.YamlTree;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What is built for a model, and under which names. */
final class BuildsTest {
  private static final Path DIRECTORY = Path.of("/src/shop");

  @Test
  void anImageWithoutANameGetsComposes() throws IOException {
    ObjectNode model =
        model("services: {Web: {build: {}}, api: {build: ./api, image: 'api:1'}, db: {image: db}}");
    Builds builds = new Builds(model, "shop", DIRECTORY);

    assertThat(model.at("/services/Web/image").asText()).isEqualTo("shop-web");
    assertThat(builds.generatedNames()).containsExactly("shop-web");
    assertThat(builds.images()).containsExactly("api:1", "shop-web");
    assertThat(builds.ordered().findValuesAsText("context"))
        .containsExactly("/src/shop", "/src/shop/api");
  }

  @Test
  void eachImageIsBuiltOnceAfterThoseThatItsServiceAwaits() throws IOException {
    String services =
        """
        services:
          app: {image: app, build: {context: app}, depends_on: {base: {}, db: {}}}
          base: {build: {context: base}, depends_on: [app]}
          db: {image: db}
          worker: {image: 'app:latest', build: {context: %s}}
        """;
    assertThat(
            new Builds(model(services.formatted("./app")), "shop", DIRECTORY)
                .ordered()
                .path("services")
                .fieldNames())
        .toIterable()
        .containsExactly("base", "app");
    assertThatThrownBy(new Builds(model(services.formatted("other")), "shop", DIRECTORY)::ordered)
        .hasMessageContaining("services.worker.image: app:latest (expected: another name");
  }

  @Test
  void aSecretThatOnlyABuildUsesStaysOutOfTheSwarm() throws IOException {
    ObjectNode model =
        model(
            """
            services:
              web:
                build: {args: {FROM_ENV: null, SET: a}, secrets: [{source: npm}, {source: both}]}
                secrets: [{source: both}]
            secrets: {npm: {environment: NPM_TOKEN}, both: {environment: BOTH}}
            """);
    Builds builds = new Builds(model, "shop", DIRECTORY);

    assertThat(model.path("secrets").fieldNames()).toIterable().containsExactly("both");
    assertThat(builds.ordered().path("secrets")).hasSize(2);
    assertThat(builds.variables()).containsExactly("BOTH", "FROM_ENV", "NPM_TOKEN");
  }

  @Test
  void withoutComposeEachKeyIsAnOptionOrRefused() throws IOException {
    ObjectNode service =
        model(
            """
            image: shop-web
            build: {context: /src, dockerfile: a/File, target: run, args: {A: null, B: $$x},
              extra_hosts: {db: 10.0.0.1}, cache_from: [old]}
            """);
    assertThat(String.join(" ", DockerBuild.command("docker", "web", service)))
        .isEqualTo(
            "docker build --tag=shop-web --file=/src/a/File --target=run --build-arg=A"
                + " --build-arg=B=$x --add-host=db:10.0.0.1 --cache-from=old -- /src");
    service.withObject("/build").put("dockerfile_inline", "FROM scratch");
    assertThatThrownBy(() -> DockerBuild.command("docker", "web", service))
        .hasMessageStartingWith("services.web.build.dockerfile_inline needs Compose");
  }

  private static ObjectNode model(String yaml) throws IOException {
    return new YamlTree(yaml).mapping();
  }
}
