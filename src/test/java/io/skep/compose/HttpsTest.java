package io.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TraefikRouters;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The key {@code x-skep-https}. */
final class HttpsTest {
  private static ComposeStack read(String services, DeployedStack deployed) throws IOException {
    return ComposeStack.of(
        "shop", new YAMLMapper().readTree("compose: {services: {" + services + "}}"), deployed);
  }

  private static ServiceSpec web(String keys) throws IOException {
    return read("web: {image: web, " + keys + "}", DeployedStack.NONE)
        .spec()
        .services()
        .getFirst()
        .spec();
  }

  @Test
  void oneLineGivesTheLabelsAndTheNetworkWithoutAnAlias() throws IOException {
    ServiceSpec spec = web("x-skep-https: 'shop.example.com:8000'");

    assertThat(spec.labels())
        .containsEntry("traefik.enable", "true")
        .containsEntry("traefik.swarm.lbswarm", "true")
        .containsEntry(
            "traefik.http.routers.skep_shop_example_com.rule", "Host(`shop.example.com`)")
        .containsEntry(
            "traefik.http.services.skep_shop_example_com.loadbalancer.server.port", "8000");
    assertThat(spec.taskTemplate().networks())
        .containsExactly(
            new NetworkAttachment("proxy", null, null),
            new NetworkAttachment("shop_default", List.of("web", "shop-web-1"), null));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "['a.example.com:80', 'Bücher.example.:81']",
        "'a.example.com:80, bücher.example:81'",
        "' a.example.com:80  xn--bcher-kva.example:81 '"
      })
  void severalDomainsGetARouterEach(String value) throws IOException {
    assertThat(TraefikRouters.domains(web("x-skep-https: " + value)))
        .extracting(TraefikRouters.Domain::name)
        .containsExactly("a.example.com", "xn--bcher-kva.example");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shop.example.com",
        "'shop.example.com:0'",
        "'shop.example.com:65536'",
        "'https://shop.example.com:80'",
        "'*.example.com:80'",
        "'10.0.0.1:80'",
        "'localhost:80'",
        "'a`)||Host(`b.example.com:80'",
        "':8000'",
        "''",
        "null",
        "[]",
        "true"
      })
  void anyOtherValueIsRefused(String value) {
    assertThatThrownBy(() -> web("x-skep-https: " + value))
        .isInstanceOf(ComposeRefused.class)
        .hasMessageContaining("services.web.x-skep-https")
        .hasMessageContaining("expected: DOMAIN:PORT");
  }

  @Test
  void twoServicesMayNotNameOneDomain() {
    String site = "%s: {image: web, x-skep-https: 'shop.example.com:80'}";
    assertThatThrownBy(
            () -> read(site.formatted("a") + ", " + site.formatted("b"), DeployedStack.NONE))
        .hasMessageContaining("shop.example.com is also named by the service a");
  }

  @Test
  void aMisspeltKeyGetsAWarning() throws IOException {
    assertThat(read("web: {image: web, x-skep-http: 'a.b:80'}", DeployedStack.NONE).warnings())
        .anyMatch(warning -> warning.contains("did you mean x-skep-https?"));
  }
}
