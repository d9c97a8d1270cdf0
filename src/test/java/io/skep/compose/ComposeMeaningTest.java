package io.skep.compose;

import static io.skep.compose.Models.changes;
import static io.skep.compose.Models.deployed;
import static io.skep.compose.Models.read;
import static io.skep.compose.Models.web;
import static io.skep.compose.Models.yaml;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.Dependency;
import io.skep.model.stack.Dependency.Condition;
import io.skep.model.stack.StackService;
import io.skep.model.stack.StackSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A Compose file does what it does under Compose, or is refused. */
final class ComposeMeaningTest {
  private static final String VPN =
      """
      services:
        app: {image: a, network_mode: 'container:tunnel', volumes_from: ['vpn:ro']}
        other: {image: a}
        vpn: {image: a, container_name: tunnel}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      privileged: true, network_mode: host | io.skep.option.privileged | 'true'
      network_mode: none | io.skep.option.network | none
      network_mode: bridge | Networks | [{Target: bridge}]
      network_mode: host, ports: [{target: 80}] | EndpointSpec | {}
      pid: host | io.skep.option.pid | host
      cgroup: host | io.skep.option.cgroupns | host
      cpu_shares: 512 | io.skep.option.cpu-shares | '512'
      expose: ['80', 53-54/udp] | io.skep.option.expose | 80/tcp,53/udp,54/udp
      labels: {a: b}, ports: [{target: 80}] | io.skep.option.expose | 80/tcp
      security_opt: [apparmor=mine] | io.skep.option.apparmor | mine
      entrypoint: [] | io.skep.option.entrypoint | none
      mem_limit: 1k, memswap_limit: 3k | SwapBytes | 2048
      container_name: site | Aliases | [web, site]
      container_name: site | io.skep.compose.container-name | site
      environment: {A: 'b.{{ .Extension }}'} | Env | ['A=b.{{"{{"}} .Extension }}']
      deploy: {replicas: 2}, hostname: '{{.Task.Slot}}' | Hostname | '{{.Task.Slot}}'
      init: true | io.skep.compose.service | web
      """)
  void honours(String keys, String field, String expected) {
    ComposeStack stack = read(web("restart: always, " + keys), "compose", DeployedStack.NONE);
    assertThat(SpecJson.tree(stack.spec()).findPath(field)).hasToString(yaml(expected).toString());
    assertThat(changes(stack)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      security_opt: [seccomp=profile.json] | daemon.json
      mac_address: '02:00:00:00:00:01' | set ipv4_address
      blkio_config: {weight: 10} | cgroup_parent
      memswap_limit: 1g | a mem_limit beside it
      pid: private | host, service:NAME or container:NAME
      network_mode: 'container:a', ports: [{target: 80}] | whose network this one shares
      external_links: ['a:b'] | network alias
      networks: {default: {ipv4_address: 10.0.0.2}} | in a subnet
      """)
  void refusesWithTheRemedy(String keys, String remedy) {
    assertThatThrownBy(() -> read(web(keys))).hasMessageContaining(remedy);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      networks: {default: {ipv4_address: 10.1.0.2}} | ipam: {config: [{subnet: 10.1.0.0/24}]} | FIXED_ADDRESS
      init: true | ipam: {config: [{subnet: 10.1.0.0/24, gateway: 10.1.0.1}]} | GATEWAY_NOT_ON_HOST
      network_mode: host, volumes: [{type: bind, source: /run/docker.sock, target: /s}] | name: n | PROXY_IN_HOST_NETWORK
      labels: {traefik.enable: 'true'} | name: n | TRAEFIK_ON_SEVERAL_NODES
      cap_add: [net_admin] | name: n | DEFAULT_ROUTE
      privileged: true | name: n | DEFAULT_ROUTE
      privileged: true | internal: true |
      privileged: true, networks: {default: {ipv4_address: 10.1.0.2}} | external: true |
      cap_add: [SYS_TIME] | name: n |
      """)
  void warnsOfWhatNeedsABridge(String keys, String network, @Nullable KnownDifference expected) {
    String model =
        "{services: {web: {image: a, restart: always, %s}}, networks: {default: {%s}}}"
            .formatted(keys, network);
    assertThat(changes(read(model, "", in(DeployedStack.NONE, Map.of()))))
        .filteredOn(line -> !line.contains("needs one host"))
        .map(line -> line.split(": ", 2)[1])
        .isEqualTo(Stream.ofNullable(expected).map(KnownDifference::text).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "'service:web'", "'container:a'"})
  void aStackFileLosesNoIsolationUnlessItRunsThatWay(String mode) {
    String model = web("deploy: {mode: global}, network_mode: " + mode);
    assertThatThrownBy(() -> read(model)).hasMessageContaining("--read-as compose");

    ComposeStack running = read(web("deploy: {mode: global}"));
    assertThat(read(model, "", deployed(running)).spec()).isEqualTo(running.spec());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      init: true | started | none | true
      restart: 'no' | healthy | none | false
      ports: [{target: 80}] | started | on-failure | false
      scale: 2 | started | on-failure | false
      healthcheck: {test: [CMD, ok]} | started | on-failure | false
      healthcheck: {test: [NONE]} | started | none | true
      healthcheck: {disable: true} | started | none | true
      init: true | healthy | on-failure | false
      healthcheck: {test: [CMD, ok]} | completed_successfully | none | false
      """)
  void onlyAServerComesBackWithoutRestart(
      String keys, String awaited, String condition, boolean warns) {
    String model =
        """
        services:
          db: {image: a, %s}
          web: {image: a, restart: always, depends_on: {db: {condition: service_%s}}}
        """
            .formatted(keys, awaited);
    ComposeStack stack = read(model);
    assertThat(service(stack, 0).findPath("Condition").asText()).isEqualTo(condition);
    assertThat(changes(stack))
        .hasSize(warns ? 1 : 0)
        .allSatisfy(
            line -> assertThat(line).contains("services.db.restart", "restart: unless-stopped"));
  }

  @Test
  void aServiceWithRollingUpdatesKeepsTheRulesOfSwarm() {
    ComposeStack stack =
        read(
            web(
                "scale: 1, deploy: {update_config: {delay: 1s}},"
                    + " healthcheck: {test: [CMD, wget, 'http://web/']}"));
    assertThat(service(stack, 0).toString()).doesNotContain("RestartPolicy", "compose.service");
    assertThat(stack.warnings()).singleElement().asString().contains("use localhost");
  }

  @Test
  void servicesThatShareStayTogetherWhereTheyRun() {
    ComposeStack first = read(VPN, "", in(DeployedStack.NONE, Map.of("shop_vpn", "b")));

    assertThat(service(first, 0).findPath("io.skep.option.network").asText())
        .isEqualTo("service:shop_vpn");
    assertThat(service(first, 0).findPath("io.skep.option.volumes-from").asText())
        .isEqualTo("service:shop_vpn:ro");
    assertThat(first.spec().services().getFirst().dependencies())
        .containsExactly(new Dependency("shop_vpn", Condition.STARTED, true));
    assertThat(List.of(0, 1, 2))
        .map(i -> service(first, i).findPath("Constraints").path(0).asText())
        .containsExactly("node.hostname==b", "", "node.hostname==b");
    assertThat(read(VPN, "", in(deployed(first), Map.of())).spec()).isEqualTo(first.spec());
  }

  @Test
  void aRangeGivesOneFreePortAndKeepsIt() {
    String model =
        """
        services:
          a: {image: a, ports: [{target: 80, published: 6005-6015}]}
          b: {image: a, ports: [{target: 80, published: 6005-6015}]}
          c: {image: a, ports: [{target: 80, published: '6006'}]}
        """;
    ComposeStack first = read(model, "", in(DeployedStack.NONE, Map.of()));
    assertThat(SpecJson.tree(first.spec()).findValuesAsText("PublishedPort"))
        .containsExactly("6007", "6008", "6006");
    assertThat(read(model, "", deployed(first)).spec()).isEqualTo(first.spec());
    assertThat(service(read(model, "stack", DeployedStack.NONE), 0).findValues("PublishedPort"))
        .hasSize(11);
    assertThatThrownBy(() -> read(model.replace("6015", "6006")))
        .hasMessageContaining("services.b.ports[0].published", "a range with a free port");
  }

  @Test
  void aPortBelongsToOneServiceOnAllAddresses() {
    String port = "{image: a, ports: [{target: 80, published: '80', host_ip: 127.0.0.%d}]}";
    assertThatThrownBy(
            () -> read("services: {a: %s, b: %s}".formatted(port.formatted(2), port.formatted(3))))
        .hasMessageContaining(KnownDifference.SHARED_PORT.text());
  }

  @Test
  void linksAndDottedKeysAreNames() {
    String model =
        "services: {my.db: {image: a}, other: {image: a}, web: {image: a, links: ['my.db:%s']}}";
    ComposeStack stack = read(model.formatted("database"));

    assertThat(stack.spec().services().getFirst().name()).isEqualTo("shop_my-db");
    assertThat(service(stack, 0).findPath("Aliases"))
        .isEqualTo(yaml("[my.db, shop-my.db-1, database]"));
    assertThat(stack.spec().services().getLast().dependencies())
        .map(Dependency::service)
        .containsExactly("shop_my-db");
    assertThatThrownBy(() -> read(model.formatted("other"))).hasMessageContaining("also stand for");
  }

  @Test
  void namesThatAreTooLongAreCutAndStayApart() {
    String key = "x".repeat(70);
    String model =
        """
        services:
          KEY1: {image: a, secrets: [{source: KEY}]}
          KEY2: {image: a, networks: {KEY: null}}
        networks: {KEY: {}}
        secrets: {KEY: {content: a}}
        """;
    StackSpec stack = read(model.replace("KEY", key)).spec();

    assertThat(stack.services())
        .map(StackService::name)
        .doesNotHaveDuplicates()
        .allMatch(name -> name.matches("shop_x{51}-[0-9a-f]{6}"));
    assertThat(stack.networks().getLast().name()).hasSize(63);
    assertThat(stack.secrets().getFirst().name()).hasSize(64);
    ServiceSpec first = stack.services().getFirst().spec();
    assertThat(ComposeService.keyInFile(first.name(), first.labels(), first.taskTemplate()))
        .contains(key + "1");
  }

  @Test
  void aNetworkWithADotGetsADash() {
    ComposeStack stack =
        read("{services: {web: {image: a, networks: {a.b: null}}}, networks: {a.b: {}}}");
    assertThat(stack.spec().networks().getFirst().name()).isEqualTo("shop_a-b");
    assertThat(service(stack, 0).findPath("Target").asText()).isEqualTo("shop_a-b");
  }

  @Test
  void aFixedAddressIsReservedOrLeftToTheHostsNetwork() {
    ComposeStack stack =
        read(
            """
            services:
              web: {image: a, networks: {a: {ipv4_address: 10.1.0.2}, lan: {ipv4_address: 10.2.0.2}}}
            networks: {a: {ipam: {config: [{subnet: 10.1.0.0/24}]}}, lan: {external: true}}
            """,
            "",
            in(DeployedStack.NONE, Map.of()));

    assertThat(SpecJson.tree(stack.spec().networks().getFirst()).toString())
        .contains("\"shop_web\":\"10.1.0.2\"");
    assertThat(service(stack, 0).findPath("io.skep.option.ip").asText()).isEqualTo("10.1.0.2");
    assertThat(service(stack, 0).findPath("io.skep.option.local-networks").asText())
        .isEqualTo("lan@10.2.0.2 web shop-web-1");
  }

  @Test
  void aFixedIpv6AddressMustBeTheOneThatTheTaskGets() {
    String model =
        """
        services:
          web: {image: a, networks: {a: {ipv4_address: 10.1.0.26, ipv6_address: "%s"}}}
        networks:
          a: {enable_ipv6: %s, ipam: {config: [{subnet: 10.1.0.0/24}, {subnet: "fd01::/64"}]}}
        """;
    assertThat(service(read(model.formatted("FD01:0::1A", true)), 0).toString())
        .contains("10.1.0.26");
    for (String other : List.of("fd01::26", "nonsense")) {
      assertThatThrownBy(() -> read(model.formatted(other, true)))
          .hasMessageContaining("(expected: fd01::1a, which has the place of ipv4_address");
    }
    assertThatThrownBy(() -> read(model.formatted("fd01::1a", false)))
        .hasMessageContaining("enable_ipv6");
  }

  @Test
  void theLabelOfOneServiceChoosesTheHostOfAllThatShare() {
    ComposeStack stack =
        read(
            """
            services:
              app: {image: a, network_mode: "service:vpn"}
              vpn: {image: a, deploy: {labels: {io.skep.data.on: b}}}
            """,
            "",
            in(DeployedStack.NONE, Map.of()));

    assertThat(stack.interpretation().format()).isEqualTo("compose");
    assertThat(List.of(service(stack, 0), service(stack, 1)))
        .allMatch(it -> it.findPath("Constraints").toString().equals("[\"node.hostname==b\"]"));
  }

  @Test
  void whatClosesANetworkInIsNeverDropped() {
    String model = "{services: {web: {image: a, ports: [{target: 80}]}}, networks: {default: %s}}";
    assertThat(service(read(model.formatted("{internal: true}")), 0).path("EndpointSpec"))
        .isEmpty();
    assertThatThrownBy(
            () ->
                read(
                    model.formatted(
                        "{driver_opts: {com.docker.network.bridge.enable_icc: 'false'}}")))
        .hasMessageContaining("declare it as external");
  }

  private static DeployedStack in(DeployedStack stack, Map<String, String> hostOf) {
    return new DeployedStack(
        stack.services(),
        stack.formats(),
        new SwarmFacts(_ -> true, _ -> true, _ -> false, List.of("a", "b"), hostOf, Set.of(6005L)));
  }

  private static JsonNode service(ComposeStack stack, int index) {
    return SpecJson.tree(stack.spec().services().get(index).spec());
  }
}
